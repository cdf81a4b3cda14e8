import assert from 'node:assert/strict'
import { mkdir, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { ContentError, parsePastedLink } from '../../src/content/index.ts'
import type { GetRequest } from '../../src/node/api/api.ts'
import type { ServedFile } from '../../src/swarm/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { folderOf, numbered, servedFolder } from './transfer-folders.ts'
import { BlockGate, content, type Getter, served, startGetter, startSeed } from './transfer-hosts.ts'
import { failsWith, received } from './transfer-outcomes.ts'

const MIB = 1024 * 1024

async function get({ downloads }: Getter, request: GetRequest): Promise<void> {
  for await (const _ of downloads.get(
    { ...request, target: parsePastedLink(request.target) },
    { signal: AbortSignal.timeout(30_000) }
  ));
}

describe('a failing download', () => {
  const file = content(6 * MIB)
  const target = `p2p:${file.manifest.root}?name=log.txt`

  it('reports a changed file, not an unreachable source, if the source responds that the file has changed', async () => {
    const files = [served(file)]
    const changed = served(file, {
      read: async block => {
        if (block > 2) {
          files.length = 0
          throw new ContentError({ code: 'changed', name: 'log.txt' })
        }
        return file.bytes.slice(block * MIB, (block + 1) * MIB)
      }
    })
    files[0] = changed
    await using seed = await startSeed(files)
    await using getter = await startGetter([seed])
    await failsWith(() => get(getter, { target, timeoutMs: 100 }), {
      message: 'log.txt has changed or is not shared with you; search for it again'
    })
  })

  it('times out on a single-block file that a slow source keeps refusing, and resumes when the source has it', async () => {
    const small = content(1_000)
    const files: ServedFile[] = []
    await using seed = await startSeed(files, { lookupMs: 600 })
    await using getter = await startGetter([seed])
    const request = { target: `p2p:${small.manifest.root}?name=note.txt`, timeoutMs: 4_000 }
    const states: Array<string | undefined> = []
    using _sampler = setInterval(() => {
      const [download] = getter.downloads.list()
      if (states.length > 0 || download?.sources[0]?.state === 'left: not-found') states.push(download?.state)
    }, 20)
    await assert.rejects(get(getter, request), /note.txt has changed or is not shared with you/)
    assert.deepEqual(new Set(states), new Set(['finding']))
    files.push(served(small))
    await eventually(async () => {
      if (getter.downloads.list()[0]?.sources[0]?.state === 'left: not-found') await getter.clock.skip(1_000)
      return getter.downloads.list()[0]?.state === 'done'
    })
  }).timeout(60_000)

  it('reports the refused small file of a folder as changed, unless another source is offline', async () => {
    const folder = folderOf(numbered(1, 1_000))
    const request = { target: `p2p:${folder.cid}?name=notes`, timeoutMs: 1_000 }
    await using seed = await startSeed([servedFolder(folder)])
    await using getter = await startGetter([seed])
    await failsWith(() => get(getter, request), /1.bin has changed or is not shared with you/)

    const offline = await startSeed([])
    await offline.host.stop()
    await using other = await startGetter([seed, offline])
    await assert.rejects(get(other, { ...request, timeoutMs: 5_000 }), /no source of 1.bin could be reached/)
  }).timeout(60_000)

  it('reports a changed file if the source deletes a large file of a folder during the download', async () => {
    const folder = folderOf({ 'log.txt': file })
    const gate = new BlockGate(1)
    const files = [servedFolder(folder), gate.guard(served(file))]
    await using seed = await startSeed(files)
    await using getter = await startGetter([seed])
    const request = { target: `p2p:${folder.cid}?name=logs`, timeoutMs: 5_000 }
    const failed = assert.rejects(get(getter, request), /log.txt has changed or is not shared with you/)
    await received(getter)
    files.length = 0
    gate.open()
    await failed
  }).timeout(60_000)

  it('fails before fetching anything if the path to overwrite is a folder', async () => {
    await using seed = await startSeed([served(file)])
    await using getter = await startGetter([seed])
    const folder = join(getter.folder, 'films')
    await mkdir(join(folder, 'log.txt'), { recursive: true })
    await assert.rejects(get(getter, { target, output: folder, onExists: 'overwrite' }), {
      message: `${join(folder, 'log.txt')} is a folder and cannot be overwritten by a file`
    })
    assert.deepEqual(
      getter.downloads.list().map(({ state, bytesDone }) => [state, bytesDone]),
      [['failed', 0]]
    )
    assert.deepEqual(await readdir(folder), ['log.txt'])
  })
})
