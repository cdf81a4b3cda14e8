/**
 * Virtual time and the links between virtual nodes, for the queries that run together: what is sent arrives after the latency of its link, and
 * is counted. Nodes are made when something first comes to them.
 */
import type { SearchAction } from '../search/index.ts'
import type { SearchMessage } from '../wire/search-message.ts'
import { EventHeap } from './event-heap.ts'
import { searchMessageBytes } from './message-bytes.ts'
import type { World } from './world.ts'

/** `find` and `found` are of the word index, `ask` and `answer` of the library protocol. `receipt`: a frame with nothing else. */
export const MESSAGE_KINDS = [
  'query',
  'hits',
  'report',
  'cancel',
  'find',
  'found',
  'have',
  'has',
  'receipt',
  'ping',
  'pong',
  'ask',
  'answer'
] as const
export type MessageKind = (typeof MESSAGE_KINDS)[number]

/** What a query cost, over the whole network. */
export interface Costs {
  messages: Record<MessageKind, number>
  /** Of these messages, frames included. */
  bytes: number
  /** Connections that were made for it, and their bytes. */
  dials: number
  dialBytes: number
}

/** The part of an engine that the network drives. */
export interface NetworkNode {
  onMessage(from: number, message: SearchMessage, now: number): SearchAction<number>[]
  tick(now: number): SearchAction<number>[]
  readonly nextDeadline: number | undefined
}

export interface VirtualNetworkOptions {
  world: World
  /** Called once per node. Undefined: it takes everything and does nothing. */
  nodeAt: (node: number) => NetworkNode | undefined
  /** What a node's engine tells its shell, beside sending. */
  onNews: (node: number, action: Exclude<SearchAction<number>, { kind: 'send' }>) => void
}

interface Live {
  engine: NetworkNode | undefined
  /** When a tick of it is due; Infinity: none. */
  tickAt: number
}

export class VirtualNetwork {
  readonly costs: Costs = {
    messages: Object.fromEntries(MESSAGE_KINDS.map(kind => [kind, 0])) as Costs['messages'],
    bytes: 0,
    dials: 0,
    dialBytes: 0
  }
  now = 0
  readonly #options: VirtualNetworkOptions
  /** By number of the node. */
  readonly #live: Array<Live | undefined>
  #reached = 0
  readonly #heap = new EventHeap<() => void>()

  constructor(options: VirtualNetworkOptions) {
    this.#options = options
    this.#live = new Array<Live | undefined>(options.world.options.nodes)
  }

  /** Nodes to which something came. */
  get nodesReached(): number {
    return this.#reached
  }

  /** Carries out what an engine decided. */
  perform(node: number, actions: readonly SearchAction<number>[]): void {
    for (const action of actions) {
      if (action.kind === 'send') this.#send(node, action.to, action.message)
      else this.#options.onNews(node, action)
    }
    this.#planTick(node, this.#liveAt(node))
  }

  /** Does something `ms` from now. */
  after(ms: number, task: () => void): void {
    this.#heap.push(this.now + ms, task)
  }

  /** Counts a message that is not the engines'. */
  count(kind: MessageKind, bytes: number): void {
    this.costs.messages[kind]++
    this.costs.bytes += bytes
  }

  /** Until nothing is left to happen. */
  run(): void {
    for (let next = this.#heap.pop(); next !== undefined; next = this.#heap.pop()) {
      this.now = next.at
      next.task()
    }
  }

  #liveAt(node: number): Live {
    let live = this.#live[node]
    if (live === undefined) {
      live = { engine: this.#options.nodeAt(node), tickAt: Number.POSITIVE_INFINITY }
      this.#live[node] = live
      this.#reached++
    }
    return live
  }

  #send(from: number, to: number, message: SearchMessage): void {
    const isReceipt = message.type === 'hits' && message.hits.length === 0
    this.count(isReceipt ? 'receipt' : (message.type as MessageKind), searchMessageBytes(message))
    this.after(this.#options.world.latencyMs(from, to), () => this.#deliver(from, to, message))
  }

  #deliver(from: number, to: number, message: SearchMessage): void {
    const { engine } = this.#liveAt(to)
    // The link answers pings, also that of a node that ignores everything else.
    if (message.type === 'ping') this.#send(to, from, { ...message, type: 'pong' })
    else if (engine !== undefined) this.perform(to, engine.onMessage(from, message, this.now))
  }

  /** At most one tick waits for each node; one that comes too early asks for the next. */
  #planTick(node: number, live: Live): void {
    const due = live.engine?.nextDeadline
    if (due === undefined || live.tickAt <= due) return
    live.tickAt = due
    this.#heap.push(due, () => {
      if (live.tickAt !== due) return
      live.tickAt = Number.POSITIVE_INFINITY
      this.perform(node, live.engine?.tick(this.now) ?? [])
    })
  }
}
