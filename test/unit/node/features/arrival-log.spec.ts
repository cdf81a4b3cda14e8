import assert from 'node:assert/strict'
import type { Arrival, Download, Follow, ReceiveEvent } from '../../../../src/node/api/api.ts'
import {
  ARRIVAL_MERGE_WINDOW_MS,
  ArrivalLog,
  MAX_ARRIVALS
} from '../../../../src/node/features/arrival-log.ts'
import { completeClock } from '../../../../src/node/timing/system-clock.ts'

describe('the log of recently received files', () => {
  const author = { peerId: 'ben', nickname: 'Ben' }
  let now: number
  let stored: Arrival[]
  let arrivals: ArrivalLog

  const start = async (): Promise<void> => {
    arrivals = new ArrivalLog({
      store: {
        load: async () => stored,
        save: async all => {
          stored = all
        }
      },
      follows: () => [{ id: 'f', name: 'Photos', path: '/Photos', author } as Follow],
      clock: completeClock({ now: () => now }),
      onChange: () => undefined,
      onError: assert.ifError
    })
    await arrivals.start()
  }
  const report = (download: Partial<Download>, removed?: true): void =>
    arrivals.onEvent({
      type: 'download:updated',
      download: download as Download,
      ...(removed && { removed })
    })
  const finish = (download: Partial<Download>): void => {
    for (const state of ['downloading', 'done', 'done'] as const) report({ ...download, state })
  }
  const update = (id: string, added: number): void =>
    finish({ id, path: '/Photos', updated: { added, replaced: [], removed: [], conflicts: [], trash: '' } })

  beforeEach(async () => {
    ;[now, stored] = [1, []]
    await start()
  })
  afterEach(() => arrivals.stop())

  it('merges updates to a subscribed folder within ARRIVAL_MERGE_WINDOW_MS into one entry, and omits updates that add no files', () => {
    update('1', 2)
    update('2', 1)
    now += ARRIVAL_MERGE_WINDOW_MS
    update('3', 0)
    update('4', 5)
    assert.partialDeepStrictEqual(arrivals.list(), [
      { kind: 'follow', id: 'f', name: 'Photos', author, files: 5 },
      { files: 3 }
    ])
  })

  it('counts a file once, although it was corrected', () => {
    const none = { added: 0, replaced: [], removed: [], conflicts: [], trash: '' }
    finish({
      id: '1',
      path: '/Photos',
      updated: { ...none, added: 2, addedPaths: ['/Photos/a', '/Photos/b'] }
    })
    finish({ id: '2', path: '/Photos', updated: { ...none, replaced: ['/Photos/a', '/Photos/older'] } })

    assert.equal(arrivals.list()[0]?.files, 3)
  })

  it('still lists the files uploaded to this node after a restart, without duplicates', async () => {
    async function* upload(): AsyncGenerator<ReceiveEvent> {
      yield { type: 'ready', url: '', folder: '/in' }
      for (const name of ['a.jpg', 'b.jpg']) yield { type: 'received', name, path: `/in/${name}`, size: 1 }
      yield { type: 'received', name: 'a.jpg', path: '/in/a.jpg', size: 1, duplicate: true }
      yield { type: 'refused', name: 'c.jpg', message: '' }
    }
    assert.equal((await Array.fromAsync(arrivals.recordUploads(upload()))).length, 5)
    await arrivals.stop()
    await start()
    assert.deepEqual(arrivals.list(), [{ kind: 'upload', name: 'b.jpg', path: '/in', files: 2, at: 1 }])
  })

  it('lists at most the latest MAX_ARRIVALS downloads, and deletes the entry of a removed download', () => {
    for (let i = 0; i <= MAX_ARRIVALS; i++) finish({ id: `${i}`, name: `${i}`, path: `/${i}` })
    report({ id: `${MAX_ARRIVALS}`, state: 'done' }, true)
    assert.equal(arrivals.list().length, MAX_ARRIVALS - 1)
    assert.partialDeepStrictEqual(arrivals.list()[0], {
      kind: 'download',
      id: `${MAX_ARRIVALS - 1}`,
      files: 1
    })
  })
})
