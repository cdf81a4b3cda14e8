import assert from 'node:assert/strict'
import { inferRoutes } from '../../../src/page/network/map/infer-routes.ts'

describe('the ways to numbers', () => {
  const visit = (peer: string, from: string, hops: number) => ({ peer, from, hops, hits: 0, again: false })
  const gives = (peerId: string) => ({ peerId, values: 1, value: '1' })

  it('are those of the last search, where neighbours are still the same', () => {
    const visits = [visit('cat', 'ann', 2), visit('ann', 'me', 1), visit('old', 'gone', 2)]
    const answer = { contributions: ['me', 'ann', 'cat', 'old'].map(gives), failedLinks: [] }
    const ways = inferRoutes('me', ['ann'], visits, answer).map(({ peer, from, hops }) => [peer, from, hops])
    assert.deepEqual(ways, [
      ['ann', 'me', 1],
      ['cat', 'ann', 2],
      ['old', 'ann', 3]
    ])
  })

  it('lead to who did not answer, too', () => {
    const failedLinks = [
      { from: 'ann', to: 'bob', reason: 'silent' as const },
      { from: 'me', to: 'dan', reason: 'gone' as const }
    ]
    const ways = inferRoutes('me', ['ann'], [], { contributions: [gives('ann')], failedLinks })
    assert.deepEqual(
      ways.map(({ peer, from, hops }) => [peer, from, hops]),
      [
        ['ann', 'me', 1],
        ['bob', 'ann', 2],
        ['dan', 'me', 1]
      ]
    )
  })
})
