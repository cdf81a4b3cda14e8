/**
 * A network of real nodes with a given topology, for tests, lessons and demonstrations.
 */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { debuglog, inspect } from 'node:util'
import { seededRandom } from '../base/random.ts'
import { checkOptions } from './check-options.ts'
import { eventually, type WaitOptions } from './eventually.ts'
import { type LinkOptions, Links } from './links/links.ts'
import type { TracedMessage } from './links/trace.ts'
import { type StartOptions, startMemoryNode } from './memory-node.ts'
import { Partition } from './partition.ts'
import { startProcessNode } from './process-node.ts'
import type { TestNode } from './test-node.ts'
import { complete, type Edge, type Topology } from './topology.ts'

export type Isolation = 'memory' | 'process'

export interface TestnetOptions {
  nodes: number
  /** Default: a full mesh. Ignored with `node.dial: true`, where nodes find one another. */
  topology?: Topology
  /** The random seed for the topology. Printed if the start fails. */
  seed?: number
  isolation?: Isolation
  /** Conditions of every link between in-memory nodes. Default: no delay, and no limit on the rate. */
  link?: LinkOptions
  /** Options for every node. Default: no LAN discovery, no DHT, and dialling only along the topology. */
  node?: StartOptions['node']
  /** Folder for the nodes, which is kept afterwards. By default a temporary one, which is deleted. */
  folder?: string
  /** Aborts the startup, and stops the nodes that are already running. */
  signal?: AbortSignal
}

export interface SharedFile {
  cid: string
  name: string
  /** The absolute path. */
  path: string
  size: number
}

const debug = debuglog('p2pnode')

/** The timeout for establishing a link of the topology, in ms: a base value, plus an allowance per link for a busy machine. */
const LINK_TIMEOUT_MS = 30_000
const TIMEOUT_PER_LINK_MS = 300
const CONCURRENT_STARTS = 8

export class Testnet implements AsyncDisposable {
  readonly nodes: TestNode[] = []
  readonly folder: string
  readonly #options: TestnetOptions
  readonly #edges: Edge[]
  readonly #partition = new Partition()
  readonly #links: Links
  /** Nodes that the test has stopped or killed. */
  readonly #stopped = new Set<number>()
  #partitioning: Promise<void> = Promise.resolve()
  #isDisposed = false

  private constructor(options: TestnetOptions, folder: string, links: Links) {
    const { nodes, topology = complete, seed = 1 } = options
    this.#options = options
    this.folder = folder
    this.#links = links
    this.#edges = [...topology(nodes, seededRandom(seed))]
  }

  /** The links of the topology and of added nodes. */
  get edges(): readonly Edge[] {
    return this.#edges
  }

  /**
   * Starts a network. Resolves when every node is running and every link of the topology is established.
   *
   * @param prepare - additional setup; if it fails, every node is stopped
   */
  static async start(
    options: TestnetOptions,
    prepare: (net: Testnet) => Promise<void> = async () => {}
  ): Promise<Testnet> {
    if (options.link !== undefined && usesSockets(options)) throw needsMemoryError('link')
    const links = new Links(options.link)
    const folder = options.folder ?? (await mkdtemp(join(tmpdir(), 'p2pnode-net-')))
    const net = new Testnet(options, resolve(folder), links)
    try {
      while (net.nodes.length < options.nodes) await net.#launchBatch()
      await net.linked({ signal: options.signal })
      await prepare(net)
      return net
    } catch (cause) {
      await net[Symbol.asyncDispose]()
      throw new Error(`the network did not start (seed ${options.seed ?? 1}): ${(cause as Error).message}`, {
        cause
      })
    }
  }

  node(index: number): TestNode {
    const node = this.nodes[index]
    if (node === undefined)
      throw new RangeError(`there is no node ${index} (network size: ${this.nodes.length})`)
    return node
  }

  /**
   * Starts a node again with its data and its address, so that its neighbours can redial it. A running node is killed first.
   *
   * @param node - options for the restarted node, in addition to the network's node options
   */
  async restart(index: number, node: StartOptions['node'] = {}): Promise<TestNode> {
    const before = this.node(index)
    await before.kill()
    const listen = sameListen(before.address, this.#options.node?.listen)
    const restarted = await this.#launch(index, { listen, ...node }).catch((error: Error) => {
      if (node.listen !== undefined || !/EADDRINUSE|in use/.test(error.message)) throw error
      debug('node %d gets a new port, because another program took its own: %s', index, error.message)
      return this.#launch(index, node)
    })
    this.nodes[index] = restarted
    await this.#applyPartition([restarted])
    return restarted
  }

  /** Adds a node that dials `neighbours`, including those that are stopped. Does not wait for the links. */
  async add(neighbours: readonly number[], node: StartOptions['node'] = {}): Promise<TestNode> {
    if (this.#partition.isActive) throw new Error('cannot add a node during a partition; call heal() first')
    const bootstrap = neighbours.map(index => this.node(index).address)
    const added = await this.#launch(this.nodes.length, { bootstrap, ...node })
    this.nodes.push(added)
    if (node.bootstrap === undefined && node.maxNeighbours !== 0)
      this.#edges.push(...neighbours.map((index): Edge => [index, added.index]))
    return added
  }

  /** Writes a file into a node's folder and shares it. Resolves when it is hashed. */
  async shareFile(
    index: number,
    name: string,
    content: string | Uint8Array = name,
    options: WaitOptions = {}
  ): Promise<SharedFile> {
    const node = this.node(index)
    const path = join(node.folder, 'files', name)
    await mkdir(dirname(path), { recursive: true })
    await writeFile(path, content, { flag: 'wx' })
    const { id } = await node.share(path)
    const hashed = async (): Promise<SharedFile> => {
      const share = (await node.shares()).find(each => each.id === id)
      if (share?.cid == null) throw new Error(`the share has no cid yet: ${inspect(share)}`)
      return { cid: share.cid, name: share.name, path, size: share.bytes }
    }
    return await eventually(hashed, { ...options, what: `node ${index} to hash ${name}` })
  }

  /**
   * Splits the network into groups that cannot connect to one another, until `heal`. The nodes that are not listed form one
   * more group. Replaces an earlier partition. Resolves when no connection between groups is left.
   */
  async partition(...groups: readonly (readonly number[])[]): Promise<void> {
    this.#checkRunning()
    for (const index of groups.flat()) this.node(index)
    this.#partition.set(groups)
    // Calls are serialised, because an earlier call that was not awaited may still be blocking peers.
    const apply = (): Promise<void> => this.#applyPartition(this.#runningNodes)
    this.#partitioning = this.#partitioning.then(apply, apply)
    await this.#partitioning
    await this.#waitForEachNode(
      this.#runningNodes,
      'to have no connection to another group',
      {},
      async node => {
        const peers = new Set((await node.peers()).map(({ peerId }) => peerId))
        const across = this.nodes.filter(
          ({ index, peerId }) => peers.has(peerId) && this.#partition.separates(node.index, index)
        )
        if (across.length > 0) throw new Error(`it is connected to ${across.map(nameOf).join(', ')}`)
      }
    )
  }

  /**
   * Sets the delay and rate between two nodes in both directions, effective immediately. Omitted values default to the `link`
   * option.
   */
  setLink(a: number, b: number, conditions: LinkOptions): void {
    this.#checkLink('setLink', a, b)
    this.#links.set(a, b, conditions)
  }

  /** Stops all traffic between two nodes, until `restore` or `heal`. Neither node is notified. */
  cut(a: number, b: number): void {
    this.#checkLink('cut', a, b)
    this.#links.cut(a, b)
  }

  /** Restores the traffic between two nodes after `cut`. Does not wait for them to reconnect. */
  restore(a: number, b: number): void {
    this.#checkLink('restore', a, b)
    this.#links.restore(a, b)
  }

  /**
   * The messages that have crossed the links, in the order of their arrival.
   *
   * @param options.since - a value of `performance.now()`; by default, the start of the network
   */
  trace(options: { since?: number } = {}): TracedMessage[] {
    checkOptions('trace', options, ['since'])
    const { since = 0 } = options
    if (typeof since !== 'number' || !(since <= performance.now()))
      throw new RangeError(
        `the option "since" must be an earlier value of performance.now(); got ${inspect(since)}`
      )
    if (usesSockets(this.#options)) throw needsMemoryError('trace')
    return this.#links.trace.since(since)
  }

  /** Ends the partition and restores all cut links, and waits until the links are established again. */
  async heal(options: WaitOptions = {}): Promise<void> {
    this.#checkRunning()
    if (typeof options === 'number')
      throw new RangeError('heal() restores all links; to restore one, call restore(a, b)')
    this.#links.restoreAll()
    await this.partition()
    await this.linked(options)
  }

  /** Waits until both ends of every link are neighbours. Skips the links of stopped nodes, and those that are cut or partitioned. */
  async linked(options: WaitOptions = {}): Promise<void> {
    const { within = LINK_TIMEOUT_MS + TIMEOUT_PER_LINK_MS * this.edges.length, signal } = options
    const isLinked = async (from: number, to: number): Promise<void> => {
      const neighbours = (await this.node(from).peers()).filter(({ neighbour }) => neighbour)
      if (neighbours.some(({ peerId }) => peerId === this.node(to).peerId)) return
      const names = neighbours.map(({ nickname, peerId }) => nickname ?? peerId).join(', ')
      throw new Error(`the neighbours of node ${from} are: ${names || 'none'}`)
    }
    for (const [a, b] of this.edges) {
      if (this.#stopped.has(a) || this.#stopped.has(b)) continue
      if (this.#partition.separates(a, b) || this.#links.isCut(a, b)) continue
      const what = `a link between nodes ${a} and ${b}`
      await eventually(() => Promise.all([isLinked(b, a), isLinked(a, b)]), { within, signal, what })
    }
  }

  /** Waits until the catalog of every running node has `entries` entries, its own included. */
  async caughtUp(entries: number, within: number | WaitOptions = {}): Promise<void> {
    const options = typeof within === 'number' ? { within } : within
    await this.#waitForEachNode(
      this.#runningNodes,
      `to have ${entries} catalog entries`,
      options,
      async node => {
        const { catalogue } = await node.status()
        if (catalogue.entries !== entries) throw new Error(`the catalog has ${catalogue.entries}`)
      }
    )
  }

  /** Waits until a cid is in the catalog of `nodes`; by default, of every running node. */
  async known(cid: string, options: WaitOptions & { nodes?: readonly number[] } = {}): Promise<void> {
    const nodes = options.nodes?.map(index => this.node(index)) ?? this.#runningNodes
    await this.#waitForEachNode(nodes, `to have ${cid} in its catalog`, options, async node => {
      // The `index` strategy sends no query to the neighbours.
      const { hits } = await node.search({ text: `cid:${cid}`, strategy: 'index', limit: 1, timeoutMs: 1 })
      if (hits.some(({ stage }) => stage === 'catalogue')) return
      const { catalogue, neighbours } = await node.status()
      throw new Error(
        `the cid is not in the node's catalog (entries: ${catalogue.entries}, neighbours: ${neighbours})`
      )
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true
    for (const result of await Promise.allSettled(this.nodes.map(node => node[Symbol.asyncDispose]())))
      if (result.status === 'rejected') debug('a node did not stop cleanly: %O', result.reason)
    this.#links[Symbol.dispose]()
    if (this.#options.folder === undefined)
      await rm(this.folder, { recursive: true, force: true, maxRetries: 5 })
  }

  get #runningNodes(): TestNode[] {
    return this.nodes.filter(({ index }) => !this.#stopped.has(index))
  }

  #checkRunning(): void {
    if (this.#isDisposed) throw new Error('the network has been stopped')
  }

  #checkLink(method: string, a: number, b: number): void {
    this.#checkRunning()
    if (!Number.isInteger(a) || !Number.isInteger(b) || a === b)
      throw new RangeError(`${method} needs the indexes of two different nodes, such as 0 and 1`)
    if (![a, b].every(index => isInMemory(this.node(index).address))) throw needsMemoryError(method)
  }

  async #applyPartition(nodes: readonly TestNode[]): Promise<void> {
    await Promise.all(nodes.map(node => this.#partition.apply(node, this.nodes)))
  }

  async #waitForEachNode(
    nodes: readonly TestNode[],
    expected: string,
    options: WaitOptions,
    check: (node: TestNode) => Promise<void>
  ): Promise<void> {
    for (const node of nodes)
      await eventually(() => check(node), { ...options, what: `${nameOf(node)} ${expected}` })
  }

  /**
   * Starts the next batch of nodes concurrently, so that their disk writes overlap. A batch ends before a node that dials one of
   * its members, because that node needs the member's address.
   */
  async #launchBatch(): Promise<void> {
    const { nodes, signal } = this.#options
    signal?.throwIfAborted()
    const first = this.nodes.length
    let end = Math.min(first + CONCURRENT_STARTS, nodes)
    for (const [listener, dialler] of this.edges)
      if (listener >= first && dialler > listener) end = Math.min(end, dialler)
    const starts = Array.from({ length: end - first }, (_, i) => this.#launch(first + i, {}, signal))
    for (const result of await Promise.allSettled(starts))
      if (result.status === 'fulfilled') this.nodes.push(result.value)
    await Promise.all(starts)
  }

  async #launch(index: number, more: StartOptions['node'] = {}, signal?: AbortSignal): Promise<TestNode> {
    const folder = join(this.folder, `node${index}`)
    await mkdir(folder, { recursive: true })
    const dialled = this.edges.filter(([, dialler]) => dialler === index)
    const bootstrap = dialled.flatMap(([listener]) => this.nodes[listener]?.address ?? [])
    const node = { lan: false, dht: false, dial: false, bootstrap, ...this.#options.node, ...more }
    const started =
      this.#options.isolation === 'process'
        ? await startProcessNode({ index, folder, node, signal })
        : await startMemoryNode({
            index,
            folder,
            node: { memoryTransport: this.#links.transport(index), ...node }
          })
    this.#stopped.delete(index)
    // A node that crashes is not marked as stopped, so a later wait for all running nodes fails.
    const marking = (end: () => Promise<void>) => async (): Promise<void> => {
      if (this.nodes[index] === marked) this.#stopped.add(index)
      await end()
    }
    const marked: TestNode = { ...started, stop: marking(started.stop), kill: marking(started.kill) }
    return marked
  }
}

function isInMemory(address: string): boolean {
  return address.startsWith('/memory/')
}

function usesSockets({ isolation, node }: TestnetOptions): boolean {
  return isolation === 'process' || ![node?.listen ?? []].flat().every(isInMemory)
}

function needsMemoryError(feature: string): Error {
  return new Error(`${feature} needs in-memory nodes: omit the options "isolation" and "node.listen"`)
}

function nameOf({ index }: TestNode): string {
  return `node ${index}`
}

/**
 * Returns the `listen` option that gives a node its earlier address again. If several addresses are configured, they are returned
 * unchanged.
 */
function sameListen(address: string, configured: string | readonly string[] | undefined): string[] {
  if (configured === undefined) return [address.replace(/\/p2p\/\w+$/, '')]
  const listen = [configured].flat()
  const port = /\/tcp\/(\d+)/.exec(address)?.[1]
  if (listen.length > 1 || port === undefined) return listen
  return listen.map(each => each.replace(/(?<=\/tcp\/|:)0$/, port))
}
