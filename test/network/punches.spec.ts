/**
 * Tests declined hole-punch offers. The hosts have no relay with a public address, so nothing is dialled.
 * Successful hole punching is tested in system/direct-paths.spec.ts and long/punching.spec.ts.
 */
import assert from 'node:assert/strict'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { createLibp2p } from 'libp2p'
import type { HolePunchComponents } from '../../src/adapters/libp2p/reach/direct/observed-port.ts'
import {
  TCP_HOLE_PUNCH_PROTOCOL,
  TcpHolePuncher
} from '../../src/adapters/libp2p/reach/direct/tcp-hole-puncher.ts'
import { eventually } from '../../src/testnet/index.ts'
import { openProtocols } from '../support/open-protocols.ts'

const PUBLIC = '/ip4/11.2.0.1/tcp/40000'
const BLOCKED = '/ip4/11.2.9.1/tcp/40000'
const REFUSED = [
  '/ip4/192.168.1.1/tcp/40000',
  '/ip4/127.0.0.1/tcp/40000',
  '/ip4/11.2.0.1/tcp/25',
  '/ip4/11.2.0.1/udp/40000',
  '/dns4/peer.invalid/tcp/40000',
  `${PUBLIC}/p2p-circuit`,
  '/nonsense',
  BLOCKED
]

it('applies the dial-back rules to TCP hole-punch offers', async () => {
  await using resources = new AsyncDisposableStack()
  const startHost = async () => {
    const host = await createLibp2p({
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp()],
      connectionEncrypters: [noise()],
      streamMuxers: [yamux()],
      services: { own: (parts: HolePunchComponents) => ({ parts }) }
    })
    resources.defer(async () => await host.stop())
    return host
  }
  const [ann, bob] = [await startHost(), await startHost()]
  const punches = new TcpHolePuncher({
    host: bob,
    components: bob.services.own.parts,
    policy: { isBlocked: address => String(address) === BLOCKED },
    clock: { now: () => 0 },
    dial: true,
    protocols: openProtocols(bob)
  })
  await punches.start()
  const connection = await ann.dial(bob.getMultiaddrs())
  const { signal } = new AbortController()
  const offer = async (address: string, hasRandomPorts = false): Promise<string> => {
    const message = { type: 'offer', end: { address, hasRandomPorts } } as const
    const response = await openProtocols(ann).request(connection, TCP_HOLE_PUNCH_PROTOCOL, message, signal)
    return response.type === 'declined' ? response.reason : response.type
  }
  assert.equal(await offer(PUBLIC), 'unwilling', 'on a direct connection')

  const inbound = await eventually(() => bob.getConnections()[0] ?? assert.fail())
  inbound.remoteAddr = inbound.remoteAddr.encapsulate('/p2p-circuit')
  for (const address of REFUSED) assert.equal(await offer(address), 'unwilling', address)
  assert.equal(punches.symmetricNatPeer(), undefined)
  assert.equal(await offer(PUBLIC, true), 'unable')
  assert.deepEqual(punches.symmetricNatPeer(), { router: 'peer', peer: String(ann.peerId) })
  // This offer is allowed, but its stream is then reset because there is no relay.
  await assert.rejects(offer(PUBLIC))
  assert.equal(await offer(PUBLIC), 'over-rate')
})
