import assert from 'node:assert/strict'
import { Reachability } from '../../../src/reach/reachability.ts'

const [ANA, AMY, BEN] = [
  { peer: 'ana', network: 'a' },
  { peer: 'amy', network: 'a' },
  { peer: 'ben', network: 'b' }
] as const

describe('the reachability check', () => {
  it('asks a peer in another network immediately after a failed dial-back, and reports `unreachable` only if the second dial-back also fails', () => {
    const own = new Reachability()
    assert.equal(own.nextDialBackPeer([ANA, AMY, BEN], 0), ANA)
    own.onDialBackFailed('ana', 0)
    assert.equal(own.verdict, 'doubtful')
    assert.equal(own.nextDialBackPeer([ANA, AMY, BEN], 1), BEN)
    own.onDialBackFailed('ben', 1)
    assert.equal(own.verdict, 'unreachable')
  })

  it('repeats a failed dial-back request to the only available peer every 31 s at first, and then backs off', () => {
    const own = new Reachability()
    const testedAt: number[] = []
    for (let s = 0; s < 1_000; s++)
      if (own.nextDialBackPeer([ANA], s * 1_000) !== undefined) {
        testedAt.push(s)
        own.onDialBackFailed('ana', s * 1_000)
      }
    assert.deepEqual(testedAt, [0, 31, 62, 93, 124, 164, 244, 404, 704])
  })

  it('accepts an inbound connection as proof of reachability, even during a dial-back that fails', () => {
    const own = new Reachability()
    own.onInboundDial('ben', 5)
    own.onDialBackFailed('ana', 0)
    assert.deepEqual([own.verdict, own.nextDialBackPeer([ANA], 60_000)], ['reachable', undefined])
    assert.equal(own.nextDialBackPeer([ANA], 31 * 60_000), ANA)
  })
})
