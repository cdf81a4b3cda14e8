import assert from 'node:assert/strict'
import { seededRandom } from '../../../../src/base/random.ts'
import { SearchEngine } from '../../../../src/search/index.ts'
import { sizeOf } from './virtual-network.ts'

describe('SearchEngine: a forward function that chooses two of four neighbours', () => {
  const flood = { text: 'song', ttl: 7, budget: 100, ownOnly: true, report: true }
  const cases = [
    { name: 'limits a flood', request: flood, sent: 2 },
    { name: 'limits a flood of one hop', request: { ...flood, ttl: 1 }, sent: 2 },
    {
      name: 'limits a sweep',
      request: { ...flood, budget: 0, report: false, receipts: { sweep: 1 } },
      sent: 2
    },
    { name: 'cannot exceed the budget', request: { ...flood, budget: 1 }, sent: 1 },
    { name: 'does not limit a neighbour probe', request: { ...flood, ttl: 1, report: false }, sent: 4 }
  ]

  for (const { name, request, sent } of cases) {
    it(name, () => {
      const engine = new SearchEngine<number>(
        {
          respond: () => [],
          sizeOf,
          random: seededRandom(1),
          forward: ({ neighbours }) => neighbours.slice(2)
        },
        0
      )
      for (const peer of [1, 2, 3, 4]) engine.addNeighbour(peer, 0)
      assert.equal(engine.startFlood(request, 0).queries, sent)
    })
  }
})
