/**
 * The system under test: an author, two holders, a receiver and an observer, as processes.
 */

import { join } from 'node:path'
import { openClient } from '../../../src/client/client.ts'
import { eventually, type TestNode, Testnet } from '../../../src/testnet/index.ts'
import { Observer } from './observer.ts'

export const AUTHOR = 0
export const HOLDERS = [1, 2]
export const RECEIVER = 3
export const SOON = { within: 60_000 }

const replicaTimes = { pollMs: 300, checkMs: 1_000 }
const HOLDER = { pledge: { size: 1e9, forAll: true, peers: [] } }
/** The receiver reshares nothing, so that it cannot stand in for a lost copy. */
const ROLES = [{}, HOLDER, HOLDER, { reshare: false }]

export class World implements AsyncDisposable {
  readonly observer: Observer
  readonly #net: Testnet
  #folders = 0

  private constructor(net: Testnet, observer: Observer) {
    this.observer = observer
    this.#net = net
  }

  static async start(): Promise<World> {
    const net = await Testnet.start({ nodes: 0, isolation: 'process', node: { replicaTimes } }, async net => {
      for (const role of ROLES) await link(await net.add([], role), net)
      await net.add([])
    })
    return new World(net, await Observer.start(net.node(ROLES.length)))
  }

  node(index: number): TestNode {
    return this.#net.node(index)
  }

  client(index: number, signal = AbortSignal.timeout(2 * SOON.within)) {
    return openClient(join(this.node(index).folder, 'data'), signal)
  }

  /** Of one of the author's files or folders. */
  path(item: string): string {
    return join(this.node(AUTHOR).folder, 'files', item)
  }

  copyPath(holder: number, cid: string): string {
    return join(this.node(holder).folder, 'data/replicas/files', cid)
  }

  freshFolder(): string {
    return join(this.#net.folder, `out ${this.#folders++}`, '/')
  }

  /** Ends a node, does something without it, and starts it again. */
  async offline(index: number, how: 'kill' | 'stop', meanwhile?: () => Promise<unknown>): Promise<void> {
    await this.node(index)[how]()
    await meanwhile?.()
    await link(await this.#net.restart(index, ROLES[index]), this.#net)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.observer[Symbol.asyncDispose]()
    await this.#net[Symbol.asyncDispose]()
  }
}

async function link(node: TestNode, net: Testnet): Promise<void> {
  for (const other of net.nodes.slice(0, ROLES.length).filter(each => each !== node))
    await eventually(async () => {
      await node.connect(other.address)
      return (await other.peers()).some(({ peerId, neighbour }) => peerId === node.peerId && neighbour)
    }, SOON)
}
