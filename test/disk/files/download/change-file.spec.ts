import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { move, remove, replace } from '../../../../src/adapters/files/download/change-file.ts'
import { stampOf } from '../../../../src/adapters/files/download/stamp.ts'
import type { OldFile } from '../../../../src/node/download/download-ports.ts'
import { replaceBuiltin, stopPretending } from '../../../support/pretend.ts'
import { SAVES, save } from '../../../support/saves.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const CHANGES: Record<string, (path: string, old: OldFile) => unknown> = {
  replaced: (path, old) => replace(`${path}.new`, path, old),
  'replaced by a moved file': (path, replaces) => move(`${path}.new`, path, { replaces }),
  moved: (path, expected) => move(path, `${path}.moved`, { expected }),
  trashed: (path, old) => remove(path, old, old.trashed),
  deleted: (path, old) => remove(path, old)
}

async function examined(folder: TemporaryFolder): Promise<[string, OldFile]> {
  const path = await folder.write('a', 'old')
  await folder.write('a.new', 'new')
  fs.utimesSync(path, 1e9, 1e9)
  const digests = hash('sha256', 'old', 'buffer')
  return [path, { stamp: stampOf(fs.lstatSync(path)), size: 3, digests, trashed: folder.join('trashed') }]
}

describe('A file that is saved before any one system call of an update', () => {
  afterEach(stopPretending)

  for (const hasLinks of [true, false])
    for (const [what, change] of Object.entries(CHANGES))
      it(`keeps its name and text when it is ${what}, ${hasLinks ? 'with' : 'without'} hard links`, async () => {
        for (const how of SAVES)
          for (let moment = 0; ; moment++) {
            await using folder = await temporaryFolder()
            const [path, old] = await examined(folder)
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

  it('is no conflict if it only has a new date', async () => {
    await using folder = await temporaryFolder()
    const [path, old] = await examined(folder)
    fs.utimesSync(path, 2e9, 2e9)
    assert.equal(replace(`${path}.new`, path, old), path)
    assert.equal(fs.readFileSync(old.trashed, 'utf8'), 'old')
  })
})
