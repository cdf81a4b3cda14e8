import assert from 'node:assert/strict'
import { DhtRoleRule } from '../../../../../src/node/network/word-index/dht-role.ts'

const LAN = { hasPublicAddress: false, knowsPublicPeer: false }
const NATTED = { hasPublicAddress: false, knowsPublicPeer: true }
const PUBLIC = { hasPublicAddress: true, knowsPublicPeer: true }
const MINUTE = 60_000

describe('DhtRoleRule', () => {
  it('chooses the server role on a LAN or with a public address, and the client role behind a NAT', () => {
    assert.equal(new DhtRoleRule().decide(LAN, 0), 'server')
    assert.equal(new DhtRoleRule().decide(PUBLIC, 0), 'server')
    assert.equal(new DhtRoleRule().decide(NATTED, 0), 'client')
  })

  it('changes the role only after the new conditions have held for ten minutes (SPEC, section 7)', () => {
    const rule = new DhtRoleRule()
    rule.decide(LAN, 0)
    assert.equal(rule.decide(NATTED, 10 * MINUTE), 'server')
    assert.equal(rule.decide(LAN, 19 * MINUTE), 'server')
    assert.equal(rule.decide(NATTED, 20 * MINUTE), 'server')
    assert.equal(rule.decide(NATTED, 29 * MINUTE), 'server')
    assert.equal(rule.decide(NATTED, 30 * MINUTE), 'client')
  })

  it('switches a newly started node to client as soon as it connects to a public peer, and keeps that role for ten minutes (SPEC, section 7)', () => {
    const rule = new DhtRoleRule()
    assert.equal(rule.decide(LAN, 0), 'server')
    assert.equal(rule.decide(NATTED, MINUTE), 'client')
    assert.equal(rule.decide(LAN, 2 * MINUTE), 'client')
    assert.equal(rule.decide(LAN, 11 * MINUTE), 'client')
    assert.equal(rule.decide(LAN, 12 * MINUTE), 'server')
  })
})
