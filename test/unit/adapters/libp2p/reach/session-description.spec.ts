import assert from 'node:assert/strict'
import {
  descriptionOf,
  iceParametersOf,
  publicEndpointsOf
} from '../../../../../src/adapters/libp2p/reach/direct/session-description.ts'

const FINGERPRINT = 'ab'.repeat(32)
const end = (...addresses: string[]) => ({
  ufrag: 'W84W',
  password: 'e3boSY8fotUHxf0qzOXZQm',
  fingerprint: FINGERPRINT,
  addresses
})

describe('the description of an end', () => {
  it('tells others what they need, and nothing of our LAN', () => {
    const places = ['192.168.1.2', '11.2.0.1', 'fe80::1', '2a00:1::2', '2a00:1::3']
    const text = descriptionOf(
      end(),
      places.map((ip, i) => ({ ip, port: 5_000 + i })),
      'offer'
    )
    assert.deepEqual(iceParametersOf(text), end('/ip4/11.2.0.1/udp/5001', '/ip6/2a00:1::2/udp/5003'))
  })

  it('leads nobody to a LAN, to this machine, to a service or to a name', () => {
    const told = [
      '/ip4/192.168.1.1/udp/5000',
      '/ip4/127.0.0.1/udp/5000',
      '/ip6/::1/udp/5000',
      '/ip4/11.2.0.1/udp/53'
    ]
    const odd = [
      '/dns4/example.org/udp/5000',
      '/ip4/11.2.0.1/tcp/5000',
      '/ip4/11.2.0.1/udp/5000/quic-v1',
      '/nonsense'
    ]
    assert.deepEqual(publicEndpointsOf(end(...told, ...odd, '/ip4/11.2.0.1/udp/5000')), [
      { ip: '11.2.0.1', port: 5_000 }
    ])
  })
})
