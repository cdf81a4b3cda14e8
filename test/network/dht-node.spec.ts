import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mock } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { DhtListener } from '../../src/adapters/libp2p/rendezvous/dht-listener.ts'
import { DhtNode } from '../../src/adapters/libp2p/rendezvous/dht-node.ts'
import { loadHyperDht } from '../../src/adapters/libp2p/rendezvous/hyperdht.ts'
import { eventually } from '../../src/testnet/index.ts'
import { ifDht, useDht } from './internet-nodes.ts'

const signal = new AbortController().signal
const topic = new Uint8Array(32).fill(1)

describe(`a DHT client that has only just started${ifDht}`, () => {
  const dht = useDht()
  const start = () => new DhtNode({ nodes: [dht.address], onDebug: () => {} })

  it('joins through the last bootstrap node when the other bootstrap nodes do not respond', async () => {
    await using sockets = new AsyncDisposableStack()
    const silent = Array.from({ length: 3 }, () => sockets.use(createSocket('udp4').bind(0, '127.0.0.1')))
    await Promise.all(silent.map(socket => once(socket, 'listening')))
    // Same address format as the public bootstrap nodes, which the library tries one after another.
    const nodes = [...silent.map(socket => `127.0.0.1@localhost:${socket.address().port}`), dht.address]
    await using client = new DhtNode({ nodes, onDebug: () => {} })
    await assert.doesNotReject(client.checkReachable(signal))
  })

  it("sets the ping interval of hyperdht and stops its pings, using that library's private members", async () => {
    const HyperDht = loadHyperDht()
    const client = new HyperDht({
      bootstrap: [dht.address],
      host: '127.0.0.1',
      keyPair: HyperDht.keyPair(undefined),
      ephemeral: true,
      connectionKeepAlive: 0,
      randomPunchInterval: 0
    })
    await using _ = { [Symbol.asyncDispose]: () => client.destroy({ force: true }) }
    await client.fullyBootstrapped()
    const { mock: pings } = mock.method(client, 'ping')
    const listener = new DhtListener(client, 1, { onStream: () => {} })
    try {
      await listener.ready
      assert.equal(listener.hasLostRelays, false)
      await eventually(() => pings.callCount() > 100, { within: 30_000 })
    } finally {
      listener.stop()
    }
    pings.resetCalls()
    await wait(50)
    assert.equal(pings.callCount(), 0)
  })

  it('opens streams that carry data', async () => {
    await using server = start()
    await server.listen(
      { onStream: stream => stream.on('error', () => {}).on('data', data => stream.write(data)) },
      signal
    )
    await Array.fromAsync(server.announce(topic, signal))
    const echo = async () => {
      await using client = start()
      const [key] = await Array.fromAsync(client.lookup(topic, signal))
      const stream = await client.connect(key!, signal)
      stream.write(Buffer.from('hello'))
      const [data] = await once(stream as never, 'data')
      assert.equal(String(data), 'hello')
    }
    for (let round = 0; round < 10; round++) await Promise.all(Array.from({ length: 4 }, echo))
  })
})
