import assert from 'node:assert/strict'
import { Counters } from '../../../../src/base/counters.ts'
import {
  MAX_BUFFERED_HIT_BYTES,
  MAX_BUFFERED_HITS,
  MAX_HIT_DEDUP_KEYS,
  MAX_TOTAL_BUFFERED_HIT_BYTES
} from '../../../../src/search/constants.ts'
import { HitRelay, type HitRelayResult } from '../../../../src/search/flood/hit-relay.ts'
import { HitRouter } from '../../../../src/search/flood/hit-router.ts'
import { QueryState } from '../../../../src/search/flood/query-state.ts'
import { MAX_QUERY_HIT_BYTES, MAX_QUERY_HITS } from '../../../../src/wire/limits.ts'
import type { WireHit } from '../../../../src/wire/search-message.ts'
import { hitOf } from './virtual-network.ts'

const many = (node: number, count: number): WireHit[] =>
  Array.from({ length: count }, (_, i) => hitOf(node, i))

const counts = ({ pass, repeated, dropped }: HitRelayResult): object => ({
  passed: pass.length,
  repeated,
  dropped
})

/** Feeds the relay hits of `bytes` each from one of `sources` sources, and returns the resulting counts. */
function take(
  relay: HitRelay<string>,
  source: string,
  hits: WireHit[],
  { sources = 1, bytes = 10, room = Number.POSITIVE_INFINITY } = {}
): object {
  return counts(relay.acceptHits(source, hits, sources, room, () => bytes))
}

describe('HitRelay', () => {
  it('relays hits immediately, up to the query’s entire hit limit, if only one source can send hits', () => {
    const relay = new HitRelay<string>()
    assert.deepEqual(take(relay, 'a', many(1, 210)), { passed: MAX_QUERY_HITS, repeated: 0, dropped: 10 })
    assert.equal(relay.bufferedBytes, 0)
  })

  it('relays at most 64 KiB per query, however few hits that is', () => {
    const relay = new HitRelay<string>()
    const bytes = MAX_QUERY_HIT_BYTES / 4
    assert.deepEqual(take(relay, 'a', many(1, 5), { bytes }), { passed: 4, repeated: 0, dropped: 1 })
  })

  const held = [
    { name: '400 hits', given: { bytes: 10 }, passed: 50, kept: MAX_BUFFERED_HITS },
    {
      name: '128 KiB',
      given: { bytes: 1_000 },
      passed: 16,
      kept: Math.floor(MAX_BUFFERED_HIT_BYTES / 1_000)
    },
    { name: 'the capacity left by other queries', given: { room: 95 }, passed: 50, kept: 9 }
  ]
  for (const { name, given, passed, kept } of held) {
    it(`buffers at most ${name} until all four sources of a query have responded`, () => {
      const relay = new HitRelay<string>()
      const count = passed + kept + 7
      const taken = take(relay, 'a', many(1, count), { sources: 4, ...given })
      assert.deepEqual(taken, { passed, repeated: 0, dropped: 7 })
      assert.equal(relay.bufferedBytes, kept * (given.bytes ?? 10))
    })
  }

  it('relays buffered hits up to the hit limit on flush() and drops the rest, so that a second flush() relays nothing', () => {
    const relay = new HitRelay<string>()
    take(relay, 'a', many(1, 450), { sources: 4 })
    take(relay, 'b', many(2, 50), { sources: 4 })
    assert.deepEqual(counts(relay.flush()), { passed: 100, repeated: 0, dropped: 300 })
    assert.equal(relay.bufferedBytes, 0)
    assert.deepEqual(counts(relay.flush()), { passed: 0, repeated: 0, dropped: 0 })
  })

  it('immediately relays hits that arrive after its buffer was released, within the hit limit', () => {
    const relay = new HitRelay<string>()
    take(relay, 'a', many(1, 40), { sources: 4 })
    relay.flush()
    const late = take(relay, 'b', many(2, 200), { sources: 4 })
    assert.deepEqual(late, { passed: 160, repeated: 0, dropped: 40 })
    assert.equal(relay.bufferedBytes, 0)
  })

  it('deduplicates up to 1,600 file-provider pairs', () => {
    const relay = new HitRelay<string>()
    const providers = Array.from({ length: 8 }, (_, i) => hitOf(100 + i).providers).flat()
    const hits = many(1, MAX_HIT_DEDUP_KEYS / 8 + 1).map(({ entry }) => ({ entry, providers }))
    assert.deepEqual(take(relay, 'a', hits), { passed: 200, repeated: 0, dropped: 1 })
    assert.deepEqual(take(relay, 'b', hits), { passed: 0, repeated: 200, dropped: 1 })
  })
})

describe('HitRouter', () => {
  it('buffers at most 16 MiB of hits across all queries, and frees capacity when a query ends', () => {
    const drops = new Counters<never>()
    const options = { drops, sizeOf: () => 1_000, send: () => 0, isNeighbour: () => true }
    const back = new HitRouter<number>(options)
    const hits = many(1, 16 + 131)
    const queryWithHits = (i: number): QueryState<number> => {
      const id = `${i}`
      const query = new QueryState<number>({
        id,
        nonce: new Uint8Array(),
        text: '',
        ownOnly: false,
        report: true,
        ours: false
      })
      query.parents = [1]
      for (const child of [2, 3, 4]) query.linkTo(child).sentTtl = 1
      back.forward(query, 2, hits, undefined)
      return query
    }
    const each = 131 * 1_000
    const full = Math.floor(MAX_TOTAL_BUFFERED_HIT_BYTES / each)
    const queries = Array.from({ length: full + 1 }, (_, i) => queryWithHits(i))
    assert.equal(queries[full - 1]?.bufferedHitBytes, each)
    const left = Math.floor((MAX_TOTAL_BUFFERED_HIT_BYTES - full * each) / 1_000)
    assert.equal(queries[full]?.bufferedHitBytes, left * 1_000)
    assert.equal(queryWithHits(-1).bufferedHitBytes, 0)
    back.discardBufferedHits(queries[0] as QueryState<number>)
    back.flushBufferedHits(queries[1] as QueryState<number>, undefined)
    assert.equal(queryWithHits(-2).bufferedHitBytes, each)
    assert.equal(queryWithHits(-3).bufferedHitBytes, each)
    assert.equal(queryWithHits(-4).bufferedHitBytes, 0)
  })
})
