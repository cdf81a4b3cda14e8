import assert from 'node:assert/strict'
import type { Connection, Libp2p } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { acceptedAddresses } from '../../../../../src/adapters/libp2p/host/reported-addresses.ts'
import { PEER, peerOf } from '../../../wire/samples.ts'

const REPORTER = peerOf(new Uint8Array(32).fill(9))
const LOOPBACK = '/ip4/127.0.0.1/tcp/4801'
const PRIVATE = '/ip4/192.168.7.5/tcp/4801'
const PUBLIC = '/ip4/8.8.4.4/tcp/4801'
const NAME = '/dns4/localhost/tcp/4801'

/** Returns which of `addresses` are accepted from a reporter that is connected from `from`. */
function accepted(addresses: string[], from: string | undefined): string[] {
  const connection = from && ({ status: 'open', remoteAddr: multiaddr(from) } as unknown as Connection)
  const host = { getConnections: () => (connection ? [connection] : []) } as unknown as Libp2p
  return acceptedAddresses(host, { peer: PEER, addresses }, REPORTER).map(String)
}

describe('addresses that one peer reports for another', () => {
  const cases = [
    { who: 'a disconnected peer', from: undefined, kept: [PUBLIC] },
    { who: 'a peer on the Internet', from: '/ip4/9.9.9.9/tcp/1', kept: [PUBLIC] },
    { who: 'a peer on the LAN', from: '/ip4/192.168.7.9/tcp/1', kept: [PRIVATE, PUBLIC] },
    { who: 'a peer on this machine', from: '/ip4/127.0.0.1/tcp/1', kept: [LOOPBACK, NAME, PRIVATE, PUBLIC] }
  ]
  for (const { who, from, kept } of cases) {
    it(`are filtered from four (loopback, DNS, private, public) to ${kept.length} when ${who} reports them`, () => {
      assert.deepEqual(accepted([LOOPBACK, NAME, PRIVATE, PUBLIC], from), kept)
    })
  }

  it('are dropped if they are malformed, too long, or name a different peer', () => {
    const long = `/dns4/${'a'.repeat(600)}/tcp/1`
    const wrong = [
      '/nothing',
      '/ip4/8.8.4.4/tcp/99999',
      `${PUBLIC}/p2p/${REPORTER}`,
      `${PUBLIC}/p2p/none`,
      long
    ]
    assert.deepEqual(accepted([...wrong, `${PUBLIC}/p2p/${PEER}`], '/ip4/127.0.0.1/tcp/1'), [PUBLIC])
  })

  it('are limited to sixteen', () => {
    const many = Array.from({ length: 1_000 }, (_, i) => `/ip4/8.8.4.4/tcp/${i + 1}`)
    assert.deepEqual(accepted(many, undefined), many.slice(0, 16))
  })
})
