import assert from 'node:assert/strict'
import type { Connection, MultiaddrResolveOptions } from '@libp2p/interface'
import { dns, RecordType } from '@multiformats/dns'
import { multiaddr } from '@multiformats/multiaddr'
import * as fc from 'fast-check'
import { isPublicOrAttached } from '../../../../../src/adapters/libp2p/host/addresses.ts'
import { DialPolicy } from '../../../../../src/adapters/libp2p/host/dial-policy.ts'
import type { AccessPolicy } from '../../../../../src/node/network/peers/access.ts'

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

describe('routed private addresses', () => {
  const blocks: Record<string, string> = {
    '/ip4/10.255.254.1': 'RFC 1918',
    '/ip4/172.31.254.1': 'RFC 1918',
    '/ip4/192.168.254.1': 'RFC 1918',
    '/ip4/100.127.254.1': 'RFC 6598',
    '/ip4/100.127.254.2': 'RFC 6598',
    '/ip6/fdff:1::1': 'RFC 4193',
    '/ip6/fdff:2::1': 'RFC 4193'
  }
  const hosts = Object.keys(blocks).filter(host => !isPublicOrAttached(multiaddr(host)))
  const isNamed = (peer: string) => peer === 'named'
  const access = { isNamed, mayVouchForAddresses: isNamed }
  const report = fc.record({
    from: fc.constantFrom('named', 'stranger'),
    owner: fc.constantFrom('named', 'stranger', 'other'),
    fromHost: fc.constantFrom(...hosts, '/ip4/9.9.9.9'),
    path: fc.constantFrom('', '', '', '/ws', '/punched', `/p2p/${PEER}/p2p-circuit`),
    host: fc.constantFrom(...hosts)
  })

  it('are dialable exactly if their owner connected from that IP, or a named peer reported them within the block', async () => {
    await fc.assert(
      fc.property(fc.array(report, { maxLength: 20 }), reports => {
        const policy = new DialPolicy({ dial: true, access: access as unknown as AccessPolicy })
        for (const { from, owner, fromHost, path, host } of reports) {
          const connection = {
            status: 'open',
            remotePeer: from,
            remoteAddr: multiaddr(`${fromHost}/tcp/9${path}`)
          }
          policy.onReported(owner, [multiaddr(`${host}/tcp/4801`)], [connection as unknown as Connection])
        }

        for (const host of hosts) {
          const direct = reports.filter(each => each.host === host && each.path === '')
          const isProven = direct.some(({ from, owner, fromHost }) => from === owner && fromHost === host)
          const isVouched = direct.some(
            ({ from, fromHost }) => from === 'named' && blocks[fromHost] === blocks[host]
          )
          const address = multiaddr(`${host}/tcp/4801/p2p/${PEER}`)

          assert.equal(policy.gater().denyDialMultiaddr?.(address), !isProven && !isVouched)
          assert.equal(policy.isProven(address), isProven)
          assert.equal(policy.mayForward(address, 'named'), isProven || isVouched)
          assert.equal(policy.isDialable(multiaddr(`${host}/tcp/22`)), false)
        }
      })
    )
  })
})

describe('DialPolicy', () => {
  for (const dial of [true, false]) {
    it(`dials the addresses of a /dnsaddr that the user specified${dial ? '' : ', also with --no-dial'}`, async () => {
      const policy = new DialPolicy({ dial, access: undefined })
      policy.allowUserSpecified(NAME)
      assert.deepEqual(await dialled(policy), [PRIVATE_ADDRESS])
    })
  }

  it('refuses private addresses from a /dnsaddr that the user did not specify', async () => {
    assert.deepEqual(await dialled(new DialPolicy({ dial: true, access: undefined })), [])
  })

  it('dials a peer through a relay only while a caller holds the permit that allowRelay() returned for that peer', async () => {
    const peer = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
    const relay = '12D3KooWKicMADXNUyrP3quWwEXTNqNyxUkri9NAKUmLfGTxuMee'
    const address = multiaddr(`/ip4/127.0.0.1/tcp/4801/p2p/${relay}/p2p-circuit/p2p/${peer}`)
    const policy = new DialPolicy({ dial: true, access: undefined })
    using _other = policy.allowRelay(relay)
    {
      using _permit = policy.allowRelay(peer)
      assert.equal(await policy.gater().denyDialMultiaddr?.(address), false)
    }
    assert.equal(await policy.gater().denyDialMultiaddr?.(address), true)
  })
})
