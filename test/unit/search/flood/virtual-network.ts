/**
 * A network of search engines in virtual time. Each link preserves message order; latencies are given or
 * seeded.
 */
import { hash } from 'node:crypto'
import { base58btc } from 'multiformats/bases/base58'
import { CID } from 'multiformats/cid'
import * as Digest from 'multiformats/hashes/digest'
import type { Random } from '../../../../src/base/ports.ts'
import { seededRandom } from '../../../../src/base/random.ts'
import { type FloodRequest, type SearchAction, SearchEngine } from '../../../../src/search/index.ts'
import type { SearchReceipt } from '../../../../src/wire/receipt.ts'
import {
  encodeSearchMessage,
  type FloodReport,
  type SearchMessage,
  type WireHit
} from '../../../../src/wire/search-message.ts'

export type Edge = readonly [number, number]

export interface NetworkOptions {
  nodes: number
  edges: readonly Edge[]
  seed?: number
  /** The one-way latency of a link, in ms. Defaults to 10. */
  latency?: (a: number, b: number) => number
  /** The number of hits that each sharing node returns. */
  sharers?: ReadonlyMap<number, number>
  /** Whether every node adds a receipt to its response. */
  hasReceipts?: boolean
}

export interface Sent {
  at: number
  from: number
  to: number
  message: SearchMessage
}

interface Delivery extends Sent {
  order: number
}

export const line = (nodes: number): Edge[] =>
  Array.from({ length: nodes - 1 }, (_, i) => [i, i + 1] as const)
export const ring = (nodes: number): Edge[] => [...line(nodes), [nodes - 1, 0]]
export const star = (nodes: number): Edge[] =>
  Array.from({ length: nodes - 1 }, (_, i) => [0, i + 1] as const)

/** Builds a random tree with `extra` additional links. */
export function randomGraph(nodes: number, extra: number, random: Random): Edge[] {
  const edges: Edge[] = []
  for (let i = 1; i < nodes; i++) edges.push([Math.floor(random.next() * i), i])
  while (edges.length < nodes - 1 + extra) {
    const a = Math.floor(random.next() * nodes)
    const b = Math.floor(random.next() * nodes)
    if (a !== b && !edges.some(([x, y]) => (x === a && y === b) || (x === b && y === a))) edges.push([a, b])
  }
  return edges
}

/** Builds a deep tree in which most nodes are leaves, which waste a flood's budget, and adds a few links. */
export function lopsidedGraph(nodes: number, random: Random): Edge[] {
  const below = (n: number) => Math.floor(random.next() * n)
  const edges: Edge[] = []
  for (let i = 1, spine = 0; i < nodes; i++) {
    edges.push([spine, i])
    if (edges.filter(([a]) => a === spine).length > 2 + below(4)) spine = i
  }

  for (let extra = below(nodes / 2); extra > 0; extra--) {
    const b = 1 + below(nodes - 1)
    const a = Math.max(0, b - 1 - below(8))
    if (!edges.some(([x, y]) => x === a && y === b)) edges.push([a, b])
  }
  return edges
}

/** Returns the other nodes within `ttl` hops of `origin`, by a breadth-first search. */
export function nodesWithin(edges: readonly Edge[], origin: number, ttl: number): Set<number> {
  const hops = new Map([[origin, 0]])
  for (const [at, distance] of hops)
    for (const [a, b] of edges)
      if (distance < ttl && (a === at || b === at) && !hops.has(a + b - at))
        hops.set(a + b - at, distance + 1)

  hops.delete(origin)
  return new Set(hops.keys())
}

export const sizeOf = (message: SearchMessage): number => encodeSearchMessage(message).length + 1

/** Returns the `i`th hit of `node`. */
export function hitOf(node: number, i = 0): WireHit {
  const name = `file ${node} ${i}.txt`
  return {
    entry: {
      cid: CID.createV1(0x55, sha256(name)).toString(),
      name,
      path: `share/${name}`,
      size: i,
      mime: 'text/plain',
      modified: 0
    },
    providers: [{ peer: peerId(node), nickname: `n${node}`, how: 'own' }]
  }
}

/** Returns an unsigned receipt of `node` for no hits. */
function receiptOf(node: number): SearchReceipt {
  const summary = { count: 0, digest: '00'.repeat(16), busy: false, listing: 'whole', files: 1 } as const
  return { ...summary, provider: peerId(node), signature: new Uint8Array(64) }
}

/** Returns an id that the codec accepts as a PeerId: the base58 encoding of a sha2-256 multihash. */
export function peerId(node: number): string {
  return base58btc.encode(sha256(`node ${node}`).bytes).slice(1)
}

function sha256(text: string): Digest.Digest<0x12, number> {
  return Digest.create(0x12, hash('sha256', text, 'buffer'))
}

export class VirtualNetwork {
  now = 0
  readonly engines: SearchEngine<number>[]
  readonly sent: Sent[] = []
  readonly actions: Array<{ node: number; at: number; action: SearchAction<number> }> = []
  readonly answered = new Map<number, number>()
  readonly #options: NetworkOptions
  readonly #queue: Delivery[] = []
  readonly #down = new Set<string>()
  #order = 0

  constructor(options: NetworkOptions) {
    this.#options = options
    this.engines = Array.from(
      { length: options.nodes },
      (_, node) =>
        new SearchEngine<number>(
          {
            respond: (_text, _ownOnly, limit) => {
              this.answered.set(node, (this.answered.get(node) ?? 0) + 1)
              const count = Math.min(limit, options.sharers?.get(node) ?? 0)
              return Array.from({ length: count }, (_, i) => hitOf(node, i))
            },
            ...(options.hasReceipts && {
              respondWithReceipt: () => ({ hits: [], receipt: receiptOf(node) })
            }),
            sizeOf,
            random: seededRandom((options.seed ?? 1) * 1_000 + node)
          },
          0
        )
    )
    for (const [a, b] of options.edges) {
      this.engine(a).addNeighbour(b, 0)
      this.engine(b).addNeighbour(a, 0)
    }
  }

  engine(node: number): SearchEngine<number> {
    return this.engines[node] as SearchEngine<number>
  }

  ask(node: number, ask: Partial<FloodRequest<number>> = {}): string {
    const full = { text: 'file', ttl: 7, budget: 512, ownOnly: false, report: true, ...ask }
    const started = this.engine(node).startFlood(full, this.now)
    this.apply(node, started.actions)
    return started.id
  }

  cancel(node: number, id: string): void {
    this.apply(node, this.engine(node).cancel(id, this.now))
  }

  /** Breaks the node's links. Messages in flight are lost. */
  kill(node: number): void {
    for (const [a, b] of this.#options.edges) {
      if (a !== node && b !== node) continue
      this.#down.add(`${a} ${b}`).add(`${b} ${a}`)
      const other = a === node ? b : a
      this.apply(other, this.engine(other).removeNeighbour(node, this.now))
    }
  }

  /** Drops all further messages from the node, without notifying its neighbours. */
  mute(node: number): void {
    for (const [a, b] of this.#options.edges) {
      if (a === node) this.#down.add(`${a} ${b}`)
      if (b === node) this.#down.add(`${b} ${a}`)
    }
  }

  /** Runs until `until` (virtual ms), or until no message or deadline is pending. */
  run(until = Number.POSITIVE_INFINITY): void {
    for (;;) {
      const deadlines = this.engines.map(engine => engine.nextDeadline ?? Number.POSITIVE_INFINITY)
      const next = Math.min(this.#queue[0]?.at ?? Number.POSITIVE_INFINITY, ...deadlines)
      if (next === Number.POSITIVE_INFINITY || next > until) break
      this.now = next
      const delivery = this.#queue[0]
      if (delivery !== undefined && delivery.at <= next) {
        this.#queue.shift()
        this.#deliver(delivery)
      } else {
        this.engines.forEach((engine, node) => {
          this.apply(node, engine.tick(this.now))
        })
      }
    }
    if (until !== Number.POSITIVE_INFINITY) this.now = until
  }

  apply(node: number, actions: SearchAction<number>[]): void {
    for (const action of actions) {
      this.actions.push({ node, at: this.now, action })
      if (action.kind !== 'send') continue
      const { to, message } = action
      this.sent.push({ at: this.now, from: node, to, message })
      const latency = this.#options.latency?.(node, to) ?? 10
      this.#queue.push({ at: this.now + latency, from: node, to, message, order: this.#order++ })
      this.#queue.sort((a, b) => a.at - b.at || a.order - b.order)
    }
  }

  #deliver({ from, to, message }: Delivery): void {
    if (this.#down.has(`${from} ${to}`)) return
    this.apply(to, this.engine(to).onMessage(from, message, this.now))
  }

  messages(type: SearchMessage['type']): Sent[] {
    return this.sent.filter(({ message }) => message.type === type)
  }

  /** Counts all messages sent so far, as a flood report should count them. */
  totals(): Pick<FloodReport, 'queries' | 'answers' | 'bytes'> {
    return {
      queries: this.messages('query').length,
      answers: this.messages('hits').length + this.messages('report').length,
      bytes: this.sent.reduce((sum, { message }) => sum + sizeOf(message), 0)
    }
  }

  /** Returns the final report of the first query that ended at `node`. */
  report(node: number): FloodReport | undefined {
    for (const { node: at, action } of this.actions) {
      if (at === node && action.kind === 'ended') return action.report
    }
    return undefined
  }

  hitsAt(node: number): WireHit[] {
    return this.actions.flatMap(({ node: at, action }) =>
      at === node && action.kind === 'hits' ? action.hits : []
    )
  }

  strikes(): SearchAction<number>[] {
    return this.actions.map(({ action }) => action).filter(({ kind }) => kind === 'strike')
  }
}
