import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { seededRandom } from '../../../src/base/random.ts'
import { chooseHolders, inPlacementOrder } from '../../../src/replicas/index.ts'

const anyOrder = fc.record({ cid: fc.string(), salt: fc.uint8Array({ minLength: 16, maxLength: 16 }) })
const anyPeers = fc.uniqueArray(
  fc.record({
    peer: fc.string({ minLength: 1 }),
    group: fc.option(fc.constantFrom('a', 'b', 'c'), { nil: undefined })
  }),
  { selector: ({ peer }) => peer }
)

describe('replica placement', () => {
  it('ranks peers identically for any input order, and preserves the ranking of the remaining peers when one leaves', async () => {
    await fc.assert(
      fc.property(anyOrder, anyPeers, fc.nat(), (order, peers, at) => {
        const ranked = inPlacementOrder(peers, order)
        assert.deepEqual(inPlacementOrder([...peers].reverse(), order), ranked)
        const departed = peers[at % Math.max(1, peers.length)]
        assert.deepEqual(
          inPlacementOrder(
            peers.filter(peer => peer !== departed),
            order
          ),
          ranked.filter(peer => peer !== departed)
        )
      })
    )
  })

  it('chooses at most one unknown peer per network, and skips networks that already hold a replica', async () => {
    await fc.assert(
      fc.property(anyOrder, anyPeers, (order, peers) => {
        const groups = chooseHolders(order, peers, new Set(['a'])).flatMap(({ group }) => group ?? [])
        assert.equal(new Set(groups).size, groups.length)
        assert.ok(!groups.includes('a'))
        const known = peers.filter(({ group }) => group === undefined)
        assert.equal(
          chooseHolders(order, peers).filter(({ group }) => group === undefined).length,
          known.length
        )
      })
    )
  })

  it('distributes replicas evenly over peers', () => {
    const random = seededRandom(5)
    const peers = Array.from({ length: 10 }, (_, i) => ({ peer: `peer ${i}` }))
    const counts = new Map<string, number>()
    for (let i = 0; i < 2_000; i++) {
      const [first] = inPlacementOrder(peers, { cid: `file ${i}`, salt: random.bytes(16) })
      counts.set(first?.peer ?? '', (counts.get(first?.peer ?? '') ?? 0) + 1)
    }
    // 200 per peer are expected; four standard deviations are 54.
    for (const [peer, count] of counts) assert.ok(Math.abs(count - 200) < 54, `${peer}: ${count}`)
    assert.equal(counts.size, 10)
  })
})
