import assert from 'node:assert/strict'
import { stunResponse } from '../../../../../src/adapters/libp2p/reach/direct/stun.ts'

const COOKIE_AND_ID = '2112a442b7e7a701bc34d686fa87dfae'
const packet = (hex: string): Buffer => Buffer.from(hex, 'hex')

describe('STUN responses', () => {
  it('encode the mapped address as in RFC 5769, 2.2', () => {
    const response = stunResponse(packet(`00010000${COOKIE_AND_ID}`), '192.0.2.1', 32_853)
    assert.equal(response?.toString('hex'), `0101000c${COOKIE_AND_ID}002000080001a147e112a643`)
  })

  for (const [what, hex] of Object.entries({
    nothing: '',
    'a response': `0101000c${COOKIE_AND_ID}002000080001a147e112a643`,
    'a truncated request': `00010008${COOKIE_AND_ID}`,
    'a non-STUN packet': '00010000'.repeat(5)
  })) {
    it(`are not sent for ${what}`, () => assert.equal(stunResponse(packet(hex), '192.0.2.1', 1), undefined))
  }
})
