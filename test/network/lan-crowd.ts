/**
 * Nodes that look for one another on one machine, and what that costs: `lan-crowd.ts NODES SECONDS`, to be run in a network
 * namespace of its own. Prints a line of JSON.
 */

import { createSocket } from 'node:dgram'
import { mkdtemp, rm } from 'node:fs/promises'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { generateKeyPair } from '@libp2p/crypto/keys'
import makeMdns from 'multicast-dns'
import pino from 'pino'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { startFeatures } from '../../src/daemon/core/feature.ts'
import { createNetwork, type Network } from '../../src/daemon/core/network.ts'
import { EventLog } from '../../src/node/api/event-log.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'

/** For each node, from when all had their neighbours, and knew all others. */
export interface CrowdCost {
  /** Packets with questions, or with more of whom the asker knows. */
  questions: number
  answers: number
  /** Answers with a life of 0, when all have stopped. */
  goodbyes: number
  /** To the store of peers. */
  writes: number
}

/** All of them share one thread. */
const CONNECT_MS = 300_000
const NEIGHBOURS = 6
/** They go on connecting for a while; counting begins after this part of the time that is counted. */
const SETTLE_PART = 0.2

const [nodes, seconds] = process.argv.slice(2).map(Number) as [number, number]
const packets = { questions: 0, answers: 0, goodbyes: 0 }
let writes = 0

/** Hears every packet once, by IPv4. */
async function listen(): Promise<void> {
  const own = Object.values(networkInterfaces())
    .flat()
    .find(each => each?.family === 'IPv4' && !each.internal)
  const ears = makeMdns({
    socket: createSocket({ type: 'udp4', reuseAddr: true }),
    interface: own?.address ?? '127.0.0.1',
    bind: '0.0.0.0'
  })
  ears.on('query', () => packets.questions++)
  ears.on('response', ({ answers }) => {
    packets[answers.some(answer => 'ttl' in answer && answer.ttl === 0) ? 'goodbyes' : 'answers']++
  })
  await new Promise<void>(resolve => ears.once('ready', resolve))
}

async function startNode(i: number, folder: string, closing: AsyncDisposableStack): Promise<Network> {
  const data = join(folder, `${i}`)
  const { datastore, close } = await openDataFolder(data)
  closing.defer(close)
  const put = datastore.put.bind(datastore)
  datastore.put = (key, ...rest) => {
    if (key.toString().startsWith('/peers/')) writes++
    return put(key, ...rest)
  }
  const clock = systemClock
  const context = {
    options: { data, downloads: data, listen: ['/ip4/0.0.0.0/tcp/0'] },
    privateKey: await generateKeyPair('Ed25519'),
    nickname: `node ${i}`,
    events: new EventLog(clock),
    clock,
    random: { next: Math.random, bytes: (length: number) => new Uint8Array(length) },
    log: pino({ level: 'silent' })
  }
  const network = await createNetwork(context, datastore)
  const running = new AbortController()
  await startFeatures([network], closing, running.signal)
  closing.defer(() => running.abort())
  return network
}

await listen()
const folder = await mkdtemp(join(tmpdir(), 'p2pnode-crowd-'))
{
  await using closing = new AsyncDisposableStack()
  const crowd: Network[] = []
  for (let i = 0; i < nodes; i++) crowd.push(await startNode(i, folder, closing))
  const enough = Math.min(NEIGHBOURS, nodes - 1)
  await eventually(() => crowd.every(({ links }) => links.neighbours().length >= enough), {
    within: CONNECT_MS,
    what: 'neighbours'
  })
  // Whom a node meets it writes down once.
  const hasMetAll = async ({ host }: Network): Promise<boolean> =>
    (await host.peerStore.all()).length >= nodes - 1
  const haveAllMet = async (): Promise<boolean> => (await Promise.all(crowd.map(hasMetAll))).every(Boolean)
  await eventually(haveAllMet, { within: CONNECT_MS, what: 'all that are there' })
  await sleep(SETTLE_PART * seconds * 1_000)
  writes = 0
  Object.assign(packets, { questions: 0, answers: 0 })
  await sleep(seconds * 1_000)
  const each = (count: number): number => Math.round((count / nodes) * 10) / 10
  const { questions, answers } = packets
  const atEnd = { questions: each(questions), answers: each(answers), writes: each(writes) }
  await closing.disposeAsync()
  await eventually(() => packets.goodbyes >= nodes, { what: 'a goodbye of every node' })
  console.log(JSON.stringify({ ...atEnd, goodbyes: each(packets.goodbyes) } satisfies CrowdCost))
}
await rm(folder, { recursive: true, force: true })
process.exit()
