import assert from 'node:assert/strict'
import { inferRoutes } from '../../../src/page/network/map/infer-routes.ts'

describe('the network map’s inferred routes to peers in an aggregate query', () => {
  const visit = (peer: string, from: string, hops: number) => ({ peer, from, hops, hits: 0, again: false })
  const contribution = (peerId: string) => ({ peerId, values: 1, value: '1' })

  it('follow the last search’s trace, except where a traced route starts at a peer that is no longer a neighbour', () => {
    const visits = [visit('cat', 'ann', 2), visit('ann', 'me', 1), visit('old', 'gone', 2)]
    const answer = { contributions: ['me', 'ann', 'cat', 'old'].map(contribution), failedLinks: [] }
    const routes = inferRoutes('me', ['ann'], visits, answer).map(({ peer, from, hops }) => [
      peer,
      from,
      hops
    ])
    assert.deepEqual(routes, [
      ['ann', 'me', 1],
      ['cat', 'ann', 2],
      ['old', 'ann', 3]
    ])
  })

  it('include peers that did not respond', () => {
    const failedLinks = [
      { from: 'ann', to: 'bob', reason: 'silent' as const },
      { from: 'me', to: 'dan', reason: 'gone' as const }
    ]
    const routes = inferRoutes('me', ['ann'], [], { contributions: [contribution('ann')], failedLinks })
    assert.deepEqual(
      routes.map(({ peer, from, hops }) => [peer, from, hops]),
      [
        ['ann', 'me', 1],
        ['bob', 'ann', 2],
        ['dan', 'me', 1]
      ]
    )
  })
})
