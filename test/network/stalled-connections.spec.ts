import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { ping } from '@libp2p/ping'
import { plaintext } from '@libp2p/plaintext'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { ConnectionMonitor } from '../../src/adapters/libp2p/host/connection-monitor.ts'
import { withPacing } from '../../src/adapters/libp2p/pacing/paced-connection.ts'
import { eventually } from '../../src/testnet/index.ts'

const PROTOCOL = '/test/sink'

describe('After an outage', function () {
  this.timeout(90_000)

  it('an idle connection is closed with the stalled one, so that no new stream waits on it', async () => {
    await using resources = new AsyncDisposableStack()
    const start = async () => {
      const host = await createLibp2p({
        addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
        transports: [tcp()],
        connectionEncrypters: [plaintext()],
        streamMuxers: [withPacing(yamux({ enableKeepAlive: false }))],
        connectionMonitor: { enabled: false },
        services: { ping: ping() }
      })
      return resources.adopt(host, async () => await host.stop())
    }
    const [ana, ben] = await Promise.all([start(), start()])
    await ana.handle(PROTOCOL, () => {})

    const sockets: Socket[] = []
    const cable = createServer(near => {
      const far = connect(Number(`${ana.getMultiaddrs()[0]}`.split('/')[4]), '127.0.0.1')
      near.pipe(far).pipe(near)
      for (const socket of [near, far]) sockets.push(socket.on('error', () => socket.destroy()))
    })
    await once(resources.use(cable).listen(0, '127.0.0.1'), 'listening')
    resources.defer(() => sockets.forEach(socket => void socket.destroy()))

    const address = multiaddr(`/ip4/127.0.0.1/tcp/${(cable.address() as AddressInfo).port}/p2p/${ana.peerId}`)
    const idle = await ben.dial(address)
    const busy = await ben.dial(address, { force: true })
    const stream = await busy.newStream(PROTOCOL)
    const causes: string[] = []
    const monitor = new ConnectionMonitor({ host: ben, onDebug: error => causes.push(`${error}`) })
    monitor.start()
    resources.defer(() => monitor.stop())

    for (const socket of sockets) socket.unpipe()
    stream.send(new Uint8Array(64 * 1024))

    await eventually(() => idle.status !== 'open' && busy.status !== 'open', { within: 60_000 })
    assert.doesNotMatch(causes.join(), /does not answer pings/)
    assert.equal(ben.getConnections().filter(({ status }) => status === 'open').length, 1)
  })
})
