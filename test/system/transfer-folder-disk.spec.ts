import assert from 'node:assert/strict'
import { readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { diskPartFiles, partPath } from '../../src/adapters/files/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import type { FinalizeResult, SmallFile } from '../../src/node/files/saving/ports.ts'
import { eventually } from '../../src/testnet/index.ts'
import { MAX_BLOCKS_PER_REQUEST } from '../../src/wire/limits.ts'
import {
  assertSame,
  fetched,
  folderOf,
  numbered,
  servedFolder,
  waitForFirstBytes
} from '../network/transfer-folders.ts'
import { BlockGate, served, skipPauses, startGetter, startSeed } from '../network/transfer-hosts.ts'

describe('a folder download on disk', () => {
  it('pauses and stops writing when the disk is full', async () => {
    const files = numbered(500, 100)
    const folder = folderOf(files)
    await using seed = await startSeed([
      servedFolder(folder),
      ...Object.values(files).map(file => served(file))
    ])
    const disk = diskPartFiles()
    let calls = 0
    const place: typeof disk.finalizeSmallFiles = async files => {
      if (++calls === 2) return files.map(() => new NodeError({ code: 'disk', message: 'the disk is full' }))
      return await disk.finalizeSmallFiles(files)
    }
    await using downloader = await startGetter([seed], { files: { ...disk, finalizeSmallFiles: place } })
    const getting = fetched(downloader, folder.cid).catch(error => error)
    const isPaused = () => downloader.downloads.list()[0]?.state === 'paused'
    await eventually(isPaused, { what: 'it waits for the disk' })
    const [{ id, error }] = downloader.downloads.list() as [Download]
    assert.equal(error, 'the disk is full')
    const before = calls
    await downloader.downloads.cancel(id)
    assert.match((await getting).message, /was cancelled/)
    assert.equal(calls, before)
    assert.ok(before < 500 / MAX_BLOCKS_PER_REQUEST - 1, `${before}`)
    await disk.stop()
  })

  it('resumes automatically when the disk accepts writes again', async () => {
    const files = { ...numbered(40, 1_000), ...numbered(3, 1_500_000) }
    const folder = folderOf(files)
    await using seed = await startSeed([
      servedFolder(folder),
      ...Object.values(files).map(file => served(file))
    ])
    const disk = diskPartFiles()
    let [tries, isFull] = [0, true]
    const placeOne = async (file: SmallFile): Promise<FinalizeResult | NodeError> => {
      const isRefused = isFull && /[/\\]40\.bin$/.test(file.target)
      if (isRefused) return new NodeError({ code: 'disk', message: 'full' })
      return (await disk.finalizeSmallFiles([file]))[0] as FinalizeResult
    }
    const place: typeof disk.finalizeSmallFiles = files => Promise.all(files.map(placeOne))
    const openFolder: typeof disk.openFolder = async path => {
      tries++
      return await disk.openFolder(path)
    }
    await using downloader = await startGetter([seed], {
      files: { ...disk, finalizeSmallFiles: place, openFolder }
    })
    const getting = fetched(downloader, folder.cid)
    await skipPauses(downloader, () => tries >= 4)
    isFull = false
    await skipPauses(downloader)
    await assertSame((await getting).path, files)
    await disk.stop()
  })

  it('leaves no part files behind when it is cancelled after a pause', async () => {
    const files = numbered(3, 4_000_000)
    const folder = folderOf(files)
    const gate = new BlockGate(1)
    await using seed = await startSeed([
      servedFolder(folder),
      ...Object.values(files).map(file => gate.guard(served(file)))
    ])
    await using downloader = await startGetter([seed])
    const getting = fetched(downloader, folder.cid).catch(() => undefined)
    await waitForFirstBytes(downloader)
    const [{ id }] = downloader.downloads.list() as [Download]
    await downloader.downloads.pause(id)
    const place = join(downloader.folder, 'files', folder.cid)
    assert.ok((await readdir(place)).some(name => name.endsWith('.part')))
    await downloader.downloads.cancel(id)
    assert.deepEqual(
      (await readdir(place)).filter(name => name.endsWith('.part')),
      []
    )
    await getting
  })

  it('removes the leftover part file of a file that a killed process had already completed', async () => {
    const files = numbered(2, 3_000_000)
    const folder = folderOf(files)
    const gate = new BlockGate(1)
    await using seed = await startSeed([
      servedFolder(folder),
      ...Object.values(files).map(file => gate.guard(served(file)))
    ])
    await using downloader = await startGetter([seed])
    const getting = fetched(downloader, folder.cid)
    await waitForFirstBytes(downloader)
    const [{ id }] = downloader.downloads.list() as [Download]
    await downloader.downloads.pause(id)
    const place = join(downloader.folder, 'files', folder.cid)
    await writeFile(join(place, '1.bin'), files['1.bin']?.bytes as Uint8Array)
    await writeFile(partPath(join(place, '1.bin'), id), 'what is left')
    gate.open()
    await downloader.downloads.resume(id)
    await getting
    assert.deepEqual((await readdir(place)).sort(), ['1.bin', '2.bin'])
  })
})
