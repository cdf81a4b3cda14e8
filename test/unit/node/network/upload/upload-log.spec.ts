import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { browserUploadMeter } from '../../../../../src/node/network/upload/browser-upload-meter.ts'
import { MAX_HISTORY_ROWS, UploadLog } from '../../../../../src/node/network/upload/upload-log.ts'
import { Uploads } from '../../../../../src/node/network/upload/uploads.ts'
import { systemClock as clock } from '../../../../../src/node/timing/system-clock.ts'
import { VirtualTime } from '../../../../../src/testnet/time/virtual-time.ts'
import { IDLE_UPLOAD_PORTS } from '../../../../support/idle-ports.ts'

describe('UploadLog', () => {
  const createLog = (save = async () => {}) =>
    new UploadLog({
      store: { load: async () => ({ rows: [], dropped: [], droppedRows: 0 }), save },
      clock,
      pathsOf: (_, cid) => [{ path: `${cid}/a.txt`, isRestricted: false }],
      nicknameOf: () => undefined,
      isProvider: () => false,
      onError: assert.ifError
    })

  it('drops the rows of the busiest peer, and keeps their bytes in its total', async () => {
    const log = createLog()
    log.onSent('ben', { root: 'Exam', name: 'a.txt', size: 1 }, 1)
    for (let i = 0; i < MAX_HISTORY_ROWS + 9; i++)
      log.onSent('cleo', { root: `${i}`, name: 'a.txt', size: 1 }, 1)
    await log.stop()

    const { history, totals, droppedRows } = log.list()
    assert.deepEqual([history.length, history[0]?.folder, droppedRows], [MAX_HISTORY_ROWS, 'Exam', 10])
    assert.deepEqual(
      totals.map(({ bytes }) => bytes),
      [MAX_HISTORY_ROWS + 9, 1]
    )
  })

  it('repeats a failed save when it stops', async () => {
    let saves = 0
    const log = createLog(async () => {
      if (++saves === 1) throw new Error('disk full')
    })

    await assert.rejects(log.clear(), /disk full/)
    await log.stop()
    assert.equal(saves, 2)
  })

  it("lists a browser's download, which obeys the upload limit", async () => {
    using _ = VirtualTime.start()
    const log = createLog()
    const meter = browserUploadMeter(
      new Uploads({ ...IDLE_UPLOAD_PORTS, clock, bytesPerSecond: 200_000 }),
      log,
      clock
    )
    const file = { root: 'secret', name: 'a.zip', size: 2_100_000 }
    const { signal } = new AbortController()

    const start = performance.now()
    await buffer(meter(Readable.from(Buffer.alloc(file.size)), { address: '10.0.0.2', file, signal }))
    assert.equal(Math.round((performance.now() - start) / 1_000), 10)
    assert.partialDeepStrictEqual(log.list().history, [{ kind: 'browser', bytes: file.size, state: 'sent' }])
  })
})
