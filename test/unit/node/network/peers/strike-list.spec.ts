import assert from 'node:assert/strict'
import { BAN_MS, StrikeList } from '../../../../../src/node/network/peers/strike-list.ts'

describe('StrikeList (a strike is a recorded protocol violation)', () => {
  it('bans a peer for ten minutes at the third strike', () => {
    const list = new StrikeList()
    assert.deepEqual([list.add('eve', 0), list.add('eve', 1), list.add('eve', 2)], [false, false, true])
    assert.equal(list.isBanned('eve', 2 + BAN_MS - 1), true)
    assert.equal(list.isBanned('eve', 2 + BAN_MS), false)
    assert.equal(list.isBanned('ann', 2), false)
  })

  it('expires old strikes', () => {
    const list = new StrikeList()
    list.add('eve', 0)
    list.add('eve', 1)
    assert.equal(list.add('eve', 1 + BAN_MS), false)
  })

  it('remembers a bounded number of peers', () => {
    const list = new StrikeList()
    for (let i = 0; i < 3; i++) list.add('eve', i)
    for (let i = 0; i < 1_024; i++) list.add(`peer ${i}`, 10)
    assert.equal(list.isBanned('eve', 20), false)
  })
})
