import assert from 'node:assert/strict'
import { closeSync, openSync, readFileSync, utimesSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { diskError } from '../../src/adapters/files/common/disk-error.ts'
import { diskPartFiles } from '../../src/adapters/files/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import type { PartFiles } from '../../src/node/files/saving/ports.ts'
import { eventually } from '../../src/testnet/index.ts'
import { SAVES, save } from '../support/saves.ts'
import { folderOf, servedFolder } from './transfer-folders.ts'
import { content, served, startGetter, startSeed } from './transfer-hosts.ts'

const TEXT = 'an hour of work'
const NAMES = ['large', 'removed', 'small']

/**
 * @param beforePlacing - called for each old file before the small files are finalized; its result is called
 * afterwards
 */
async function assertKept(
  beforePlacing: (path: string) => (() => void) | undefined,
  as: 'conflict' | 'edit' = 'conflict'
): Promise<void> {
  const old = Object.fromEntries(NAMES.map(name => [name, content(TEXT.length)]))
  const next = { small: content(20), large: content(1_500_000) }
  await using seed = await startSeed(
    [old, next].flatMap(files => [
      servedFolder(folderOf(files)),
      ...Object.values(files).map(file => served(file))
    ])
  )
  const disk = diskPartFiles()
  await using _disk = { [Symbol.asyncDispose]: disk.stop }
  let paths: string[] = []
  const finalizeSmallFiles: PartFiles['finalizeSmallFiles'] = async files => {
    const afterwards = paths.map(beforePlacing)
    const placed = await disk.finalizeSmallFiles(files)
    for (const call of afterwards) call?.()
    return placed
  }
  await using getter = await startGetter([seed], { files: { ...disk, finalizeSmallFiles } })
  const update = async (files: typeof old): Promise<Download> => {
    const request = {
      target: { cid: folderOf(files).cid, name: 'notes', from: seed.peer },
      update: true,
      yes: true
    }
    return (await Array.fromAsync(getter.downloads.get(request, { signal: AbortSignal.timeout(60_000) }))).at(
      -1
    )!
  }
  const { path: root } = await update(old)
  paths = NAMES.map(name => join(root, name))
  for (const path of paths) utimesSync(path, 1e9, 1e9)
  const { updated } = await update(next)
  if (as === 'edit')
    return assert.deepEqual([updated?.edited, updated?.conflicts], [[join(root, 'small')], []])
  assert.deepEqual(updated?.conflicts.map(({ path }) => path).sort(), paths)
  for (const path of paths) assert.equal(readFileSync(path, 'utf8'), TEXT)
  for (const [name, { bytes }] of Object.entries(next))
    assert.ok(readFileSync(join(root, `${name} (2)`)).equals(bytes))
}

describe('A file that the user saves while its download is being updated', () => {
  for (const how of SAVES)
    it(`retains the user's content and is reported as a conflict when saved ${how}`, () =>
      assertKept(path => void save(path, TEXT, how)))

  it('is reported as edited, not as a conflict, if the user saves it after the update has replaced it', () =>
    assertKept(path => (path.endsWith('small') ? () => save(path, TEXT, 'in place') : undefined), 'edit'))

  it("retains the user's content if the editor writes through a descriptor that it opened before the file was replaced", () =>
    assertKept(path => {
      const fd = openSync(path, 'r+')
      return () => {
        writeSync(fd, TEXT)
        closeSync(fd)
      }
    }))
})

describe('An update that cannot open a file', () => {
  it('pauses after EMFILE, and then finishes by itself', async () => {
    const [old, next] = [{ a: content(10) }, { a: content(1_500_000) }]
    await using seed = await startSeed(
      [old, next].flatMap(files => [servedFolder(folderOf(files)), served(files.a)])
    )
    const disk = diskPartFiles()
    await using _disk = { [Symbol.asyncDispose]: disk.stop }
    let isFailing = false
    const open: PartFiles['open'] = async options => {
      if (isFailing)
        throw diskError(Object.assign(new Error('EMFILE'), { code: 'EMFILE' }), 'write', options.target)
      return await disk.open(options)
    }
    await using getter = await startGetter([seed], { files: { ...disk, open } })
    const update = (files: typeof old): AsyncIterable<Download> =>
      getter.downloads.get(
        { target: { cid: folderOf(files).cid, name: 'notes', from: seed.peer }, update: true, yes: true },
        { signal: AbortSignal.timeout(60_000) }
      )
    const latest = (): Download | undefined =>
      getter.downloads.list().find(({ cid }) => cid === folderOf(next).cid)
    const { path } = (await Array.fromAsync(update(old))).at(-1)!

    isFailing = true
    await assert.rejects(Array.fromAsync(update(next)), { code: 'disk' })
    assert.equal(latest()?.state, 'paused')

    isFailing = false
    await getter.clock.skip(61_000)
    await eventually(() => latest()?.state === 'done')
    assert.ok(readFileSync(join(path, 'a')).equals(next.a.bytes))
  })
})
