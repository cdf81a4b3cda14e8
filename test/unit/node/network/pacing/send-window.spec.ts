import assert from 'node:assert/strict'
import { SendWindow } from '../../../../../src/node/network/pacing/send-window.ts'

/** Sends continuously for 60 s over a link with an unlimited queue. Returns measurements of the last 30 s. */
function saturate(rateAt: (now: number) => number, rttAt: (now: number) => number) {
  const window = new SendWindow()
  const responseTimes: number[] = []
  let [freeAt, bytes, capacity, queueMs] = [0, 0, 0, 0]
  window.onProbe(0)
  responseTimes.push(rttAt(0))
  for (let now = 0; now < 60_000; now += 5) {
    while ((responseTimes[0] ?? Infinity) <= now) {
      responseTimes.shift()
      window.onResponse(now)
    }
    for (let frame = window.nextFrameBytes(1 << 20); frame > 0; frame = window.nextFrameBytes(1 << 20)) {
      window.onSent(frame)
      freeAt = Math.max(freeAt, now) + (1_000 * frame) / rateAt(now)
      if (freeAt > 30_000 && freeAt < 60_000) bytes += frame
      if (!window.isProbeDue) continue
      window.onProbe(now)
      responseTimes.push(freeAt + rttAt(now))
    }
    if (now < 30_000) continue
    capacity += rateAt(now) / 200
    queueMs = Math.max(queueMs, freeAt - now)
  }
  return { used: bytes / capacity, queueMs, window }
}

describe('SendWindow', () => {
  for (const rate of [16_000, 125_000, 6_000_000])
    for (const rttMs of [1, 40, 300])
      it(`saturates a connection of ${rate} bytes/s with a round trip of ${rttMs} ms, and keeps the queue short`, () => {
        const { used, queueMs } = saturate(
          () => rate,
          () => rttMs
        )
        assert.ok(used > 0.95, `${used} of the line`)
        assert.ok(queueMs < (rate < 100_000 ? 3_000 : 1_500), `${queueMs} ms`)
      })

  it('shrinks when the connection slows down, and reports the lower rate', () => {
    const { queueMs, window } = saturate(
      now => (now < 10_000 ? 4_000_000 : 250_000),
      () => 40
    )
    assert.ok(queueMs < 1_000, `${queueMs} ms`)
    assert.ok(window.rate(60_000) < 300_000, `${window.rate(60_000)}`)
  })

  it('still uses most of the bandwidth when competing traffic raises the round-trip time', () => {
    const { used } = saturate(
      () => 500_000,
      now => (now < 5_000 ? 20 : 1_500)
    )
    assert.ok(used > 0.7, `${used} of the line`)
  })

  it('allows a small control message even when the window is full', () => {
    const window = new SendWindow()
    window.onSent(1 << 20)
    assert.deepEqual([window.nextFrameBytes(100_000), window.nextFrameBytes(200)], [0, 200])
  })
})
