import assert from 'node:assert/strict'
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SqliteDownloadedFileIndex } from '../../src/adapters/sqlite/index.ts'
import type { DownloadRecord } from '../../src/node/files/download/download-record.ts'
import { MAX_FOLLOWED_FILES, versionChangesOf } from '../../src/node/files/download/jobs/folder-changes.ts'
import type { FetchListing } from '../../src/node/files/download/jobs/folder-listing.ts'
import {
  type DownloadedFileRow,
  type LocalCopy,
  newRow
} from '../../src/node/files/downloaded-files/downloaded-file-index.ts'
import { SLICE_ROWS, writeInSlices } from '../../src/node/files/downloaded-files/write-in-slices.ts'

const rowsOf = (count: number, prefix = ''): DownloadedFileRow[] =>
  Array.from({ length: count }, (_, i) => ({
    ...newRow(`${prefix}${i}`, `${prefix}${i}`),
    wanted: { cid: `cid ${i}`, size: 10 }
  }))

describe('The index of downloaded files', () => {
  let folder: string
  let downloadedFiles: SqliteDownloadedFileIndex
  const reopen = (onCorrupt?: (path: string) => void) => {
    downloadedFiles.close()
    downloadedFiles = new SqliteDownloadedFileIndex(join(folder, 'placed.db'), onCorrupt)
  }

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-placed-'))
    downloadedFiles = new SqliteDownloadedFileIndex(join(folder, 'placed.db'))
    downloadedFiles.create({ id: 'a', target: '/a', root: '/a', isFolder: true, hasFinished: true })
  })
  afterEach(async () => {
    downloadedFiles.close()
    await rm(folder, { recursive: true })
  })

  it('commits the batched changes of one tick together', async () => {
    const logBytes = async (): Promise<number> => (await stat(join(folder, 'placed.db-wal'))).size
    const before = await logBytes()
    await Promise.all(rowsOf(30).map(row => downloadedFiles.writeBatched('a', { rows: [row] })))

    const pages = ((await logBytes()) - before) / 4_096
    assert.ok(pages < 10, `${pages} pages`)
    assert.equal(downloadedFiles.totals('a').files, 30)
  })

  it('applies the batched changes in their order, and fails only the one at fault', async () => {
    for (const ids of [
      ['a', 'a'],
      ['a', 'lost', 'a']
    ]) {
      const cid = `version ${ids.length}`
      const outcomes = await Promise.allSettled(
        ids.map((id, i) =>
          downloadedFiles.writeBatched(id, { copy: i === 0 ? { cid } : { supersededCid: cid } })
        )
      )
      assert.deepEqual(
        outcomes.map(({ status }) => status === 'rejected'),
        ids.map(id => id === 'lost')
      )

      const inMemory = downloadedFiles.localCopy('a')
      reopen()
      assert.deepEqual([inMemory?.cid, inMemory?.supersededCid], [cid, cid])
      assert.deepEqual(downloadedFiles.localCopy('a'), inMemory)
    }
  })

  it('lists and counts each file of a downloaded folder once, even across result pages', () => {
    downloadedFiles.create({ id: 'b', target: '/b', root: '/b', isFolder: true })
    downloadedFiles.write('a', { rows: [...rowsOf(1_001, 'Sub/'), ...rowsOf(1, 'Sub2/')] })
    downloadedFiles.write('b', { rows: rowsOf(3, 'Sub/') })
    downloadedFiles.write('a', { dropped: ['Sub/7'], rows: rowsOf(2, 'Sub/') })
    reopen()
    assert.equal(new Set([...downloadedFiles.rowsBelow('a', 'sub')].map(({ source }) => source)).size, 1_000)
    assert.equal([...downloadedFiles.rows('a', 'Sub/')].length, 1_000)
    assert.deepEqual(downloadedFiles.totals('a'), { files: 1_001, bytes: 10_010, written: 0 })
  })

  it('reports a damaged database file, and starts again empty', async () => {
    const damaged: string[] = []
    reopen(path => damaged.push(path))
    await writeFile(join(folder, 'placed.db'), 'not a database'.repeat(100))
    assert.deepEqual([downloadedFiles.copies(), damaged.length], [[], 1])
  })

  it('marks a downloaded folder as unfinished if an index update that spans several batches is interrupted', async () => {
    const change = { copy: { cid: 'next' }, rows: rowsOf(2 * SLICE_ROWS) }
    const stop = new AbortController()
    const writing = writeInSlices(downloadedFiles, 'a', change, stop.signal)
    stop.abort(new Error('stopped'))
    await assert.rejects(writing, /stopped/)
    reopen()
    assert.deepEqual(
      [downloadedFiles.localCopy('a')?.hasFinished, downloadedFiles.localCopy('a')?.cid],
      [false, undefined]
    )
  })

  it('marks a downloaded folder as finished once an index update that spans several batches completes', async () => {
    const change = { copy: { cid: 'next' }, rows: rowsOf(SLICE_ROWS + 1) }
    await writeInSlices(downloadedFiles, 'a', change, new AbortController().signal)
    assert.partialDeepStrictEqual(downloadedFiles.localCopy('a'), { cid: 'next', hasFinished: true })
    assert.equal(downloadedFiles.totals('a').files, SLICE_ROWS + 1)
  })

  it('limits a continuously mirrored folder to 250,000 files, but lets a one-time download exceed that limit', () => {
    downloadedFiles.totals = () => ({ files: MAX_FOLLOWED_FILES - 1, bytes: 0, written: 0 })
    const adding = (count: number, follow: boolean) => () => {
      const files = rowsOf(count).map(row => ({ ...row, ...row.wanted }))
      const empty = { allFolders: [], folders: [], removed: [], unmatched: [], stored: [] }
      const listing = { ...empty, files, hasBase: true, isDifference: true } as unknown as FetchListing
      const copy = { ...downloadedFiles.localCopy('a'), follow: follow ? {} : undefined } as LocalCopy
      versionChangesOf({ name: 'Photos' } as DownloadRecord, copy, listing, downloadedFiles)
    }
    assert.doesNotThrow(adding(1, true))
    assert.throws(adding(2, true), {
      reason: 'too-many-files',
      message: /Photos has more than 250,000 files/
    })
    assert.doesNotThrow(adding(2, false))
  })
})
