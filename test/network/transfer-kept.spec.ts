import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { DiskDownloadStore } from '../../src/adapters/files/index.ts'
import { readPasted } from '../../src/content/index.ts'
import type { DownloadRecord } from '../../src/node/download/download-record.ts'
import { eventually } from '../../src/testnet/index.ts'
import { content, type Getter, startGetter } from './transfer-hosts.ts'

const TARGET = content(5).manifest.root

/** What a node would find that starts now, as after a kill -9. */
async function kept({ folder }: Getter): Promise<DownloadRecord[]> {
  const stored = await new DiskDownloadStore(join(folder, 'downloads')).load()
  return stored.map(({ record }) => record)
}

/** Asks for the file, and leaves when the first answer is there. */
async function asked({ downloads }: Getter): Promise<string> {
  for await (const { id } of downloads.get(
    { target: readPasted(TARGET) },
    { signal: AbortSignal.timeout(30_000) }
  ))
    return id
  throw new Error('no answer')
}

describe('a download whose node is killed at once after the answer', () => {
  it('goes on after the next start', async () => {
    await using getter = await startGetter([])
    const id = await asked(getter)
    assert.deepEqual(
      (await kept(getter)).map(record => [record.id, record.state]),
      [[id, 'unfinished']]
    )
  })

  it('goes on after the next start, too, when it was paused and asked for again', async () => {
    await using getter = await startGetter([])
    const id = await asked(getter)
    await getter.downloads.pause(id)
    assert.equal((await kept(getter))[0]?.state, 'paused')
    assert.equal(await asked(getter), id)
    assert.equal((await kept(getter))[0]?.state, 'unfinished')
  })

  it('leaves no part of a file behind when its record is lost', async () => {
    const data = await mkdtemp(join(tmpdir(), 'p2pnode-kept-'))
    try {
      const lost = join(data, 'files', 'film.mkv.01234567_zBHj.part')
      await mkdir(dirname(lost))
      for (const path of [lost, join(data, 'files', 'x.part')]) await writeFile(path, 'half of it')
      await using _ = await startGetter([], { data, self: '12D3KooWzBHj' })
      const isGone = async () => !(await readdir(dirname(lost))).includes(basename(lost))
      await eventually(isGone, { what: 'the part is gone' })
      assert.deepEqual(await readdir(dirname(lost)), ['x.part'])
    } finally {
      await rm(data, { recursive: true })
    }
  })

  it('was never promised when it could not be written down', async () => {
    const full = new Error('the disk is full')
    const store = {
      load: async () => [],
      save: () => Promise.reject(full)
    } as unknown as DiskDownloadStore
    await using getter = await startGetter([], { store })
    await assert.rejects(asked(getter), full)
    assert.deepEqual(getter.downloads.list(), [])
  })
})
