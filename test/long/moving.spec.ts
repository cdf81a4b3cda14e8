import assert from 'node:assert/strict'
import { connect, createServer, type Socket } from 'node:net'
import { generateKeyPair } from '@libp2p/crypto/keys'
import type { AddressManager } from '@libp2p/interface-internal'
import { ping } from '@libp2p/ping'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import type { Host } from '../../src/adapters/libp2p/host/host.ts'
import { lanTcp } from '../../src/adapters/libp2p/host/lan-tcp.ts'
import { Machine } from '../../src/adapters/libp2p/host/machine.ts'
import { OwnAddressMonitor } from '../../src/adapters/libp2p/host/own-address-monitor.ts'
import { StaleConnectionPruner } from '../../src/adapters/libp2p/host/stale-connection-pruner.ts'
import { directTls } from '../../src/adapters/tls/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan, untilNeighbours } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe('a node whose machine moves from Wi-Fi to a cable', () => {
  const test = perTest()

  async function startHost(): Promise<Host> {
    const host = await createLibp2p({
      privateKey: await generateKeyPair('Ed25519'),
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0', '/ip6/::1/tcp/0'] },
      transports: [lanTcp()],
      connectionEncrypters: [directTls()],
      streamMuxers: [yamux()],
      // The connection monitor would also detect the dead connection, but later.
      connectionMonitor: { enabled: false },
      services: {
        ping: ping(),
        p2pnodeMachine: () => new Machine(),
        addressManager: (components: { addressManager: AddressManager }) => components.addressManager
      }
    })
    test.use({ [Symbol.asyncDispose]: async () => await host.stop() })
    return host as unknown as Host
  }

  const isOpen = ({ status }: { status: string }): boolean => status === 'open'

  it('immediately drops only the connections from the old address, and reports the new address', async () => {
    const [ann, bob] = [await startHost(), await startHost()]
    const [ipv4, ipv6] = bob.getMultiaddrs()
    const old = await ann.dial(ipv4 as never)
    const other = await ann.dial(ipv6 as never, { force: true })
    let own = new Set(['127.0.0.1', '::1'])
    const moved = Promise.withResolvers<void>()
    const options = { host: ann, onAddressAdded: moved.resolve, onError: moved.reject, current: () => own }
    const addresses = new OwnAddressMonitor(options)
    test.use({ [Symbol.asyncDispose]: async () => addresses.stop() })
    await addresses.start()
    own = new Set(['192.0.2.7', '::1'])
    await moved.promise
    assert.deepEqual([isOpen(old), isOpen(other)], [false, true])
  })

  it('causes a peer to close the dead connection to its old address by dialling that peer from the new address', async () => {
    const [ann, bob] = [await startHost(), await startHost()]
    const movedPeers = new StaleConnectionPruner({ host: ann })
    movedPeers.start()
    test.use({ [Symbol.asyncDispose]: async () => movedPeers.stop() })
    const [ipv4, ipv6] = ann.getMultiaddrs()
    const proxy = await startProxy(Number(ipv4?.getComponents()[1]?.value))
    test.use(proxy)
    await bob.dial(multiaddr(`/ip4/127.0.0.1/tcp/${proxy.port}`))
    await eventually(() => ann.getConnections().length === 1, { what: 'the call' })
    const [old] = ann.getConnections()
    proxy.goDead()
    await bob.dial(ipv6 as never, { force: true })
    await eventually(() => old !== undefined && !isOpen(old), { what: 'the end of the old one' })
    assert.equal(ann.getConnections(bob.peerId).filter(isOpen).length, 1)
  })
})

describe(`a node that gets a public address while it runs${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()

  skipWithoutLan()

  it('announces the new address and reports itself as public', async () => {
    const net = test.use(await LanNodes.create())
    const [first, second] = [await net.start(0), await net.start(1)]
    await untilNeighbours(first, second)
    await net.lan.ip(0, 'address', 'add', '11.77.0.1/24', 'dev', 'eth0')
    const isAnnounced = async (): Promise<void> => {
      const { addresses, reachability } = await first.status()
      assert.ok(addresses.some(address => address.startsWith('/ip4/11.77.0.1/tcp/4801/')))
      assert.equal(reachability, 'public')
    }
    await eventually(isAnnounced, { within: 30_000, what: 'the public address' })
  })
})

/** Starts a TCP proxy to a local port. After `goDead` it stops forwarding, without closing either socket. */
async function startProxy(to: number): Promise<AsyncDisposable & { port: number; goDead(): void }> {
  const sockets: Socket[] = []
  const server = createServer(inbound => {
    const outbound = connect(to, '127.0.0.1')
    sockets.push(inbound, outbound)
    for (const socket of [inbound, outbound]) socket.on('error', () => undefined)
    inbound.pipe(outbound).pipe(inbound)
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  return {
    port: (server.address() as { port: number }).port,
    goDead() {
      for (const socket of sockets) socket.unpipe().pause()
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      server.close()
    }
  }
}
