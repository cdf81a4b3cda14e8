import assert from 'node:assert/strict'
import { once } from 'node:events'
import { DhtNode } from '../../src/adapters/libp2p/rendezvous/dht-node.ts'
import { ifDht, useDht } from './internet-nodes.ts'

const signal = new AbortController().signal
const topic = new Uint8Array(32).fill(1)

describe(`a DHT client that has only just started${ifDht}`, () => {
  const dht = useDht()
  const start = () => new DhtNode({ nodes: [dht.address], onDebug: () => {} })

  it('opens streams that carry data', async () => {
    await using server = start()
    await server.listen(stream => stream.on('error', () => {}).on('data', data => stream.write(data)), signal)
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
