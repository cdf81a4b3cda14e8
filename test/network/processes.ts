/**
 * Nodes started as users start them: each is a separate process that may be killed at any time, and has one
 * or two bootstrap peers.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sample, seededRandom } from '../../src/base/random.ts'
import { eventually, type ProcessNode, random, startProcessNode } from '../../src/testnet/index.ts'
import { freePort } from '../support/free-port.ts'
import type { PerTest } from '../support/per-test.ts'

/** The word that all file names have in common. Each name also contains a unique word. */
const COMMON = 'postcard'
const CITIES = ['aarhus', 'bergen', 'cadiz', 'dover', 'evora', 'fez', 'genoa', 'haifa', 'izmir', 'jaffa']

/**
 * The time allowed for the network to form in any start order, in ms: the maximum redial backoff (15 s) plus
 * the time to connect and synchronise.
 */
const JOIN_MS = 45_000

export const loopback = (port: number): string => `/ip4/127.0.0.1/tcp/${port}`

/** Nodes 0 to n - 1. Each node except the first bootstraps from one or two earlier nodes. */
export class Nodes implements AsyncDisposable {
  readonly running = new Map<number, ProcessNode>()
  readonly #starting: Array<Promise<ProcessNode>> = []
  readonly #folder: string
  readonly #ports: number[]
  readonly #bootstraps: string[][]

  private constructor(folder: string, ports: number[], bootstraps: string[][]) {
    this.#folder = folder
    this.#ports = ports
    this.#bootstraps = bootstraps
  }

  static async plan(count: number, seed: number): Promise<Nodes> {
    const chance = seededRandom(seed)
    const ports: number[] = []
    for (let i = 0; i < count; i++) ports.push(await freePort())
    const bootstraps = ports.map((): string[] => [])
    for (const [a, b] of random(1 + Math.round(chance.next()))(count, chance)) {
      bootstraps[b]?.push(loopback(ports[a] as number))
    }
    return new Nodes(await mkdtemp(join(tmpdir(), 'p2pnode-processes-')), ports, bootstraps)
  }

  get alive(): ProcessNode[] {
    return [...this.running.values()]
  }

  /** Starts node `index`, which shares its postcard. */
  start(index: number): Promise<ProcessNode> {
    const starting = this.#launch(index)
    this.#starting.push(starting)
    return starting
  }

  async kill(index: number): Promise<void> {
    await this.running.get(index)?.kill()
    this.running.delete(index)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // If one start has failed, other starts may still be in progress.
    await Promise.allSettled(this.#starting)
    await Promise.allSettled(this.alive.map(node => node.kill()))
    await rm(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }

  async #launch(index: number): Promise<ProcessNode> {
    const folder = join(this.#folder, `node${index}`)
    const postcard = join(folder, nameOf(index))
    await mkdir(folder, { recursive: true })
    await writeFile(postcard, contentOf(index))
    const node = await startProcessNode({
      index,
      folder,
      node: {
        listen: [loopback(this.#ports[index] as number)],
        bootstrap: this.#bootstraps[index] as string[],
        shares: [postcard],
        lan: false,
        // Without resharing, every download comes from the file's owner.
        reshare: false
      }
    })
    this.running.set(index, node)
    return node
  }
}

function nameOf(index: number): string {
  return `${COMMON} from ${CITIES[index]}.txt`
}

function contentOf(index: number): string {
  return `Node ${index} greets from ${CITIES[index]}.\n`
}

/** Waits until the catalog of every running node has all `count` files. */
async function allKnown(nodes: Nodes, count: number): Promise<void> {
  const isKnown = async ({ index, status }: ProcessNode): Promise<void> => {
    const knowsAll = async (): Promise<boolean> => (await status()).catalogue.entries === count
    await eventually(knowsAll, { within: JOIN_MS, what: `${count} files known at node ${index}` })
  }
  await Promise.all(nodes.alive.map(isKnown))
}

/**
 * Asserts that every running node finds the file of every other node by its unique word, and downloads it.
 */
async function everyPairWorks(nodes: Nodes): Promise<void> {
  const pairs = nodes.alive.flatMap(node =>
    nodes.alive.filter(other => other !== node).map(other => pairWorks(node, other))
  )
  await Promise.all(pairs)
}

async function pairWorks(node: ProcessNode, { index, peerId }: ProcessNode): Promise<void> {
  const { hits } = await node.search(CITIES[index] as string)
  assert.deepEqual(
    hits.map(({ name, providers }) => [name, providers[0]?.peerId]),
    [[nameOf(index), peerId]],
    `node ${node.index} searches what node ${index} shares`
  )
  const { path } = await node.get({
    target: hits[0]?.cid ?? '',
    output: join(node.folder, 'got', nameOf(index))
  })
  assert.equal(await readFile(path, 'utf8'), contentOf(index))
}

/**
 * Asserts that nodes started in any order find and download each other's files, also after `victims` are
 * killed.
 */
export async function survivesStartsAndKills(
  test: PerTest,
  { count, seed, victims }: { count: number; seed: number; victims: readonly number[] }
): Promise<void> {
  const nodes = test.use(await Nodes.plan(count, seed))
  const others = Array.from({ length: count - 1 }, (_, i) => i + 1)
  const starting = sample(others, count - 1, seededRandom(seed)).map(index => nodes.start(index))
  // Node 0, on which the other nodes depend, starts only after the first of them is running without it.
  await Promise.race(starting)
  await Promise.all([...starting, nodes.start(0)])
  await allKnown(nodes, count)
  await everyPairWorks(nodes)
  for (const index of victims) await nodes.kill(index)
  await everyPairWorks(nodes)
}
