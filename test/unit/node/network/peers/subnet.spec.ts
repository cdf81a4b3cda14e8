import assert from 'node:assert/strict'
import { containsSubnet, inSubnets, parseSubnet } from '../../../../../src/node/network/peers/subnet.ts'

describe('subnets', () => {
  it('have one canonical form', () => {
    const texts = ['192.168.7.9/22', '10.0.0.1', '1.2.3.4/0', 'FE80::1/64', '2001:db8:0:ff::5/60', '::1']
    assert.deepEqual(texts.map(parseSubnet), [
      '192.168.4.0/22',
      '10.0.0.1/32',
      '0.0.0.0/0',
      'fe80::/64',
      '2001:db8:0:f0::/60',
      '::1/128'
    ])
    for (const text of ['', 'cafe', '10.0.0/8', '10.0.0.0/33', '10.0.0.0/', '::/129'])
      assert.equal(parseSubnet(text), undefined)
  })

  it('contain their own addresses and smaller subnets only', () => {
    assert.deepEqual(['10.9.9.9', '11.0.0.0', 'fe80::1', ''].map(inSubnets(['10.0.0.0/8', '::/0'])), [
      true,
      false,
      true,
      false
    ])
    assert.deepEqual(
      ['10.1.0.0/16', '10.0.0.0/7', 'a00::/8'].map(inner => containsSubnet('10.0.0.0/8', inner)),
      [true, false, false]
    )
  })
})
