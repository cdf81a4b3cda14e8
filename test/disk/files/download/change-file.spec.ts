import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import {
  move,
  removeIfUnchanged,
  replaceIfUnchanged
} from '../../../../src/adapters/files/download/change-file.ts'
import { fileStampOf } from '../../../../src/adapters/files/download/stamp.ts'
import { fileSwapperIn } from '../../../../src/adapters/os/swap-files.ts'
import type { ReplacedFile } from '../../../../src/node/files/saving/ports.ts'
import { replaceBuiltin, stopPretending } from '../../../support/pretend.ts'
import { SAVES, save } from '../../../support/saves.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const NFS = 0x6969
const CHANGES: Record<string, (path: string, old: ReplacedFile) => unknown> = {
  replaced: (path, old) => replaceIfUnchanged(`${path}.new`, path, old),
  'replaced by a moved file': (path, replaces) => move(`${path}.new`, path, { replaces }),
  moved: (path, expected) => move(path, `${path}.moved`, { expected }),
  trashed: (path, old) => removeIfUnchanged(path, old, old.trashed),
  deleted: (path, old) => removeIfUnchanged(path, old)
}

async function examined(folder: TemporaryFolder): Promise<[string, ReplacedFile]> {
  const path = await folder.write('a', 'old')
  await folder.write('a.new', 'new')
  fs.utimesSync(path, 1e9, 1e9)
  const digests = hash('sha256', 'old', 'buffer')
  return [path, { stamp: fileStampOf(fs.lstatSync(path)), size: 3, digests, trashed: folder.join('trashed') }]
}

const contents = (folder: TemporaryFolder) =>
  Object.fromEntries(
    fs.readdirSync(folder.path).map(name => [name, fs.readFileSync(folder.join(name), 'utf8')])
  )

describe('A file that the user changes while a download is updating its folder', () => {
  afterEach(stopPretending)

  for (const [disk, hasLinks, isLocal] of [
    ['on the local disk', true, true],
    ['on a network disk', true, false],
    ['without hard links', false, false]
  ] as const)
    for (const [what, change] of Object.entries(CHANGES))
      it(`keeps the user's edit, at whichever system call it is saved, while the previous version is being ${what} (${disk})`, async () => {
        for (const how of SAVES)
          for (let moment = 0; ; moment++) {
            await using folder = await temporaryFolder()
            const [path, old] = await examined(folder)
            if (!isLocal) replaceBuiltin(fs, 'statfsSync', () => ({ type: NFS }))
            let calls = 0
            for (const name of ['lstatSync', 'linkSync', 'renameSync', 'unlinkSync'] as const) {
              const call = fs[name]
              replaceBuiltin(fs, name, (...args: string[]) => {
                // The documented gap: a new file appears between the last check and the rename.
                const isGap =
                  name === 'renameSync' &&
                  args[0] !== path &&
                  args[1] === path &&
                  (!hasLinks || how.startsWith('by rename'))
                if (!isGap && calls++ === moment) save(path, 'own', how)
                if (name === 'linkSync' && !hasLinks) throw Object.assign(new Error(), { code: 'EPERM' })
                return Reflect.apply(call, fs, args)
              })
            }
            change(path, old)
            stopPretending()
            if (moment > 0 && calls <= moment) break
            assert.equal(fs.readFileSync(path, 'utf8'), 'own', `saved ${how} before call ${moment}`)
          }
      })

  for (const [what, edit, expected] of [
    [
      "keeps the user's edit if an editor saves it by renaming a temporary file",
      (path: string) => save(path, 'own', 'by rename, keeping the date'),
      { a: 'own', 'a (2)': 'new', trashed: 'old' }
    ],
    [
      'is not recreated under its old name if the user renames it',
      (path: string) => fs.renameSync(path, `${path}~`),
      { 'a~': 'old', 'a.new': 'new' }
    ]
  ] as const)
    it(`${what} after the last check for local edits`, async function () {
      await using folder = await temporaryFolder()
      if (fileSwapperIn(folder.path) === undefined) {
        this.test!.title += ' [skipped: this disk cannot swap files]'
        this.skip()
      }
      const [path, old] = await examined(folder)
      const { renameSync } = fs
      replaceBuiltin(fs, 'renameSync', (from: string, to: string) => {
        if (from === `${path}.new`) edit(path)
        renameSync(from, to)
      })
      assert.equal(replaceIfUnchanged(`${path}.new`, path, old), 'a' in expected ? `${path} (2)` : undefined)
      assert.deepEqual(contents(folder), expected)
    })

  it("keeps the user's edit if the user saves to the new path while the download is still moving the file there", async () => {
    for (const how of SAVES) {
      await using folder = await temporaryFolder()
      const [path, expected] = await examined(folder)
      const { unlinkSync } = fs
      replaceBuiltin(fs, 'unlinkSync', (aside: string) => {
        stopPretending()
        save(`${path}.moved`, 'own', how)
        unlinkSync(aside)
      })
      assert.equal(move(path, `${path}.moved`, { expected }), undefined)
      assert.equal(contents(folder)['a.moved'], 'own', how)
    }
  })

  it("is left alone, without an error, if the user's editor renames it just before the download would replace it", async () => {
    await using folder = await temporaryFolder()
    const [path, old] = await examined(folder)
    const { linkSync } = fs
    replaceBuiltin(fs, 'linkSync', (from: string, to: string) => {
      fs.renameSync(path, `${path}~`)
      linkSync(from, to)
    })
    assert.equal(replaceIfUnchanged(`${path}.new`, path, old), undefined)
    assert.deepEqual(contents(folder), { 'a~': 'old', 'a.new': 'new' })
  })

  it('causes no conflict if only its modification time has changed', async () => {
    await using folder = await temporaryFolder()
    const [path, old] = await examined(folder)
    fs.utimesSync(path, 2e9, 2e9)
    assert.equal(replaceIfUnchanged(`${path}.new`, path, old), path)
    assert.deepEqual(contents(folder), { a: 'new', trashed: 'old' })
  })
})
