import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { DiskDownloadStore } from '../../src/adapters/files/index.ts'
import { parsePastedLink } from '../../src/content/index.ts'
import type { DownloadRecord } from '../../src/node/files/download/download-record.ts'
import { eventually } from '../../src/testnet/index.ts'
import { content, type Getter, startGetter } from './transfer-hosts.ts'

const TARGET = content(5).manifest.root

/** Returns the stored download records, as a node would load them after a kill -9. */
async function storedRecords({ folder }: Getter): Promise<DownloadRecord[]> {
  const stored = await new DiskDownloadStore(join(folder, 'downloads')).load()
  return stored.map(({ record }) => record)
}

/** Requests the file, and returns the download's ID as soon as the first event arrives. */
async function requestDownload({ downloads }: Getter): Promise<string> {
  for await (const { id } of downloads.get(
    { target: parsePastedLink(TARGET) },
    { signal: AbortSignal.timeout(30_000) }
  ))
    return id
  throw new Error('no answer')
}

describe('a download whose node is killed right after accepting it', () => {
  it('is already stored as unfinished, so that it resumes on the next start', async () => {
    await using getter = await startGetter([])
    const id = await requestDownload(getter)
    assert.deepEqual(
      (await storedRecords(getter)).map(record => [record.id, record.state]),
      [[id, 'unfinished']]
    )
  })

  it('is stored as unfinished, not as paused, if the accepted request resumed a paused download', async () => {
    await using getter = await startGetter([])
    const id = await requestDownload(getter)
    await getter.downloads.pause(id)
    assert.equal((await storedRecords(getter))[0]?.state, 'paused')
    assert.equal(await requestDownload(getter), id)
    assert.equal((await storedRecords(getter))[0]?.state, 'unfinished')
  })

  it('leaves no part file behind when its record is lost', async () => {
    const data = await mkdtemp(join(tmpdir(), 'p2pnode-kept-'))
    try {
      const lost = join(data, 'files', 'film.mkv.01234567_zBHj.part')
      await mkdir(dirname(lost))
      for (const path of [lost, join(data, 'files', 'x.part')]) await writeFile(path, 'half of it')
      await using _ = await startGetter([], { data, self: '12D3KooWzBHj' })
      const isDeleted = async () => !(await readdir(dirname(lost))).includes(basename(lost))
      await eventually(isDeleted, { what: 'the part is gone' })
      assert.deepEqual(await readdir(dirname(lost)), ['x.part'])
    } finally {
      await rm(data, { recursive: true })
    }
  })

  it('is rejected if its record cannot be saved', async () => {
    const full = new Error('the disk is full')
    const store = {
      load: async () => [],
      save: () => Promise.reject(full)
    } as unknown as DiskDownloadStore
    await using getter = await startGetter([], { store })
    await assert.rejects(requestDownload(getter), full)
    assert.deepEqual(getter.downloads.list(), [])
  })
})
