/**
 * Virtual time and the links between virtual nodes, for a group of concurrent queries. Each message is
 * counted, and arrives after the latency of its link. A node is created when its first message arrives.
 */
import type { SearchAction } from '../search/index.ts'
import type { SearchMessage } from '../wire/search-message.ts'
import { EventHeap } from './event-heap.ts'
import { searchMessageBytes } from './message-bytes.ts'
import type { World } from './world.ts'

/**
 * The kinds of messages that are counted. `find` and `found` belong to the word index, `ask` and `answer` to
 * the library protocol. `receipt` is a frame with a receipt but no hits.
 */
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

/** The cost of a query across the entire network. */
export interface QueryCosts {
  messages: Record<MessageKind, number>
  /** The total size of the messages, including framing. */
  bytes: number
  /** The number of connections opened for the query and, in `dialBytes`, their setup cost. */
  dials: number
  dialBytes: number
}

/** The methods of a node's flood engine that the virtual network calls. */
export interface NetworkNode {
  onMessage(from: number, message: SearchMessage, now: number): SearchAction<number>[]
  tick(now: number): SearchAction<number>[]
  readonly nextDeadline: number | undefined
}

export interface VirtualNetworkOptions {
  world: World
  /** Creates a node's engine, once per node. Returns undefined for a node that ignores all messages. */
  nodeAt: (node: number) => NetworkNode | undefined
  /** Called with every action of a node's engine other than `send`. */
  onEngineEvent: (node: number, action: Exclude<SearchAction<number>, { kind: 'send' }>) => void
}

interface NodeState {
  engine: NetworkNode | undefined
  /** The time of the node's next tick, or Infinity if none is scheduled. */
  tickAt: number
}

export class VirtualNetwork {
  readonly costs: QueryCosts = {
    messages: Object.fromEntries(MESSAGE_KINDS.map(kind => [kind, 0])) as QueryCosts['messages'],
    bytes: 0,
    dials: 0,
    dialBytes: 0
  }
  now = 0
  readonly #options: VirtualNetworkOptions
  /** The nodes created so far, by node number. */
  readonly #states: Array<NodeState | undefined>
  #reached = 0
  readonly #heap = new EventHeap<() => void>()

  constructor(options: VirtualNetworkOptions) {
    this.#options = options
    this.#states = new Array<NodeState | undefined>(options.world.options.nodes)
  }

  /** The number of nodes that have sent or received a flood engine message. */
  get nodesReached(): number {
    return this.#reached
  }

  /** Executes the actions of a node's engine. */
  perform(node: number, actions: readonly SearchAction<number>[]): void {
    for (const action of actions) {
      if (action.kind === 'send') this.#send(node, action.to, action.message)
      else this.#options.onEngineEvent(node, action)
    }
    this.#scheduleTick(node, this.#stateOf(node))
  }

  /** Schedules a task to run `ms` from now. */
  schedule(ms: number, task: () => void): void {
    this.#heap.push(this.now + ms, task)
  }

  /** Adds a message to the costs without delivering it. */
  countMessage(kind: MessageKind, bytes: number): void {
    this.costs.messages[kind]++
    this.costs.bytes += bytes
  }

  /** Runs the scheduled tasks until none is left. */
  run(): void {
    for (let next = this.#heap.pop(); next !== undefined; next = this.#heap.pop()) {
      this.now = next.at
      next.task()
    }
  }

  #stateOf(node: number): NodeState {
    let state = this.#states[node]
    if (state === undefined) {
      state = { engine: this.#options.nodeAt(node), tickAt: Number.POSITIVE_INFINITY }
      this.#states[node] = state
      this.#reached++
    }
    return state
  }

  #send(from: number, to: number, message: SearchMessage): void {
    const isReceipt = message.type === 'hits' && message.hits.length === 0
    this.countMessage(isReceipt ? 'receipt' : (message.type as MessageKind), searchMessageBytes(message))
    this.schedule(this.#options.world.latencyMs(from, to), () => this.#deliver(from, to, message))
  }

  #deliver(from: number, to: number, message: SearchMessage): void {
    const { engine } = this.#stateOf(to)
    // Pings are handled at the link level, so even a node that ignores everything else responds.
    if (message.type === 'ping') this.#send(to, from, { ...message, type: 'pong' })
    else if (engine !== undefined) this.perform(to, engine.onMessage(from, message, this.now))
  }

  /**
   * Schedules a node's next tick. At most one is pending per node; a tick that fires early schedules the next
   * one.
   */
  #scheduleTick(node: number, state: NodeState): void {
    const due = state.engine?.nextDeadline
    if (due === undefined || state.tickAt <= due) return
    state.tickAt = due
    this.#heap.push(due, () => {
      if (state.tickAt !== due) return
      state.tickAt = Number.POSITIVE_INFINITY
      this.perform(node, state.engine?.tick(this.now) ?? [])
    })
  }
}
