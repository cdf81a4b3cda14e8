/**
 * The system under test: an author, two holders, a receiver and an observer, as processes. In a group, only
 * the observer is outside.
 */

import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openClient } from '../../../src/client/client.ts'
import { eventually, type TestNode, Testnet } from '../../../src/testnet/index.ts'
import { SmallDisk } from '../torture-disk.ts'
import { Observer } from './observer.ts'

export const AUTHOR = 0
export const HOLDERS = [1, 2]
export const RECEIVER = 3
export const SOON = { within: 60_000 }

const replicaTimes = { pollMs: 300, checkMs: 1_000 }
const HOLDER = { pledge: { size: 1e9, forAll: true, peers: [] } }
/** The options of each node. The receiver reshares nothing, so that it cannot mask a lost replica. */
const ROLES = [{}, HOLDER, HOLDER, { reshare: false }]
/** The mount point of each node's small disk: the node's whole folder, or only its downloads. */
const MOUNTS = ['node0', 'node1/downloads', 'node2']
const DISK_BYTES = 250e6
const JUMPING_CLOCK = new URL('./jumping-clock.js', import.meta.url).href

export interface WorldOptions {
  isGroup: boolean
  /** Enables `shiftClock`. */
  hasClocks: boolean
  /** Enables `disk`. */
  hasDisks: boolean
}

export class World implements AsyncDisposable {
  readonly observer: Observer
  readonly isGroup: boolean
  readonly #net: Testnet
  readonly #disks: SmallDisk[]
  readonly #cleanup: AsyncDisposableStack
  readonly #offline = new Set<number>()
  #folders = 0

  private constructor(
    net: Testnet,
    observer: Observer,
    isGroup: boolean,
    disks: SmallDisk[],
    cleanup: AsyncDisposableStack
  ) {
    this.isGroup = isGroup
    this.observer = observer
    this.#net = net
    this.#disks = disks
    this.#cleanup = cleanup
  }

  static async start({ isGroup, hasClocks, hasDisks }: WorldOptions): Promise<World> {
    await using cleanup = new AsyncDisposableStack()
    if (hasClocks) {
      const { NODE_OPTIONS = '' } = process.env
      process.env.NODE_OPTIONS = `${NODE_OPTIONS} --import=${JUMPING_CLOCK}`
      cleanup.defer(() => void Object.assign(process.env, { NODE_OPTIONS }))
    }
    const net = cleanup.use(await Testnet.start({ nodes: 0, isolation: 'process', node: { replicaTimes } }))
    const disks: SmallDisk[] = []
    for (const path of hasDisks ? MOUNTS : [])
      disks.push(cleanup.use(await SmallDisk.mount(join(net.folder, path), DISK_BYTES)))
    if (hasDisks) cleanup.defer(async () => void (await Promise.all(net.nodes.map(node => node.kill()))))
    for (const role of ROLES) {
      const node = await net.add([], role)
      if (isGroup) await (node.index === AUTHOR ? node.group.create('model') : admit(node, net))
      await link(node, net)
    }
    const observer = cleanup.use(await Observer.start(await net.add([])))
    return new World(net, observer, isGroup, disks, cleanup.move())
  }

  disk(index: number): SmallDisk {
    return this.#disks[index]!
  }

  /**
   * Shifts the time that one node reads, until the result is disposed. The machine's clock is not changed.
   */
  shiftClock(index: number, ms: number): Disposable {
    const file = join(this.node(index).folder, 'clock')
    writeFileSync(file, String(ms))
    return { [Symbol.dispose]: () => writeFileSync(file, '0') }
  }

  node(index: number): TestNode {
    return this.#net.node(index)
  }

  client(index: number, signal = AbortSignal.timeout(2 * SOON.within)) {
    return openClient(join(this.node(index).folder, 'data'), signal)
  }

  /** Returns the absolute path of one of the author's files or folders. */
  path(item: string): string {
    return join(this.node(AUTHOR).folder, 'files', item)
  }

  replicaPath(holder: number, cid: string): string {
    return join(this.node(holder).folder, 'data/replicas/files', cid)
  }

  freshFolder(): string {
    return join(this.#net.folder, `out ${this.#folders++}`, '/')
  }

  /** Starts another member. @returns its index */
  async add(): Promise<number> {
    const node = await this.#net.add([])
    if (this.isGroup) await admit(node, this.#net)
    await this.link(node.index)
    return node.index
  }

  link(index: number): Promise<void> {
    return link(this.node(index), this.#net, this.#offline)
  }

  /** Stops or kills a node, runs `meanwhile`, and starts the node again. */
  async offline(index: number, how: 'kill' | 'stop', meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.end(index, how)
    await meanwhile?.()
    await this.resume(index)
  }

  async end(index: number, how: 'kill' | 'stop'): Promise<void> {
    this.#offline.add(index)
    await this.node(index)[how]()
  }

  async resume(index: number): Promise<void> {
    await link(await this.#net.restart(index, ROLES[index]), this.#net, this.#offline)
    this.#offline.delete(index)
  }

  /** Removes a node from the group, runs `meanwhile`, and invites the node again. */
  async expelled(index: number, meanwhile: () => Promise<void>): Promise<void> {
    const node = this.node(index)
    const others = this.#net.nodes.slice(0, ROLES.length).filter(each => each !== node)
    await this.node(AUTHOR).group.remove(`node ${index}`)
    await eventually(
      async () => {
        const { group } = await (await this.client(index)).request('GET /status')
        assert.deepEqual([group?.isRemoved, await node.peers()], [true, []])
      },
      { ...SOON, what: 'the removed member is cut off and knows why' }
    )
    for (const { address } of others)
      await assert.rejects(node.connect(address), 'a removed member has connected')
    await meanwhile()
    await admit(node, this.#net)
    await link(node, this.#net)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cleanup.disposeAsync()
  }
}

async function admit(node: TestNode, net: Testnet): Promise<void> {
  await node.group.join((await net.node(AUTHOR).group.invite(`node ${node.index}`)).link)
}

async function link(node: TestNode, net: Testnet, offline: ReadonlySet<number> = new Set()): Promise<void> {
  for (const other of net.nodes
    .slice(0, ROLES.length)
    .filter(each => each !== node && !offline.has(each.index)))
    await eventually(async () => {
      await node.connect(other.address)
      return (await other.peers()).some(({ peerId, neighbour }) => peerId === node.peerId && neighbour)
    }, SOON)
}
