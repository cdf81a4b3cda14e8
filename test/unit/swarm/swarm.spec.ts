import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { Bitset } from '../../../src/base/bitset.ts'
import { seededRandom } from '../../../src/base/random.ts'
import {
  INITIAL_REQUEST_WINDOW,
  MAX_BLOCK_PICK_STEPS,
  MAX_IN_FLIGHT_BLOCKS,
  MAX_REQUEST_WINDOW,
  MAX_SOURCES,
  MAX_UNVERIFIED_BLOCKS
} from '../../../src/swarm/constants.ts'
import { Swarm } from '../../../src/swarm/index.ts'
import { BLOCK_BYTES } from '../../../src/wire/limits.ts'
import { run, type ScriptedSource } from './virtual-sources.ts'

const MIB = 1024 * 1024

function bitsetOf(size: number, ...blocks: number[]): Bitset {
  const set = new Bitset(size)
  for (const block of blocks) set.add(block)
  return set
}

/** A bitset that counts the calls to `has`. */
class CountedBitset extends Bitset {
  reads = 0

  override has(i: number): boolean {
    this.reads++
    return super.has(i)
  }
}

function requested(swarm: Swarm, now: number): Map<string, number[]> {
  const byPeer = new Map<string, number[]>()
  for (const action of swarm.tick(now)) if (action.kind === 'request') byPeer.set(action.peer, action.blocks)
  return byPeer
}

describe('Swarm', () => {
  it('reports areAllMissingBlocksAvailable when its sources together have every missing block', () => {
    const swarm = new Swarm({ blocks: 4, done: bitsetOf(4, 0) }, seededRandom(1))
    assert.equal(swarm.areAllMissingBlocksAvailable, false)
    swarm.addSource('ann', bitsetOf(4, 0, 1), 0)
    swarm.addSource('bob', bitsetOf(4, 2), 0)
    assert.equal(swarm.areAllMissingBlocksAvailable, false)
    swarm.onHave('bob', bitsetOf(4, 2, 3))
    assert.equal(swarm.areAllMissingBlocksAvailable, true)
    swarm.removeSource('ann')
    assert.equal(swarm.areAllMissingBlocksAvailable, false)
    swarm.addSource('cleo', 'all', 0)
    assert.equal(swarm.areAllMissingBlocksAvailable, true)
  })

  it('is as fast as all sources together when their rates are 1:2:4:8', () => {
    const scripts = [1, 2, 4, 8].map(rate => ({ peer: `p${rate}`, rate: rate * MIB }))
    const { swarm, now, sent } = run(scripts, { blocks: 300 })
    assert.ok(swarm.isDone)
    assert.ok(now < 1.15 * 20_000, `took ${now} ms, ideal is 20,000`)
    const wasted = [...sent.values()].reduce((sum, blocks) => sum + blocks.length, 0) - 300
    assert.ok(wasted <= 4, `${wasted} blocks came twice`)
  })

  it('finishes a download from a fast source instead of waiting for the blocks requested from a slow source', () => {
    const scripts = [
      { peer: 'fast', rate: 8 * MIB },
      { peer: 'slow', rate: MIB / 16 }
    ]
    const { now } = run(scripts, { blocks: 64 })
    assert.ok(now < 11_000, `took ${now} ms; one block of the slow source alone takes 16 s`)
  })

  it('drops a source that sends a bad block, and completes without it', () => {
    const scripts: ScriptedSource[] = [
      { peer: 'good', rate: 4 * MIB },
      { peer: 'liar', rate: 4 * MIB, answer: block => (block % 5 === 0 ? 'bad' : 'good') }
    ]
    const { swarm, dropped } = run(scripts, { blocks: 50 })
    assert.ok(swarm.isDone)
    assert.deepEqual(dropped, [{ peer: 'liar', reason: 'bad-block' }])
  })

  it('requests a block again from another source if the block fails verification after its sender has left', () => {
    const swarm = new Swarm({ blocks: 1 }, seededRandom(1))
    swarm.addSource('liar', 'all', 0)
    swarm.tick(0)
    swarm.onBlockReceived('liar', 0, 1)
    swarm.removeSource('liar')
    swarm.onBadBlock('liar', 0, 3)
    swarm.addSource('good', 'all', 4)
    assert.deepEqual(requested(swarm, 5).get('good'), [0])
  })

  it('reassigns the blocks of a silent source after 5 s', () => {
    const scripts: ScriptedSource[] = [
      { peer: 'good', rate: MIB },
      { peer: 'mute', rate: MIB, answer: () => 'silent' }
    ]
    const { swarm, now, dropped } = run(scripts, { blocks: 20 })
    assert.ok(swarm.isDone)
    assert.deepEqual(dropped, [{ peer: 'mute', reason: 'timeout' }])
    assert.ok(now < 23_000, `took ${now} ms`)
  })

  it('waits twice as long for a source that has timed out before', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    let now = 0
    const secondsUntilDropped = (): number => {
      const since = now
      swarm.addSource('ann', 'all', now)
      while (!swarm.tick(now).some(({ kind }) => kind === 'drop')) now += 250
      return Math.round((now - since) / 1_000)
    }
    assert.deepEqual(Array.from({ length: 5 }, secondsUntilDropped), [5, 10, 20, 30, 30])
  })

  it('does not drop a slow source that keeps sending', () => {
    const { swarm, dropped } = run([{ peer: 'slow', rate: 40_000 }], { blocks: 3 })
    assert.ok(swarm.isDone)
    assert.deepEqual(dropped, [])
  })

  it('does not time out sources for a period in which tick() was not called', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    swarm.addSource('ann', 'all', 0)
    swarm.tick(0)
    assert.deepEqual(
      swarm.tick(60_000).filter(action => action.kind === 'drop'),
      []
    )
  })

  it('requests only the blocks that partial sources have, and completes from them', () => {
    const lower = bitsetOf(10, 0, 1, 2, 3, 4)
    const upper = bitsetOf(10, 5, 6, 7, 8, 9)
    const { swarm, sent } = run(
      [
        { peer: 'low', rate: MIB, have: lower },
        { peer: 'up', rate: MIB, have: upper }
      ],
      { blocks: 10 }
    )
    assert.ok(swarm.isDone)
    assert.deepEqual(sent.get('low')?.toSorted(), [0, 1, 2, 3, 4])
    assert.deepEqual(sent.get('up')?.toSorted(), [5, 6, 7, 8, 9])
  })

  it('requests blocks that a partial source announces later', () => {
    const swarm = new Swarm({ blocks: 4 }, seededRandom(1))
    swarm.addSource('ann', bitsetOf(4), 0)
    assert.equal(requested(swarm, 0).size, 0)
    swarm.onHave('ann', bitsetOf(4, 2))
    assert.deepEqual(requested(swarm, 1).get('ann'), [2])
  })

  it('requests the rarest block first', () => {
    const swarm = new Swarm({ blocks: 8 }, seededRandom(3))
    swarm.addSource('ann', bitsetOf(8, 0, 1, 2, 3, 4, 5, 6, 7), 0)
    swarm.addSource('bob', bitsetOf(8, 0, 1, 2, 3, 4, 6, 7), 0)
    assert.equal(requested(swarm, 0).get('ann')?.[0], 5)
  })

  it('scans a bounded number of blocks per tick, but still reaches the last one', () => {
    const blocks = 5 * MAX_BLOCK_PICK_STEPS
    for (const sequential of [true, false]) {
      const have = new CountedBitset(blocks)
      have.add(blocks - 1)
      const swarm = new Swarm({ blocks, sequential }, seededRandom(1))
      const reader = Symbol('reader')
      swarm.setReaderPosition(reader, 0)
      swarm.addSource('ann', have, 0)
      let ticks = 0
      for (let requests: number[] | undefined; requests === undefined; ticks++) {
        have.reads = 0
        requests = requested(swarm, ticks * 250).get('ann')
        // Each slot in the source's window takes one search for the reader and one for the file.
        assert.ok(have.reads <= INITIAL_REQUEST_WINDOW * 2 * MAX_BLOCK_PICK_STEPS, `${have.reads} looks`)
        if (requests !== undefined) assert.deepEqual(requests, [blocks - 1])
      }
      assert.ok(ticks <= 6, `${ticks} ticks`)
    }
  })

  it('requests blocks in file order in sequential mode', () => {
    const { sent } = run([{ peer: 'ann', rate: 4 * MIB }], { blocks: 12, sequential: true })
    assert.deepEqual(
      sent.get('ann'),
      Array.from({ length: 12 }, (_, i) => i)
    )
  })

  it('never requests blocks that are already on disk', () => {
    const { sent } = run([{ peer: 'ann', rate: 4 * MIB }], { blocks: 6, done: bitsetOf(6, 0, 2, 4) })
    assert.deepEqual(sent.get('ann')?.toSorted(), [1, 3, 5])
  })

  it('retries a busy source later', () => {
    const { swarm, now } = run(
      [{ peer: 'busy', rate: MIB, answer: (_, at) => (at < 3_000 ? 'busy' : 'good') }],
      { blocks: 2 }
    )
    assert.ok(swarm.isDone)
    assert.ok(now >= 5_000 && now < 8_000, `took ${now} ms`)
  })

  it('drops a source that twice refuses blocks that it claims to have', () => {
    const { dropped } = run([{ peer: 'boaster', rate: MIB, answer: () => 'refused' }], { blocks: 8 }, 5_000)
    assert.deepEqual(dropped, [{ peer: 'boaster', reason: 'not-found' }])
  })

  it('cancels the duplicate request for a block in the endgame', () => {
    const swarm = new Swarm({ blocks: 1 }, seededRandom(1))
    swarm.addSource('ann', 'all', 0)
    swarm.tick(0)
    swarm.addSource('bob', 'all', 1_500)
    assert.deepEqual(swarm.tick(1_500), [{ kind: 'request', peer: 'bob', blocks: [0] }])
    assert.ok(swarm.onBlockStored('bob', 0, 1_600))
    assert.deepEqual(swarm.tick(1_600), [{ kind: 'cancel', peer: 'ann', blocks: [0] }])
    assert.equal(swarm.onBlockStored('ann', 0, 1_700), false)
  })

  it('limits the requests per source, the requests in total and the number of sources', () => {
    const swarm = new Swarm({ blocks: 1_000 }, seededRandom(1))
    for (let i = 0; i < MAX_SOURCES + 5; i++) swarm.addSource(`p${i}`, 'all', 0)
    assert.equal(swarm.sources(0).length, MAX_SOURCES)
    for (let i = 0; i < 5; i++) swarm.onBytes('p0', 100 * MIB, i * 100)
    const requests = requested(swarm, 500)
    assert.ok((requests.get('p0')?.length ?? 0) <= MAX_REQUEST_WINDOW)
    assert.equal([...requests.values()].flat().length, MAX_IN_FLIGHT_BLOCKS)
  })

  it('stops requesting while received blocks wait to be verified', () => {
    const swarm = new Swarm({ blocks: 1_000 }, seededRandom(1))
    swarm.addSource('ann', 'all', 0)
    const received: number[] = []
    for (let now = 0; now < 50; now++) {
      for (const block of requested(swarm, now).get('ann') ?? []) {
        swarm.onBlockReceived('ann', block, now)
        received.push(block)
      }
    }
    assert.equal(received.length, MAX_UNVERIFIED_BLOCKS)
    swarm.onBlockStored('ann', received[0]!, 50)
    assert.ok(requested(swarm, 50).has('ann'))
  })

  /**
   * Returns the peak number of blocks in flight to a source with this rate and round-trip time, midway
   * through a long file.
   */
  function windowAt(rate: number, roundTripMs: number): number {
    const swarm = new Swarm({ blocks: 3_000 }, seededRandom(1))
    swarm.addSource('ann', 'all', 0)
    swarm.onRoundTrip('ann', roundTripMs)
    const requests: number[] = []
    let [credit, most] = [0, 0]
    for (let now = 0; now < 30_000; now += 10) {
      requests.push(...(requested(swarm, now).get('ann') ?? []))
      if (now >= 20_000) most = Math.max(most, requests.length)
      // Requests are pipelined, so the link is never idle.
      swarm.onBytes('ann', rate / 100, now)
      for (credit += rate / 100; credit >= BLOCK_BYTES; credit -= BLOCK_BYTES)
        swarm.onBlockStored('ann', requests.shift() as number, now)
    }
    return most
  }

  const windows: Array<{ rate: number; roundTripMs: number; expect: number }> = [
    { rate: MIB / 16, roundTripMs: 10, expect: 1 },
    { rate: MIB, roundTripMs: 10, expect: 2 },
    { rate: MIB, roundTripMs: 1_600, expect: 3 },
    { rate: 7 * MIB, roundTripMs: 1, expect: 3 },
    { rate: 7 * MIB, roundTripMs: 150, expect: MAX_REQUEST_WINDOW },
    { rate: 80 * MIB, roundTripMs: 1, expect: MAX_REQUEST_WINDOW }
  ]
  for (const { rate, roundTripMs, expect } of windows) {
    it(`keeps ${expect} blocks in flight for a source with a rate of ${rate / MIB} MiB/s and a round trip of ${roundTripMs} ms`, () => {
      assert.equal(windowAt(rate, roundTripMs), expect)
    })
  }

  it('shrinks the request window of a source that slows down, and grows it when the source recovers', () => {
    const rateAt = (now: number): number => (now > 10_000 && now < 90_000 ? MIB / 16 : 20 * MIB)
    const swarm = new Swarm({ blocks: 1_000 }, seededRandom(1))
    swarm.addSource('ann', 'all', 0)
    swarm.onRoundTrip('ann', 20)
    const requests: number[] = []
    const seen = new Map<number, number>()
    let credit = 0
    for (let now = 0; now <= 99_500; now += 10) {
      requests.push(...(requested(swarm, now).get('ann') ?? []))
      seen.set(now, requests.length)
      const bytes = rateAt(now) / 100
      swarm.onBytes('ann', bytes, now)
      for (credit += bytes; credit >= BLOCK_BYTES; credit -= BLOCK_BYTES)
        swarm.onBlockStored('ann', requests.shift() as number, now)
    }
    assert.deepEqual(
      [9_500, 89_500, 99_500].map(now => seen.get(now)),
      [MAX_REQUEST_WINDOW, 1, MAX_REQUEST_WINDOW]
    )
  })

  it('completes with any mix of sources, provided that one honest source has every block', async () => {
    const answers = ['good', 'bad', 'silent', 'refused', 'busy'] as const
    const hostile = fc.record({
      rate: fc.integer({ min: 20_000, max: 20 * MIB }),
      kind: fc.constantFrom(...answers)
    })
    await fc.assert(
      fc.property(
        fc.array(hostile, { maxLength: 6 }),
        fc.integer({ min: 1, max: 60 }),
        fc.nat(),
        (others, blocks, seed) => {
          const scripts: ScriptedSource[] = others.map(({ rate, kind }, i) => ({
            peer: `x${i}`,
            rate,
            answer: () => kind
          }))
          scripts.push({ peer: 'honest', rate: 2 * MIB })
          assert.ok(run(scripts, { blocks }, 300_000, seed).swarm.isDone)
        }
      ),
      { numRuns: 40 }
    )
  })
})

describe('Swarm with clients that read the file during the download', () => {
  it('requests the blocks ahead of a reader first, then resumes the normal order', () => {
    const swarm = new Swarm({ blocks: 10, sequential: true }, seededRandom(1))
    swarm.setReaderPosition(Symbol('reader'), 8)
    swarm.addSource('ann', 'all', 0)
    assert.deepEqual(requested(swarm, 0).get('ann'), [8, 9])
    for (const block of [8, 9]) swarm.onBlockStored('ann', block, 100)
    assert.equal(requested(swarm, 100).get('ann')?.[0], 0)
  })

  it('prioritises the reader that is closest to a missing block', () => {
    const swarm = new Swarm({ blocks: 10, done: bitsetOf(10, 2, 3) }, seededRandom(1))
    swarm.setReaderPosition(Symbol('far'), 2)
    swarm.setReaderPosition(Symbol('near'), 7)
    swarm.addSource('ann', 'all', 0)
    assert.deepEqual(requested(swarm, 0).get('ann'), [7, 8])
  })

  it('cancels queued requests when a reader seeks, but not the block being received', () => {
    const swarm = new Swarm({ blocks: 30, sequential: true }, seededRandom(1))
    const reader = Symbol('reader')
    swarm.addSource('ann', 'all', 0)
    assert.deepEqual(requested(swarm, 0).get('ann'), [0, 1])
    swarm.setReaderPosition(reader, 20)
    assert.deepEqual(swarm.tick(1), [
      { kind: 'cancel', peer: 'ann', blocks: [1] },
      { kind: 'request', peer: 'ann', blocks: [20] }
    ])
    swarm.endReading(reader)
    swarm.onBlockStored('ann', 0, 100)
    assert.equal(requested(swarm, 100).get('ann')?.[0], 1)
  })

  it('requests a reader’s next block from a second source if the first is slow', () => {
    const swarm = new Swarm({ blocks: 100 }, seededRandom(1))
    swarm.setReaderPosition(Symbol('reader'), 0)
    swarm.addSource('slow', bitsetOf(100, 0), 0)
    assert.deepEqual(requested(swarm, 0).get('slow'), [0])
    swarm.addSource('fast', 'all', 1_500)
    assert.equal(requested(swarm, 1_500).get('fast')?.[0], 0)
  })

  it('requests no more blocks than the caller allows', () => {
    const swarm = new Swarm({ blocks: 100 }, seededRandom(1))
    for (const peer of ['ann', 'bob', 'cleo']) swarm.addSource(peer, 'all', 0)
    const requests = (maxRequests: number): number =>
      swarm.tick(0, maxRequests).flatMap(action => (action.kind === 'request' ? action.blocks : [])).length
    assert.deepEqual([requests(0), requests(1), requests(3), requests(100)], [0, 1, 3, 2])
  })
})
