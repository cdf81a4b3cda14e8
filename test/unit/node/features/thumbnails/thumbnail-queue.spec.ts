import assert from 'node:assert/strict'
import { ThumbnailQueue } from '../../../../../src/node/features/thumbnails/thumbnail-queue.ts'
import { sleep } from '../../../../../src/node/timing/timers.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

const never = new AbortController().signal

describe('ThumbnailQueue', () => {
  let clock: ManualClock
  let queue: ThumbnailQueue
  let started: string[]
  const add = (requester: string, ms = 500, signal = never) =>
    queue.run(
      requester,
      limit => {
        started.push(requester)
        return sleep(clock, ms, { signal: limit })
      },
      signal
    )
  beforeEach(() => {
    clock = new ManualClock()
    queue = new ThumbnailQueue(clock, never)
    started = []
  })

  it('runs one task at a time, round-robin across requesters, and skips aborted tasks', async () => {
    const controller = new AbortController()
    for (const requester of 'aaabbc') void add(requester)
    const abandoned = assert.rejects(add('d', 500, controller.signal))
    controller.abort()
    await clock.advanceInSteps(400, 100)
    assert.equal(started.join(''), 'a')
    await clock.advanceInSteps(4_000, 100)
    assert.equal(started.join(''), 'abcaba')
    await abandoned
  })

  it('spends at most 30 seconds per minute running tasks', async () => {
    for (let i = 0; i < 200; i++) void add(`peer ${i % 7}`)
    await clock.advanceInSteps(60_000, 250)
    assert.ok(started.length > 40 && started.length <= 60, `${started.length} steps`)
  })

  it('rejects a task that never finishes, and starts the next task', async () => {
    const hanging = assert.rejects(queue.run('a', () => new Promise(() => {}), never))
    void add('b')
    await clock.advanceInSteps(11_000, 500)
    await hanging
    assert.deepEqual(started, ['b'])
  })
})
