import assert from 'node:assert/strict'
import { Liveness } from '../../../../../src/node/network/pacing/liveness.ts'

/**
 * Returns the second at which each kind of verdict first occurs, on a connection whose pings get no response.
 */
function verdicts(
  bytesAt: (second: number) => number,
  seconds = Array.from({ length: 120 }, (_, i) => i + 1)
) {
  const liveness = new Liveness(0)
  const first: Record<string, number> = {}
  let probedAt: number | undefined
  for (const second of seconds) {
    const verdict = liveness.check({ bytesRead: bytesAt(second), bytesSent: 0, probedAt }, second * 1_000)
    if (verdict === 'ping') probedAt = second * 1_000
    if (verdict !== 'alive') first[verdict] ??= second
  }
  return first
}

describe('Liveness', () => {
  it('pings an idle connection, and declares it dead if nothing arrives', () => {
    assert.deepEqual(
      verdicts(() => 0),
      { ping: 15, dead: 40 }
    )
  })

  it('notices a stalled transfer within seconds', () => {
    assert.deepEqual(
      verdicts(second => Math.min(second, 10) * 100_000),
      { ping: 12, stalled: 16, dead: 37 }
    )
  })

  it('treats any received byte as a sign of life while a ping is pending', () => {
    assert.deepEqual(
      verdicts(second => Math.max(0, second - 20)),
      { ping: 15 }
    )
  })

  it('does not declare a connection dead because the local process was suspended while awaiting a ping response', () => {
    const seconds = [...Array.from({ length: 16 }, (_, i) => i + 1), 200, 201]
    assert.deepEqual(
      verdicts(() => 0, seconds),
      { ping: 15 }
    )
  })
})
