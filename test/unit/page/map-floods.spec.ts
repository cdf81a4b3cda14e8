import assert from 'node:assert/strict'
import { floods, recordFlood } from '../../../src/page/search/floods.ts'

describe('floods recorded for the network map', () => {
  const visit = (peer: string, hops: number) => ({ peer, from: 'me', hops, hits: 0, again: false })
  const done = (visits: ReturnType<typeof visit>[]) => ({
    type: 'done' as const,
    hits: 0,
    truncated: false,
    coverage: { providers: 0, covered: 0, files: 0, filesCovered: 0 },
    gaps: [],
    elapsedMs: 1,
    stages: [{ stage: 'flood' as const, messages: 4, bytes: 9, hits: 0, elapsedMs: 1, nodes: 1, visits }]
  })

  afterEach(() => {
    floods.value = []
  })

  it('omit peers that report more hops than the query’s ttl', () => {
    recordFlood({ text: 'lake', ttl: 3 }, [], done([visit('ann', 1), visit('liar', 4_000_000_000)]))
    assert.deepEqual(
      floods.value.map(({ visits }) => visits.map(({ peer }) => peer)),
      [['ann']]
    )
  })

  it('exclude searches that reached no peer', () => {
    recordFlood({ text: 'lake', ttl: 3 }, [], done([]))
    assert.deepEqual(floods.value, [])
  })
})
