/**
 * Uses and restarts twenty nodes for a given time, and checks them for heap and handle leaks:
 * `npm run soak -- [--minutes 20]`. A warm-up of ten minutes comes first. Needs Linux, root, `ip` and `nft`.
 */
import { randomBytes } from 'node:crypto'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { seededRandom } from '../src/base/random.ts'
import { eventually, type ProcessNode, type RouterKind, whyNoRouters } from '../src/testnet/index.ts'
import { HomeNodes } from '../test/network/home-nodes.ts'
import { describeMachine } from './machine.ts'

const SERVERS = 2
/** The router of each home network. Nodes connect directly, except behind routers that use random ports. */
const HOMES: RouterKind[] = Array.from({ length: 18 }, (_, i) => (i % 3 === 2 ? 'random-ports' : 'plain'))
const NODES = SERVERS + HOMES.length
/**
 * The number of nodes that are killed in rotation, one per minute. The other nodes keep running and are
 * measured.
 */
const KILLED = 8
const FILES = 20
const FILE_BYTES = 100_000
/** Long enough for compiled code, caches and tables to reach their steady size. */
const WARM_UP_MINUTES = 10
/** The first and the last period of this length are compared. */
const PERIOD_MINUTES = 5
/** Allows for transfers in flight, and for V8's internal lists, which grow by 0.7 MiB per hour. */
const MAX_GROWTH_BYTES = 2 * 1024 * 1024
const MIB = 2 ** 20

interface Reading {
  heap: number
  rss: number
  handles: number
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({ args, options: { minutes: { type: 'string', default: '20' } } })
  const minutes = Number(values.minutes)
  if (!(minutes >= 2 * PERIOD_MINUTES)) throw new Error(`--minutes must be at least ${2 * PERIOD_MINUTES}`)
  const why = await whyNoRouters()
  if (why !== undefined) throw new Error(why)
  process.env.NODE_OPTIONS = `--import=${import.meta.resolve('../test/support/heap-reporter.js')}`
  console.log(`${describeMachine()}\n`)
  await using soak = await Soak.start()
  process.exitCode = (await soak.run(WARM_UP_MINUTES + minutes)) ? 0 : 1
}

class Soak implements AsyncDisposable {
  readonly #net: HomeNodes
  readonly #nodes: ProcessNode[]
  readonly #random = seededRandom(1)
  readonly #counts = { changes: 0, restarts: 0, searches: 0, found: 0, direct: 0, relayed: 0, failed: 0 }
  readonly #readings: Reading[][] = []
  /** The time from each restart until the node finds another node's file, in seconds. */
  readonly #recoverySeconds: number[] = []

  private constructor(net: HomeNodes, nodes: ProcessNode[]) {
    this.#net = net
    this.#nodes = nodes
  }

  static async start(): Promise<Soak> {
    const net = await HomeNodes.create({ homes: HOMES, servers: SERVERS })
    const soak = new Soak(net, [])
    try {
      for (let index = 0; index < NODES; index++) {
        const node = await soak.#launch(index)
        const folder = join(node.folder, 'shared')
        await mkdir(folder)
        for (let file = 0; file < FILES; file++) await soak.#write(node, index, file)
        await node.share(folder)
      }
      return soak
    } catch (error) {
      await net[Symbol.asyncDispose]()
      throw error
    }
  }

  /** @returns whether the heap and handle growth of the measured nodes is within the limits */
  async run(minutes: number): Promise<boolean> {
    console.log(
      '| minute | heap, MiB: median, most | memory, MiB: median, most | handles: median, most | changes | restarts | searches, with hits | files fetched directly, over a relay, not |'
    )
    console.log('| - | - | - | - | - | - | - | - |')
    const begin = Date.now()
    const rounds: Promise<void>[] = []
    for (let minute = 1; minute <= minutes; minute++) {
      const restarting = this.#restart(NODES - 1 - (minute % KILLED))
      while (Date.now() < begin + minute * 60_000) {
        const round = this.#runWorkload()
        rounds.push(round)
        // A download that waits for its timeout must not pause the workload, because idle nodes hold fewer
        // handles.
        await Promise.all([Promise.race([round, sleep(8_000)]), sleep(4_000)])
      }
      await restarting
      await this.#measure(minute)
    }
    await Promise.all(rounds)
    return this.#isGrowthWithinLimits()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#net[Symbol.asyncDispose]()
  }

  async #launch(index: number): Promise<ProcessNode> {
    const location = index < SERVERS ? { server: index } : { home: index - SERVERS }
    const bootstrap = this.#nodes.slice(0, Math.min(index, SERVERS)).map(({ address }) => address)
    // Disables resharing, so that later downloads do not fetch an earlier download's local copy.
    const node = await this.#net.start(location, `node${index}`, undefined, { bootstrap, reshare: false })
    this.#nodes[index] = node
    return node
  }

  async #restart(index: number): Promise<void> {
    await this.#nodes[index]?.kill()
    const node = await this.#launch(index)
    const begin = performance.now()
    const other = this.#pick(NODES - KILLED)
    const findsIt = async (): Promise<boolean> =>
      (await node.search({ text: `soak${other} number0`, timeoutMs: 5_000 })).hits.length > 0
    await eventually(findsIt, { within: 120_000, what: `what node ${index} finds after its restart` })
    this.#recoverySeconds.push((performance.now() - begin) / 1_000)
    this.#counts.restarts++
  }

  async #write(node: ProcessNode, index: number, file: number): Promise<void> {
    await writeFile(join(node.folder, 'shared', `soak${index} number${file}.bin`), randomBytes(FILE_BYTES))
  }

  #pick(count: number): number {
    return Math.floor(this.#random.next() * count)
  }

  /** Changes one random file. Then a random node searches for another node's file and downloads it. */
  async #runWorkload(): Promise<void> {
    const stableCount = NODES - KILLED
    const [owner, file] = [this.#pick(stableCount), this.#pick(FILES)]
    const requester = (owner + 1 + this.#pick(stableCount - 1)) % stableCount
    const changed = this.#pick(stableCount)
    await this.#write(this.#nodes[changed] as ProcessNode, changed, this.#pick(FILES))
    this.#counts.changes++
    const [from, to] = [this.#nodes[owner], this.#nodes[requester]] as [ProcessNode, ProcessNode]
    const { hits } = await to.search({ text: `soak${owner} number${file}`, timeoutMs: 5_000 })
    this.#counts.searches++
    const [hit] = hits
    if (hit === undefined) return
    this.#counts.found++
    const begin = performance.now()
    try {
      await to.get({ target: hit.cid, timeoutMs: 60_000 })
      const path = (await to.peers()).find(({ peerId }) => peerId === from.peerId)?.path
      this.#counts[path === 'relayed' ? 'relayed' : 'direct']++
    } catch (error) {
      // The file may have changed since it was found.
      this.#counts.failed++
      const seconds = ((performance.now() - begin) / 1_000).toFixed(0)
      console.error(`${to.index} from ${from.index}, after ${seconds} s: ${(error as Error).message}`)
    }
  }

  async #measure(minute: number): Promise<void> {
    const stableNodes = this.#nodes.slice(0, NODES - KILLED)
    const readings = await Promise.all(stableNodes.map(readUsage))
    this.#readings.push(readings)
    const medianAndMax = (values: number[], digits = 0): string =>
      `${median(values).toFixed(digits)}, ${Math.max(...values).toFixed(digits)}`
    const { changes, restarts, searches, found, direct, relayed, failed } = this.#counts
    const cells = [
      minute,
      medianAndMax(
        readings.map(({ heap }) => heap / MIB),
        1
      ),
      medianAndMax(readings.map(({ rss }) => rss / MIB)),
      medianAndMax(readings.map(({ handles }) => handles)),
      changes,
      restarts,
      `${searches}, ${found}`,
      `${direct}, ${relayed}, ${failed}`
    ]
    console.log(`| ${cells.join(' | ')} |`)
  }

  #isGrowthWithinLimits(): boolean {
    const warm = this.#readings.slice(WARM_UP_MINUTES)
    const growth = (what: keyof Reading): number[] =>
      (warm[0] ?? []).map((_, node) => {
        const values = warm.map(readings => readings[node]?.[what] as number)
        return median(values.slice(-PERIOD_MINUTES)) - median(values.slice(0, PERIOD_MINUTES))
      })
    const [heap, handles] = [growth('heap'), growth('handles')]
    console.log(
      `\nAfter ${WARM_UP_MINUTES} minutes the heap of a node grew by ${(median(heap) / MIB).toFixed(2)} MiB (median), at most ${(Math.max(...heap) / MIB).toFixed(2)} MiB; its handles by ${median(handles)}, at most ${Math.max(...handles)}. Nodes that were killed found files again ${median(this.#recoverySeconds).toFixed(1)} s after their start (median), at most ${Math.max(...this.#recoverySeconds).toFixed(1)} s.`
    )
    return median(heap) <= MAX_GROWTH_BYTES && median(handles) <= 1
  }
}

/**
 * Reads a node's heap size after a forced garbage collection, and its RSS and file descriptors, which include
 * those of native code.
 */
async function readUsage({ pid, run }: ProcessNode): Promise<Reading> {
  const heaps = (): string[] => run.stderr.split('\n').filter(line => line.startsWith('{"type":"heap"'))
  const count = heaps().length
  process.kill(pid, 'SIGUSR2')
  const line = await eventually(() => heaps()[count] ?? Promise.reject(new Error('none yet')), {
    within: 60_000,
    what: 'the size of a heap'
  })
  const pages = Number((await readFile(`/proc/${pid}/statm`, 'utf8')).split(' ')[1])
  const handles = (await readdir(`/proc/${pid}/fd`)).length
  return { heap: (JSON.parse(line) as { heapBytes: number }).heapBytes, rss: pages * 4_096, handles }
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN
}
