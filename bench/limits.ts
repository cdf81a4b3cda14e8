/**
 * Checks the performance limits that the tests omit, and prints each measurement with its limit:
 * `npm run bench -- limits [PART...]`. Run it on an idle machine. Exits with 1 if a limit is exceeded. `lan`
 * and `multicast` need root, and `idle` needs Linux.
 */
import { randomBytes } from 'node:crypto'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  complete,
  eventually,
  type ProcessNode,
  random,
  type TestNode,
  Testnet,
  whyNoNamespaces
} from '../src/testnet/index.ts'
import { crowdCost, joinedAt, LanNodes, untilNeighbours } from '../test/network/lan-nodes.ts'
import { describeMachine } from './machine.ts'

const WAIT_OPTIONS = { within: 600_000 }
const SETTLE_MS = 60_000
const IDLE_S = 60

const PARTS: Record<string, () => Promise<void>> = { pair, crowd, lan, multicast, idle }

export async function main(args: string[]): Promise<void> {
  const unknown = args.find(name => !Object.hasOwn(PARTS, name))
  if (unknown !== undefined) throw new Error(`unknown part ${unknown}: use ${Object.keys(PARTS).join(', ')}`)
  console.log(`${describeMachine()}\n\n| what | measured | limit | |\n| --- | --- | --- | --- |`)
  for (const [name, part] of Object.entries(PARTS)) if (args.length === 0 || args.includes(name)) await part()
}

async function pair(): Promise<void> {
  await using net = await Testnet.start({ nodes: 2, isolation: 'process', node: { uploadRate: '8MiB' } })
  const [ann, bob] = [net.node(0), net.node(1)]
  const folder = await shareFiles(ann, 1)
  await waitForEntries([bob], 2)
  await writeFile(join(folder, 'new.txt'), 'new')
  await time('a new file is known next door', 2, () => waitForEntries([bob], 3))
  await rm(join(folder, 'new.txt'))
  await time('a removed file is forgotten next door', 2, () => waitForEntries([bob], 2))

  const download = async (name: string, bytes: number): Promise<{ ended: Promise<unknown> }> => {
    const { cid } = await net.shareFile(0, name, randomBytes(bytes))
    await net.known(cid)
    const started = Promise.withResolvers<void>()
    const ended = bob.get(
      { target: cid },
      { onProgress: ({ bytesDone }) => bytesDone >= 2 ** 21 && started.resolve() }
    )
    await Promise.race([started.promise, ended])
    return { ended }
  }
  const interrupted = await download('cut.bin', 2 ** 23)
  await time('6 MiB at 8 MiB/s after a broken connection', 4, async () => {
    await ann.disconnect(bob.peerId)
    await ann.connect(bob.address)
    await interrupted.ended
  })
  const { ended } = await download('stopped.bin', 2 ** 26)
  await time('both ends of a download stop', 5, () =>
    Promise.all([ann.stop(), bob.stop(), ended.catch(() => undefined)])
  )
}

async function crowd(): Promise<void> {
  await using net = await Testnet.start({ nodes: 50, topology: random(3), seed: 11 })
  const folder = await shareFiles(net.node(17), 3)
  await waitForEntries(net.nodes, 4)
  await rm(join(folder, '0.txt'))
  await time('50 nodes forget a removed file', 5, () => waitForEntries(net.nodes, 3))

  await net.partition(net.nodes.slice(0, 25).map(({ index }) => index))
  for (const index of [0, 49]) await shareFiles(net.node(index), 5)
  await sleep(30_000)
  await net.heal()
  await time('50 nodes agree after a partition of 30 s', 5, () => waitForEntries(net.nodes, 15))

  for (const node of net.nodes) await shareFiles(node, 399, 'more')
  await waitForEntries(net.nodes, 20_015)
  const late = await net.add([3, 20, 41])
  await time('a late joiner learns 20,000 entries', 5, () => waitForEntries([late], 20_015))
}

async function lan(): Promise<void> {
  const why = await whyNoNamespaces()
  if (why !== undefined) return console.log(`| lan | skipped: ${why} | | |`)
  await using net = await LanNodes.create()
  const [first, second] = [await net.start(0), await net.start(1)]
  await untilNeighbours(first, second)
  const tookMs = (joinedAt(second, first) as number) - (await second.status()).startedAt
  report('first neighbour on a LAN', tookMs / 1_000, 1, 's')
}

/** The cost of discovery must not grow with the number of nodes on a LAN. */
async function multicast(): Promise<void> {
  const why = await whyNoNamespaces()
  if (why !== undefined) return console.log(`| multicast | skipped: ${why} | | |`)
  const measure = async (nodes: number): Promise<void> => {
    const { questions, answers, writes } = await crowdCost(nodes, 600)
    report(`discovery by each of ${nodes} nodes in ten minutes`, questions + answers, 40, 'packets')
    report('and its use of the peer store', writes, 100, 'writes')
  }
  await Promise.all([5, 20].map(measure))
}

async function idle(): Promise<void> {
  if (process.platform !== 'linux') return console.log('| idle | skipped: CPU time is read from /proc | | |')
  await using net = await Testnet.start({ nodes: 10, topology: complete, isolation: 'process' })
  for (const node of net.nodes) await shareFiles(node, 1_000)
  await waitForEntries(net.nodes, 10_010)
  await sleep(SETTLE_MS)
  const sentBefore = await sentBytes(net.nodes)
  const before = await cpuTicks(net.nodes as ProcessNode[])
  await sleep(IDLE_S * 1_000)
  const ticks = (await cpuTicks(net.nodes as ProcessNode[])) - before
  report('CPU of each of ten idle nodes', ticks / net.nodes.length / IDLE_S, 1, '%')
  const sent = (await sentBytes(net.nodes)) - sentBefore
  report('traffic of each', sent / net.nodes.length / IDLE_S, 1_200, 'bytes/s')
}

async function sentBytes(nodes: readonly TestNode[]): Promise<number> {
  let bytes = 0
  for (const node of nodes) bytes += (await node.stats()).traffic?.['sent wire'] ?? Number.NaN
  return bytes
}

/** Returns the total CPU time of the nodes, in ticks of 10 ms. */
async function cpuTicks(nodes: readonly ProcessNode[]): Promise<number> {
  let ticks = 0
  for (const { pid } of nodes) {
    const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).replace(/^.*\) /, '').split(' ')
    ticks += Number(fields[11]) + Number(fields[12])
  }
  return ticks
}

/**
 * Shares a new folder of `count` files. This adds `count + 1` catalog entries, because the folder has one
 * too.
 */
async function shareFiles(node: TestNode, count: number, name = 'shared'): Promise<string> {
  const folder = join(node.folder, name)
  await mkdir(folder)
  for (let i = 0; i < count; i++) await writeFile(join(folder, `${i}.txt`), `${name} ${node.index} ${i}`)
  await node.share(folder)
  return folder
}

async function waitForEntries(nodes: readonly TestNode[], count: number): Promise<void> {
  for (const node of nodes)
    await eventually(async () => (await node.status()).catalogue.entries === count, WAIT_OPTIONS)
}

async function time(what: string, limitS: number, work: () => Promise<unknown>): Promise<void> {
  const start = performance.now()
  await work()
  report(what, (performance.now() - start) / 1_000, limitS, 's')
}

function report(what: string, value: number, limit: number, unit: string): void {
  console.log(
    `| ${what} | ${value.toFixed(2)} ${unit} | ${limit} ${unit} | ${value > limit ? 'over' : 'ok'} |`
  )
  if (value > limit) process.exitCode = 1
}
