import assert from 'node:assert/strict'
import type { NumberedEvent } from '../../../../src/node/api/api.ts'
import { EventLog } from '../../../../src/node/api/event-log.ts'
import { completeClock } from '../../../../src/node/timing/system-clock.ts'

/** Returns the event log of a run that starts at `ms` and in which `count` neighbours leave. */
function run(ms: number, count: number): EventLog {
  const log = new EventLog(completeClock({ now: () => ms }))
  for (let i = 1; i <= count; i++) log.emit({ type: 'neighbour:left', peerId: `${i}`, nickname: '' })
  return log
}

async function since(log: EventLog, sinceId: number, count: number): Promise<NumberedEvent[]> {
  const events: NumberedEvent[] = []
  const enough = new AbortController()
  if (count === 0) enough.abort()
  for await (const event of log.follow({ signal: enough.signal, sinceId }))
    if (events.push(event) === count) enough.abort()
  return events
}

describe('EventLog', () => {
  it('replays the events that follow a given event id, or every event if that id was issued before a restart', async () => {
    const first = run(1_000, 20)
    const [, , third] = await since(first, 0, 3)
    assert.equal((await since(first, third!.id, 17)).length, 17)
    // Covers both a clock that advanced between the runs and a clock that was set back.
    for (const ms of [61_000, 500]) {
      const next = run(ms, 5)
      const events = await since(next, third!.id, 5)
      assert.deepEqual(
        events.map(({ event }) => event),
        (await since(next, 0, 5)).map(({ event }) => event)
      )
    }
  })
})
