import assert from 'node:assert/strict'
import type { MultiaddrResolveOptions } from '@libp2p/interface'
import { dns, RecordType } from '@multiformats/dns'
import { multiaddr } from '@multiformats/multiaddr'
import { DialPolicy } from '../../../../../src/adapters/libp2p/host/dial-policy.ts'

const PEER = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
const NAME = multiaddr(`/dnsaddr/friends.example/p2p/${PEER}`)
/** A private address, which may be dialled only at the user's request. */
const PRIVATE_ADDRESS = `/ip4/10.255.254.253/tcp/4001/p2p/${PEER}`

/** Resolves `NAME` as libp2p does before a dial, and returns the addresses that the gater allows. */
async function dialled(policy: DialPolicy): Promise<string[]> {
  const names = dns({
    resolvers: {
      '.': async domain => ({
        Status: 0,
        TC: false,
        RD: false,
        RA: false,
        AD: false,
        CD: false,
        Question: [],
        Answer: [{ name: domain, type: RecordType.TXT, TTL: 60, data: `dnsaddr=${PRIVATE_ADDRESS}` }]
      })
    }
  })
  const found = await policy.resolver().resolve(NAME, { dns: names } as MultiaddrResolveOptions)
  const gater = policy.gater()
  return found.filter(address => gater.denyDialMultiaddr?.(address) === false).map(String)
}

describe('DialPolicy', () => {
  for (const dial of [true, false]) {
    it(`dials the addresses of a /dnsaddr that the user specified${dial ? '' : ', also with --no-dial'}`, async () => {
      const policy = new DialPolicy({ dial })
      policy.allowUserSpecified(NAME)
      assert.deepEqual(await dialled(policy), [PRIVATE_ADDRESS])
    })
  }

  it('refuses private addresses from a /dnsaddr that the user did not specify', async () => {
    assert.deepEqual(await dialled(new DialPolicy({ dial: true })), [])
  })

  it('dials a peer through a relay only while a caller holds the permit that allowRelay() returned for that peer', async () => {
    const peer = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
    const relay = '12D3KooWKicMADXNUyrP3quWwEXTNqNyxUkri9NAKUmLfGTxuMee'
    const address = multiaddr(`/ip4/127.0.0.1/tcp/4801/p2p/${relay}/p2p-circuit/p2p/${peer}`)
    const policy = new DialPolicy({ dial: true })
    using _other = policy.allowRelay(relay)
    {
      using _permit = policy.allowRelay(peer)
      assert.equal(await policy.gater().denyDialMultiaddr?.(address), false)
    }
    assert.equal(await policy.gater().denyDialMultiaddr?.(address), true)
  })
})
