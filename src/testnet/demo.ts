/**
 * `p2pnode demo`: real nodes show the four protocols: discovery, gossip, the flood and a download. Uses only
 * operations available to a user.
 */
import { hash, randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { scratchFolder } from '../adapters/os/scratch-folder.ts'
import { untilAborted } from '../base/abort.ts'
import { floodLines, gossipLines, linkLines, nameOf } from './demo-text.ts'
import { eventually } from './eventually.ts'
import { writeNewFile } from './shared-files.ts'
import type { TestNode } from './test-node.ts'
import { Testnet } from './testnet.ts'
import { type Edge, random, type Topology } from './topology.ts'

export interface DemoOptions {
  nodes: number
  json: boolean
  /** Called with each line of output. */
  out: (line: string) => void
  /** Aborts the demo and cleans up. */
  signal: AbortSignal
}

const MIB = 1024 * 1024
/** The size of the demo file. Large enough that a source can be killed during the transfer. */
const SONG_BYTES = 96 * MIB
/** The links of five nodes. The last node has two neighbours, and is three hops from the third. */
const FIVE_NODES: Edge[] = [
  [0, 1],
  [0, 2],
  [1, 3],
  [1, 4],
  [3, 4]
]
/** In a network of another size, each node dials two earlier nodes. */
const topology: Topology = (nodes, rng) => (nodes === 5 ? FIVE_NODES : random(2)(nodes, rng))
/** The fixed seed gives the same topology in every run. */
export const DEMO_NETWORK = { topology, seed: 7 }
const SHORT_TTL = 2
const FULL_TTL = 7
/**
 * The timeout for gossip to reach every node, in ms: a base value, plus an allowance per node for a busy
 * machine.
 */
const GOSSIP_TIMEOUT_MS = 60_000
const GOSSIP_TIMEOUT_PER_NODE_MS = 3_000
const WORDS = ['harbour', 'meadow', 'thunder', 'lantern', 'granite', 'saffron', 'willow', 'comet']

/**
 * Runs the demo. Resolves after cleanup, once the demo has finished or `signal` has aborted.
 *
 * @throws if a step fails or gives an unexpected result
 */
export async function runDemo({ nodes, json, out, signal }: DemoOptions): Promise<void> {
  const report: Reporter = {
    step: (step, details = {}) => json && out(JSON.stringify({ type: 'step', step, ...details })),
    say: (...lines) => json || out(lines.join('\n'))
  }

  report.step('start', { nodes })
  report.say(`Starting ${nodes} nodes on this computer, each in its own process …`)
  await using folder = await scratchFolder()
  await using net = await Testnet.start({
    nodes,
    isolation: 'process',
    folder: folder.path,
    signal,
    node: index => ({ name: nameOf(index) }),
    ...DEMO_NETWORK
  })
  const steps = runSteps(net, report, signal)
  // An abort stops the nodes mid-operation, so the resulting rejection is expected.
  steps.catch(() => undefined)
  await Promise.race([steps, untilAborted(signal)])
  if (json && !signal.aborted) out(JSON.stringify({ type: 'done' }))
}

async function runSteps(net: Testnet, report: Reporter, signal: AbortSignal): Promise<void> {
  const last = net.node(net.nodes.length - 1)
  const holders = nodesDialledBy(net.edges, last.index).map(index => net.node(index))
  const song = randomBytes(SONG_BYTES)

  for (const [a, b] of net.edges) report.step('link', { from: b, to: a })
  report.say(
    '1. Discovery: a node dials an address that it knows, and gains a neighbour',
    ...linkLines(net.edges)
  )

  await showGossip(net, report, signal)
  const cid = await shareAndFindSong(net, holders, song, report)
  await showFlood(net, last, report)

  report.say('', '4. Download: blocks come from every source, and each is checked against its hash')
  const path = await downloadAndKillSource(last, cid, holders, report)
  if (!song.equals(await readFile(path))) throw new Error('the downloaded song differs from the original')
  report.step('verified', { sha256: hash('sha256', song) })
}

/**
 * Lets one node share its note, and reports when each other node learned of it. Then the other nodes share
 * theirs.
 */
async function showGossip(net: Testnet, report: Reporter, signal: AbortSignal): Promise<void> {
  const author = net.node(Math.min(2, net.nodes.length - 2))
  const others = net.nodes.filter(node => node !== author)
  const limit = AbortSignal.any([signal, AbortSignal.timeout(gossipTimeoutMs(net))])

  await shareNote(author)
  const times = await Promise.all(others.map(node => learnedAt(node, author, limit)))
  const spreadMs = Math.max(...times) - Math.min(...times)
  report.say(
    '',
    '2. Gossip: each node forwards a new announcement once, so all nodes get it',
    ...gossipLines(
      author.index,
      others.map(({ index }) => index),
      net.edges,
      spreadMs
    )
  )

  await Promise.all(others.map(shareNote))
}

/** Returns the time at which a file of `author` entered the catalog of `node`. */
async function learnedAt(node: TestNode, author: TestNode, signal: AbortSignal): Promise<number> {
  for await (const { at, event } of node.events({ signal, sinceId: 0 }))
    if (event.type === 'catalogue:changed' && event.provider === author.peerId && event.entries > 0) return at
  throw new Error(`the announcement did not reach ${nameOf(node.index)}`)
}

function gossipTimeoutMs({ nodes }: Testnet): number {
  return GOSSIP_TIMEOUT_MS + GOSSIP_TIMEOUT_PER_NODE_MS * nodes.length
}

/** Returns the cid under which the last node finds the song. */
async function shareAndFindSong(
  net: Testnet,
  holders: TestNode[],
  song: Uint8Array,
  report: Reporter
): Promise<string> {
  const entries = net.nodes.length + holders.length
  await Promise.all(holders.map(node => shareInFolder(node, 'music/harbour song.flac', song)))
  report.step('share', { entries })

  // Expect two catalog entries per file: one for the file, and one for its shared folder.
  await net.caughtUp(2 * entries, gossipTimeoutMs(net))
  report.step('known', { entries })

  const { hits, done } = await net.node(net.nodes.length - 1).search('harbour song')
  if (hits[0] === undefined) throw new Error('the song was not found')
  report.step('search', { hits: hits.length, elapsedMs: done.elapsedMs })
  return hits[0].cid
}

async function showFlood(net: Testnet, origin: TestNode, report: Reporter): Promise<void> {
  const flood = (ttl: number) =>
    origin.search({ text: 'note ext:txt', strategy: 'flood', ttl, trace: true, limit: 100 })
  const [short, full] = [await flood(SHORT_TTL), await flood(FULL_TTL)]
  const isRemote = ({ providers }: (typeof full.hits)[number]) =>
    providers.some(({ peerId }) => peerId !== origin.peerId)

  const visits = short.done.stages.flatMap(stage => stage.visits ?? [])
  report.say(
    '',
    '3. Flood: all nodes share a note; a query spreads while its TTL (in hops) lasts',
    ...floodLines({
      origin: origin.index,
      ttl: SHORT_TTL,
      visits,
      peers: net.nodes.map(({ peerId }) => peerId)
    }),
    `   With TTL ${FULL_TTL}, the same query gets hits from ${full.hits.filter(isRemote).length} of the ${net.nodes.length - 1} other nodes.`
  )
  report.step('flood', {
    hits: full.hits.length,
    messages: full.done.stages.reduce((sum, stage) => sum + stage.messages, 0)
  })
}

/**
 * Returns the nodes that should share the demo file: those that the downloader dialled. Test nodes dial only
 * along the topology, so the downloader could not fetch from any other node.
 */
export function nodesDialledBy(edges: readonly Edge[], downloader: number): number[] {
  return edges
    .flatMap(([listener, dialler]) => (dialler === downloader ? [listener] : []))
    .sort((a, b) => a - b)
}

interface Reporter {
  /** Reports a step in JSON. */
  step(step: string, details?: Record<string, unknown>): void
  /** Prints lines of text. */
  say(...lines: string[]): void
}

/** Downloads from the nodes that share the file. If there are several, kills the first one mid-transfer. */
async function downloadAndKillSource(
  downloader: TestNode,
  cid: string,
  holders: TestNode[],
  report: Reporter
): Promise<string> {
  const names = holders.map(({ index }) => nameOf(index)).join(' and ')
  report.say(`   ${nameOf(downloader.index)} downloads a song of ${SONG_BYTES / MIB} MiB from ${names}.`)

  const victim = holders.length > 1 ? holders[0] : undefined
  let isKilled = false
  const download = await downloader.get(
    { target: cid },
    {
      onProgress: ({ bytesDone }) => {
        if (victim === undefined || isKilled || bytesDone < SONG_BYTES / 4) return
        isKilled = true
        report.step('kill', { node: victim.index, bytesDone })
        report.say(
          `   At ${Math.round((100 * bytesDone) / SONG_BYTES)}%, ${nameOf(victim.index)} is killed (kill -9). The download continues.`
        )
        void victim.kill()
      }
    }
  )
  const bytesFrom = ({ peerId }: TestNode): number =>
    download.sources.find(each => each.peerId === peerId)?.bytes ?? 0
  const shares = holders.map(node => `${Math.round(bytesFrom(node) / MIB)} MiB from ${nameOf(node.index)}`)
  report.step('get', { path: download.path })
  report.say(`   The song is complete and verified: ${shares.join(', ')}.`)
  return download.path
}

async function shareNote(node: TestNode): Promise<void> {
  const name = WORDS[node.index % WORDS.length] as string
  const text = `This is the ${name} note of node ${node.index}.\n`
  await shareInFolder(node, `notes/${name} note ${node.index}.txt`, text)
}

/** Writes a file, shares the folder that contains it, and waits until that is hashed. */
async function shareInFolder(node: TestNode, path: string, content: string | Uint8Array): Promise<void> {
  const folder = join(node.folder, dirname(path))
  await writeNewFile(join(node.folder, path), content)
  const { id } = await node.share(folder)
  const isReady = async (): Promise<boolean> =>
    (await node.shares()).some(share => share.id === id && share.state === 'ready' && share.pending === 0)
  await eventually(isReady, { within: 30_000, what: `${folder} to be hashed` })
}
