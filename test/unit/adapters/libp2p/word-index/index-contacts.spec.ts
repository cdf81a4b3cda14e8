import assert from 'node:assert/strict'
import type { Connection, Libp2p } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { isOnOurLan } from '../../../../../src/adapters/libp2p/host/addresses.ts'
import { DialPolicy } from '../../../../../src/adapters/libp2p/host/dial-policy.ts'
import { IndexContacts } from '../../../../../src/adapters/libp2p/word-index/index-contacts.ts'
import { PEER, peerOf } from '../../../wire/samples.ts'

const REQUESTER = peerOf(new Uint8Array(32).fill(9))
const LOOPBACK = '/ip4/127.0.0.1/tcp/4801'
const PRIVATE = '/ip4/192.168.7.5/tcp/4801'
const PUBLIC = '/ip4/8.8.4.4/tcp/4801'

/** Creates contacts for a fake host with the given connections (remote address by peer) and own addresses. */
function contacts(connected: Record<string, string> = {}, own: string[] = []): IndexContacts {
  const host = {
    getConnections: (peer: { toString(): string }) => {
      const address = connected[peer.toString()]
      if (address === undefined) return []
      return [{ status: 'open', remotePeer: peer, remoteAddr: multiaddr(address) } as unknown as Connection]
    },
    getMultiaddrs: () => own.map(address => multiaddr(address))
  }
  return new IndexContacts(host as unknown as Libp2p, new DialPolicy({ dial: true, access: undefined }))
}

describe('IndexContacts', () => {
  const cases = [
    { from: undefined, told: [PUBLIC] },
    { from: '/ip4/9.9.9.9/tcp/1', told: [PUBLIC] },
    { from: '/ip4/192.168.7.9/tcp/1', told: [PRIVATE, PUBLIC] },
    { from: '/ip4/127.0.0.1/tcp/1', told: [LOOPBACK, PRIVATE, PUBLIC] }
  ]
  for (const { from, told } of cases) {
    it(`returns ${told.length} addresses, narrowest scope first, to a requester connected from ${from ?? 'nowhere'}`, () => {
      const known = contacts(from === undefined ? {} : { [REQUESTER]: from }, [LOOPBACK, PRIVATE, PUBLIC])
      known.add(PEER, [LOOPBACK, PUBLIC, PRIVATE])
      assert.deepEqual(known.addressesFor(PEER, REQUESTER), told)
      assert.deepEqual(known.ownAddressesFor(REQUESTER), told)
    })
  }

  it('stores only the four most recently added addresses of a peer', () => {
    const known = contacts()
    const ports = Array.from({ length: 6 }, (_, i) => `/ip4/8.8.4.4/tcp/${i + 1}`)
    for (const address of ports) known.add(PEER, [address])
    assert.deepEqual(known.addressesFor(PEER, REQUESTER), ports.slice(3).reverse())
    assert.equal(known.dialableAddresses(PEER).length, 4)
  })

  it('ignores malformed addresses and addresses that name a different peer', () => {
    const known = contacts()
    known.add(PEER, ['/nothing', `${PUBLIC}/p2p/${REQUESTER}`, `${PUBLIC}/p2p/${PEER}`, '/ip4/8.8.4.4'])
    assert.deepEqual(known.dialableAddresses(PEER).map(String).slice(0, 1), [`${PUBLIC}/p2p/${PEER}`])
    assert.ok(known.dialableAddresses(PEER).every(address => !address.toString().includes(REQUESTER)))
  })

  it('does not dial a private address outside its own networks', () => {
    const known = contacts()
    const foreign = ['10.253.77.1', '172.31.254.77', '192.168.251.77'].find(ip => !isOnOurLan(ip))
    known.add(PEER, [`/ip4/${foreign}/tcp/4801`])
    assert.equal(known.isDialable(PEER), false)
    assert.deepEqual(known.dialableAddresses(PEER), [])
  })

  it('accepts loopback and LAN addresses only from a peer that is itself connected over loopback or the LAN', () => {
    const viaInternet = contacts({ [REQUESTER]: '/ip4/9.9.9.9/tcp/1' })
    viaInternet.addReportedAddresses({ peer: PEER, addresses: [LOOPBACK, PRIVATE, PUBLIC] }, REQUESTER)
    assert.deepEqual(viaInternet.dialableAddresses(PEER).map(String), [`${PUBLIC}/p2p/${PEER}`])
    const viaLoopback = contacts({ [REQUESTER]: '/ip4/127.0.0.1/tcp/1' })
    viaLoopback.addReportedAddresses({ peer: PEER, addresses: [LOOPBACK] }, REQUESTER)
    assert.equal(viaLoopback.dialableAddresses(PEER).length, 1)
  })

  it("derives a peer's subnet from the address of its connection, or from a reported public address if it is not connected", () => {
    const known = contacts({ [REQUESTER]: '/ip4/8.8.8.8/tcp/1' })
    known.add(REQUESTER, ['/ip4/1.1.1.1/tcp/1'])
    known.add(PEER, [PRIVATE, '/ip4/8.8.8.9/tcp/1'])
    assert.equal(known.subnetOf(REQUESTER), '8.8.8')
    assert.equal(known.subnetOf(PEER), '8.8.8')
  })

  it('assigns no subnet group to LAN peers and unknown peers', () => {
    const known = contacts()
    known.add(PEER, [PRIVATE, LOOPBACK])
    assert.deepEqual([known.subnetOf(PEER), known.subnetOf(REQUESTER)], [undefined, undefined])
  })
})
