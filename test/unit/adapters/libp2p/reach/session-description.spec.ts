import assert from 'node:assert/strict'
import {
  iceParametersOf,
  publicEndpointsOf,
  sessionDescriptionOf
} from '../../../../../src/adapters/libp2p/reach/direct/session-description.ts'

const FINGERPRINT = 'ab'.repeat(32)
const iceParameters = (...addresses: string[]) => ({
  ufrag: 'W84W',
  password: 'e3boSY8fotUHxf0qzOXZQm',
  fingerprint: FINGERPRINT,
  addresses
})

describe('a WebRTC session description', () => {
  it('yields the ICE parameters and public addresses, without LAN addresses', () => {
    const ips = ['192.168.1.2', '11.2.0.1', 'fe80::1', '2a00:1::2', '2a00:1::3']
    const text = sessionDescriptionOf(
      iceParameters(),
      ips.map((ip, i) => ({ ip, port: 5_000 + i })),
      'offer'
    )
    assert.deepEqual(
      iceParametersOf(text),
      iceParameters('/ip4/11.2.0.1/udp/5001', '/ip6/2a00:1::2/udp/5003')
    )
  })

  it('yields no endpoint for LAN, loopback, well-known-port, DNS or non-UDP addresses', () => {
    const forbidden = [
      '/ip4/192.168.1.1/udp/5000',
      '/ip4/127.0.0.1/udp/5000',
      '/ip6/::1/udp/5000',
      '/ip4/11.2.0.1/udp/53'
    ]
    const unsupported = [
      '/dns4/example.org/udp/5000',
      '/ip4/11.2.0.1/tcp/5000',
      '/ip4/11.2.0.1/udp/5000/quic-v1',
      '/nonsense'
    ]
    assert.deepEqual(
      publicEndpointsOf(iceParameters(...forbidden, ...unsupported, '/ip4/11.2.0.1/udp/5000')),
      [{ ip: '11.2.0.1', port: 5_000 }]
    )
  })
})
