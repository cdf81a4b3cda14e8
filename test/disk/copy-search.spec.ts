import assert from 'node:assert/strict'
import { ENTRIES_PER_FILTER, parseQuery } from '../../src/catalog/index.ts'
import {
  type DownloadedFileRow,
  type LocalCopy,
  newRow
} from '../../src/node/files/downloaded-files/downloaded-file-index.ts'
import type { DownloadedFilesPorts } from '../../src/node/files/listings/downloaded-files.ts'
import { DISK_TIMEOUT_MS, LocalCopySearch } from '../../src/node/files/listings/local-copy-search.ts'
import { ManualClock } from '../support/manual-clock.ts'
import { cidOf, ShareFixture } from './share-fixture.ts'

function rowOf(path: string): DownloadedFileRow {
  return { ...newRow(path, path), written: { cid: cidOf('x'), size: 1, stamp: null, digests: null } }
}

/**
 * @returns a function that searches a followed folder and lists the matching names, grouped by the block of
 * rows read
 */
function follow(
  { downloadedFiles, folder, files, reshares }: ShareFixture,
  ports: Partial<DownloadedFilesPorts> = {}
): (text: string) => Promise<string[][]> {
  downloadedFiles.create({
    id: 'copy',
    target: folder.path,
    root: folder.path,
    isFolder: true,
    follow: {}
  } as LocalCopy)
  downloadedFiles.write('copy', {
    rows: Array.from({ length: 3 * ENTRIES_PER_FILTER }, (_, i) => rowOf(`scan n${i}`))
  })
  const search = new LocalCopySearch({
    downloadedFiles,
    files,
    reshares,
    downloads: { internalCopyIds: () => new Set(), list: () => [], finishedDownload: assert.fail },
    destinations: { isWriting: () => false },
    clock: new ManualClock(),
    stopped: new AbortController().signal,
    mimeOf: () => '',
    onError: () => {},
    ...ports
  })
  return text =>
    Array.fromAsync(search.matchingEntries(parseQuery(text, 0), false), group =>
      group.map(({ name }) => name)
    )
}

describe("A search of the local mirrors of other nodes' folders", () => {
  it('skips the parts of the file index that cannot match, but finds files added or renamed since the previous search', async () => {
    await using net = await ShareFixture.start()
    const find = follow(net)
    for (const name of ['scan n70', 'old will', 'new will']) await net.folder.write(name, 'x')
    assert.deepEqual((await find('scan')).flat(), ['scan n70'])
    assert.deepEqual([await find('n70'), await find('will')], [[['scan n70']], []])
    net.downloadedFiles.write('copy', {
      rows: [{ ...rowOf('scan n0'), savedAs: 'old will' }, rowOf('new will')]
    })
    assert.deepEqual((await find('will')).sort(), [['new will'], ['old will']])
  })

  it('lists a file that a stopped download was placing only if the disk has its content', async () => {
    await using net = await ShareFixture.start()
    const find = follow(net)
    const placing = (name: string): DownloadedFileRow => ({
      ...newRow(name, name),
      wanted: { cid: cidOf('x'), size: 1 },
      placing: cidOf('x')
    })
    net.downloadedFiles.write('copy', { rows: ['placed will', 'replaced will'].map(placing) })
    await net.folder.write('placed will', 'x')
    await net.folder.write('replaced will', 'y')

    assert.deepEqual((await find('will')).flat(), ['placed will'])
  })

  it('waits for only one timeout if the disk hangs, and then returns the indexed files without checking them on disk', async () => {
    await using net = await ShareFixture.start()
    const clock = new ManualClock()
    const found = follow(net, { clock, files: { ...net.files, lstat: () => new Promise(() => {}) } })('scan')
    await clock.advance(DISK_TIMEOUT_MS)
    assert.equal((await found).flat().length, 3 * ENTRIES_PER_FILTER)
  })
})
