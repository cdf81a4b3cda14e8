import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { type Packet, Pipe } from '../../../src/testnet/links/pipe.ts'
import { Trace } from '../../../src/testnet/links/trace.ts'

const write = (pipe: Pipe<unknown>, length: number, now: number) =>
  pipe.write({ target: 'a', bytes: new Uint8Array(length) }, now)
const read = (pipe: Pipe<unknown>, now: number) =>
  pipe.read(now).reduce((sum, { bytes }) => sum + bytes.length, 0)

describe('an emulated network link', () => {
  it('delays every write by the same time, however many are in flight', () => {
    const pipe = new Pipe({ delayMs: 50, rate: Number.POSITIVE_INFINITY })
    for (const now of [0, 1, 2]) write(pipe, 1_000_000, now)
    assert.deepEqual([read(pipe, 49), pipe.nextReadAt, read(pipe, 51), read(pipe, 52)], [0, 50, 2e6, 1e6])
    assert.equal(pipe.nextReadAt, undefined)
  })

  it('delivers a large write at the configured rate, with no initial burst after an idle period', () => {
    const pipe = new Pipe({ delayMs: 0, rate: 100_000 })
    write(pipe, 100_000, 60_000)
    assert.deepEqual([read(pipe, 60_000), read(pipe, 60_250), read(pipe, 61_000)], [0, 25_000, 75_000])
  })

  it('applies a new rate to queued data', () => {
    const pipe = new Pipe({ delayMs: 0, rate: 100_000 })
    write(pipe, 1_000_000, 0)
    pipe.set({ delayMs: 0, rate: Number.POSITIVE_INFINITY }, 100)
    assert.deepEqual([read(pipe, 100), read(pipe, 105)], [10_000, 990_000])
  })

  it('holds data during an outage, and sends it at its rate afterwards', () => {
    const pipe = new Pipe({ delayMs: 0, rate: 100_000 })
    pipe.cut()
    write(pipe, 100_000, 0)
    assert.deepEqual([read(pipe, 5_000), pipe.nextReadAt], [0, undefined])
    pipe.restore(5_000)
    assert.deepEqual([read(pipe, 5_500), read(pipe, 6_000)], [50_000, 50_000])
  })

  it('never loses or reorders data, however the link conditions change', async () => {
    const conditions = fc.record({ delayMs: fc.nat(200), rate: fc.integer({ min: 100, max: 1e6 }) })
    const step = fc.oneof(fc.uint8Array({ maxLength: 300 }), conditions, fc.constantFrom('cut', 'restore'))
    await fc.assert(
      fc.property(conditions, fc.array(fc.tuple(fc.nat(50), step)), (first, steps) => {
        const pipe = new Pipe(first)
        const sent: Uint8Array[] = []
        const received: Packet<unknown>[] = []
        let now = 0
        for (const [ms, action] of steps) {
          now += ms
          if (action instanceof Uint8Array) {
            sent.push(action)
            pipe.write({ target: 'a', bytes: action }, now)
          } else if (typeof action === 'string') pipe[action](now)
          else pipe.set(action, now)
          received.push(...pipe.read(now))
        }
        pipe.restore(now)
        while (pipe.nextReadAt !== undefined) {
          now = Math.max(now, pipe.nextReadAt)
          received.push(...pipe.read(now))
        }
        assert.deepEqual(Buffer.concat(received.map(({ bytes }) => bytes)), Buffer.concat(sent))
      })
    )
  })
})

describe('a message trace', () => {
  it('returns the messages since a given time in order, and throws if it has already evicted some of those messages', () => {
    const trace = new Trace(3)
    const times = (since: number) => trace.since(since).map(({ at }) => at)
    for (const at of [1, 2]) trace.add({ at, from: 0, to: 1, protocol: '/a/1', type: 'ping', bytes: 1 })
    assert.deepEqual(times(0), [1, 2])
    for (const at of [3, 4, 5]) trace.add({ at, from: 0, to: 1, protocol: '/a/1', type: 'ping', bytes: 1 })
    assert.deepEqual(times(3), [3, 4, 5])
    assert.throws(() => times(2), /keeps only the last 3 messages/)
  })
})
