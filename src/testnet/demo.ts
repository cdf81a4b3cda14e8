/**
 * `p2pnode demo`: real nodes share, search and download, and one is killed mid-transfer. Uses only operations available to a
 * user.
 */
import { createHash, randomBytes } from 'node:crypto'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { scratchFolder } from '../adapters/os/scratch-folder.ts'
import { untilAborted } from '../base/abort.ts'
import { eventually } from './eventually.ts'
import type { TestNode } from './test-node.ts'
import { Testnet } from './testnet.ts'
import { type Edge, random } from './topology.ts'

export interface DemoOptions {
  nodes: number
  json: boolean
  /** Called with each line of output. */
  out: (line: string) => void
  /** Aborts the demo and cleans up. */
  signal: AbortSignal
}

/** The size of the demo file. Large enough that a source can be killed during the transfer. */
const SONG_BYTES = 96 * 1024 * 1024
/** Each node dials two earlier nodes. The fixed seed gives the same topology in every run. */
export const DEMO_NETWORK = { topology: random(2), seed: 7 }
/** The timeout for gossip to reach every node, in ms: a base value, plus an allowance per node for a busy machine. */
const GOSSIP_TIMEOUT_MS = 60_000
const GOSSIP_TIMEOUT_PER_NODE_MS = 3_000
const NAMES = ['harbour', 'meadow', 'thunder', 'lantern', 'granite', 'saffron', 'willow', 'comet']

/**
 * Runs the demo. Resolves after cleanup, once the demo has finished or `signal` has aborted.
 *
 * @throws if a step fails or gives an unexpected result
 */
export async function runDemo({ nodes, json, out, signal }: DemoOptions): Promise<void> {
  const report = (step: string, text: string, details: Record<string, unknown> = {}): void =>
    out(json ? JSON.stringify({ type: 'step', step, ...details }) : text)

  report('start', `Starting ${nodes} nodes, each in its own process …`, { nodes })
  await using folder = await scratchFolder()
  await using net = await Testnet.start({
    nodes,
    isolation: 'process',
    folder: folder.path,
    signal,
    ...DEMO_NETWORK
  })
  const steps = runSteps(net, report)
  // An abort stops the nodes mid-operation, so the resulting rejection is expected.
  steps.catch(() => undefined)
  await Promise.race([steps, untilAborted(signal)])
  if (json && !signal.aborted) out(JSON.stringify({ type: 'done' }))
}

async function runSteps(net: Testnet, report: StepReporter): Promise<void> {
  const nodes = net.nodes.length
  for (const [a, b] of net.edges) report('link', `  node${b} dialled node${a}`, { from: b, to: a })

  const song = randomBytes(SONG_BYTES)
  for (const node of net.nodes) await shareNote(node)
  const last = net.node(nodes - 1)
  const holders = nodesDialledBy(net.edges, last.index).map(index => net.node(index))
  for (const node of holders) await shareSong(node, song)
  const entries = nodes + holders.length
  report(
    'share',
    `Every node shares a note; ${holders.map(nameOf).join(' and ')} also ${holders.length === 1 ? 'shares' : 'share'} a 96 MiB song.`,
    {
      entries
    }
  )
  // Expect two catalog entries per file: one for the file, and one for its shared folder.
  await net.caughtUp(2 * entries, GOSSIP_TIMEOUT_MS + GOSSIP_TIMEOUT_PER_NODE_MS * nodes)
  report('known', `Every node has learned of all ${entries} files through gossip.`, { entries })

  const { hits, done } = await last.search('harbour song')
  const hit = hits[0]
  if (hit === undefined) throw new Error('the song was not found')
  const providers = hit.providers.map(({ nickname }) => nickname).join(', ')
  report(
    'search',
    `${nameOf(last)} searches for "harbour song": ${hit.name}, from ${providers}, after ${hit.elapsedMs} ms.`,
    {
      hits: hits.length,
      elapsedMs: done.elapsedMs
    }
  )
  const flood = await last.search({ text: 'note', strategy: 'flood', ttl: 7 })
  const messages = flood.done.stages.reduce((sum, stage) => sum + stage.messages, 0)
  report('flood', `A flood search for "note" returns ${flood.hits.length} hits using ${messages} messages.`, {
    hits: flood.hits.length,
    messages
  })

  const path = await downloadAndKillSource(last, hit.cid, holders, report)
  if (sha256(await readFile(path)) !== sha256(song))
    throw new Error('the downloaded song differs from the original')
  report('verified', 'The download matches the original (SHA-256). Cleaning up.', { sha256: sha256(song) })
}

/**
 * Returns the nodes that should share the demo file: those that the downloader dialled. Test nodes dial only along the topology,
 * so the downloader could not fetch from any other node.
 */
export function nodesDialledBy(edges: readonly Edge[], downloader: number): number[] {
  return edges
    .flatMap(([listener, dialler]) => (dialler === downloader ? [listener] : []))
    .sort((a, b) => a - b)
}

type StepReporter = (step: string, text: string, details?: Record<string, unknown>) => void

/** Downloads from the nodes that share the file. If there are several, kills the first one mid-transfer. */
async function downloadAndKillSource(
  downloader: TestNode,
  cid: string,
  holders: TestNode[],
  report: StepReporter
): Promise<string> {
  const victim = holders.length > 1 ? holders[0] : undefined
  let isKilled = false
  const download = await downloader.get(
    { target: cid },
    {
      onProgress: ({ bytesDone }) => {
        if (victim === undefined || isKilled || bytesDone < SONG_BYTES / 4) return
        isKilled = true
        report(
          'kill',
          `  at ${Math.round((100 * bytesDone) / SONG_BYTES)}%, killing ${nameOf(victim)} (kill -9) …`,
          {
            node: victim.index,
            bytesDone
          }
        )
        void victim.kill()
      }
    }
  )
  const from = download.sources.map(
    ({ peerId, bytes }) => `${peerId.slice(-4)} ${Math.round(bytes / 1048576)} MiB`
  )
  report('get', `${nameOf(downloader)} has downloaded ${download.name} (sources: ${from.join(', ')}).`, {
    path: download.path
  })
  return download.path
}

async function shareNote(node: TestNode): Promise<void> {
  const name = NAMES[node.index % NAMES.length] as string
  const folder = join(node.folder, 'notes')
  await mkdir(folder, { recursive: true })
  await writeFile(
    join(folder, `${name} note ${node.index}.txt`),
    `This is the ${name} note of node ${node.index}.\n`
  )
  await shareAndAwaitHashing(node, folder)
}

async function shareSong(node: TestNode, song: Uint8Array): Promise<void> {
  const folder = join(node.folder, 'music')
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, 'harbour song.flac'), song)
  await shareAndAwaitHashing(node, folder)
}

async function shareAndAwaitHashing(node: TestNode, folder: string): Promise<void> {
  const { id } = await node.share(folder)
  const isReady = async (): Promise<boolean> =>
    (await node.shares()).some(share => share.id === id && share.state === 'ready' && share.pending === 0)
  await eventually(isReady, { within: 30_000, what: `${folder} to be hashed` })
}

function nameOf({ index }: TestNode): string {
  return `node${index}`
}

function sha256(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex')
}
