/**
 * The testnet benchmark's baseline: bare hosts with signed gossipsub, kad-dht, identify and ping, on the
 * memory transport with plaintext. A gossip message stands for each announcement and for the query, and a
 * stream for the download. Nothing is stored.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { type GossipSub, gossipsub } from '@chainsafe/libp2p-gossipsub'
import { identify } from '@libp2p/identify'
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { memory } from '@libp2p/memory'
import { ping } from '@libp2p/ping'
import { plaintext } from '@libp2p/plaintext'
import { yamux } from '@libp2p/yamux'
import { createLibp2p, type Libp2p } from 'libp2p'
import { seededRandom } from '../../src/base/random.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import { random } from '../../src/testnet/topology.ts'
import { CostMeter, DEGREE, FILE_BYTES, readScenario, SEED, WAIT } from './scenario.ts'

type Host = Libp2p<{ pubsub: GossipSub }>

const TOPIC = 'bench'
const PROTOCOL = '/bench/file/1.0.0'
/** About the size of an announcement with one entry. */
const MESSAGE_BYTES = 300

const { nodes, files } = readScenario()
const edges = random(DEGREE)(nodes, seededRandom(SEED))
const hosts: Host[] = []
let deliveries = 0
const meter = new CostMeter()
meter.endPhase('import')

for (let i = 0; i < nodes; i++) hosts.push(await startHost(i))
for (const [listener, dialler] of edges) await hostAt(dialler).dial(hostAt(listener).getMultiaddrs())
await eventually(
  () => hosts.every(host => host.services.pubsub.getSubscribers(TOPIC).length === host.getPeers().length),
  WAIT
)
meter.endPhase('start')

await broadcast(hosts.slice(0, files))
meter.endPhase('gossip')

await broadcast(hosts.slice(-1))
meter.endPhase('flood')

let received = 0
for await (const chunk of await hostAt(1).dialProtocol(hostAt(0).peerId, PROTOCOL))
  received += chunk.byteLength
assert.equal(received, FILE_BYTES)
meter.endPhase('download')
meter.report()

await Promise.all(hosts.map(host => host.stop()))

function hostAt(index: number): Host {
  return hosts[index] as Host
}

async function startHost(index: number): Promise<Host> {
  const dialled = edges.flatMap(([listener, dialler]) => (dialler === index ? hostAt(listener).peerId : []))
  const host = await createLibp2p({
    addresses: { listen: [`/memory/host${index}`] },
    transports: [memory()],
    connectionEncrypters: [plaintext()],
    streamMuxers: [yamux()],
    // The DHT would otherwise add links to the graph.
    connectionGater: { denyDialPeer: peer => !dialled.some(each => each.equals(peer)) },
    services: {
      identify: identify(),
      ping: ping(),
      dht: kadDHT({ clientMode: false, peerInfoMapper: passthroughMapper }),
      pubsub: gossipsub()
    }
  })

  host.services.pubsub.addEventListener('message', () => deliveries++)
  host.services.pubsub.subscribe(TOPIC)
  await host.handle(PROTOCOL, async stream => {
    stream.send(randomBytes(FILE_BYTES))
    await stream.close()
  })
  return host
}

/** Publishes one message from each sender, and waits until all other hosts have received it. */
async function broadcast(senders: readonly Host[]): Promise<void> {
  const expected = deliveries + senders.length * (nodes - 1)
  await Promise.all(senders.map(host => host.services.pubsub.publish(TOPIC, randomBytes(MESSAGE_BYTES))))
  await eventually(() => deliveries === expected, WAIT)
}
