import assert from 'node:assert/strict'
import type { Download } from '../../src/node/api/api.ts'
import type { DownloadRequest } from '../../src/node/files/download/download-record.ts'
import { content, served, startGetter, startSeed } from './transfer-hosts.ts'

describe('download events', () => {
  it('let a listener reconstruct the download list as downloads are paused, superseded, pruned and cancelled', async () => {
    await using seed = await startSeed([1, 2, 3].map(version => served(content(100, version))))
    const shown = new Map<string, Download>()
    await using getter = await startGetter([seed], {
      emit(event) {
        assert.ok(event.type === 'download:updated')
        if (event.removed) shown.delete(event.download.id)
        else shown.set(event.download.id, event.download)
      }
    })
    const { downloads } = getter
    const author = { from: seed.peer, folder: { share: 'notes', path: '' } }
    const update = (version: number): DownloadRequest => ({
      target: { cid: content(100, version).manifest.root, name: 'note.txt', ...author },
      update: true
    })
    const get = (version: number): Promise<unknown> =>
      Array.fromAsync(downloads.get(update(version), { signal: AbortSignal.timeout(30_000) }))
    const assertShown = (states: Array<Download['state']>): void => {
      assert.deepEqual(
        [...shown.keys()],
        downloads.list().map(({ id }) => id)
      )
      assert.deepEqual(
        [...shown.values()].map(({ state }) => state),
        states
      )
    }

    await get(1)
    await downloads.pause(await downloads.add(update(4)))
    assertShown(['done', 'paused'])
    await get(2)
    assertShown(['done', 'done'])
    await get(3)
    assertShown(['done', 'done'])
    await downloads.cancel(await downloads.add(update(4)))
    assertShown(['done', 'done'])
  })
})
