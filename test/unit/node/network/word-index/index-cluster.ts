/**
 * An in-memory cluster of word-index nodes. Requests pass through the codec without latency, time is advanced
 * manually, and every node can reach every other.
 */
import { setImmediate as turn } from 'node:timers/promises'
import { seededRandom } from '../../../../../src/base/random.ts'
import { matches, parseQuery } from '../../../../../src/catalog/index.ts'
import { ResponseCpuBudget } from '../../../../../src/node/network/peers/response-cpu-budget.ts'
import type { IndexLinks, IndexReply, IndexServer } from '../../../../../src/node/network/word-index/ports.ts'
import { WordIndex } from '../../../../../src/node/network/word-index/word-index.ts'
import type { LookupHandlers } from '../../../../../src/search/index.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import {
  type AddressedPeer,
  decodeIndexMessage,
  encodeIndexMessage,
  type IndexHit,
  type IndexMessage
} from '../../../../../src/wire/index-message.ts'
import { tickingClock } from '../../../../support/manual-clock.ts'
import { MemoryEntryStore } from '../../../../support/memory-entry-store.ts'
import { peerId } from '../../../search/flood/virtual-network.ts'
import { cidOf } from '../../../wire/samples.ts'

export function entry(name: string, number = 0): Entry {
  const cid = cidOf(new Uint8Array(32).fill(number))
  return { cid, name, path: `share/${name}`, size: 1, mime: 'text/plain', modified: 0 }
}

export class IndexCluster {
  now = 1_000_000
  readonly nodes: WordIndex[] = []
  readonly links: ClusterLinks[] = []
  readonly stores: MemoryEntryStore[] = []
  readonly responseBudgets: ResponseCpuBudget[] = []
  readonly requests: IndexMessage[] = []
  /** The recipient of each request, in order. */
  readonly recipients: string[] = []
  /** The current and maximum number of concurrent store requests. */
  readonly storing = { now: 0, most: 0 }
  readonly catalogState = { complete: true, providers: 512 }
  readonly #tasks = new Map<() => void, number>()

  static async of(count: number): Promise<IndexCluster> {
    const cluster = new IndexCluster()
    for (let i = 0; i < count; i++) await cluster.add()
    return cluster
  }

  async add(): Promise<number> {
    const number = this.nodes.length
    const links = new ClusterLinks(number, this)
    const store = new MemoryEntryStore()
    const responseBudget = new ResponseCpuBudget(this.now)
    const node = new WordIndex({
      isBlocked: () => false,
      onRateAbuse: () => {},
      ignoresOthers: false,
      self: peerId(number),
      nickname: `n${number}`,
      links,
      store,
      neighbours: { onJoin: () => {}, onLeave: () => {} },
      catalogStatus: () => this.catalogState,
      responseBudget,
      clock: tickingClock(
        () => this.now,
        (ms, task) => {
          this.#tasks.set(task, ms)
          return () => this.#tasks.delete(task)
        }
      ),
      random: seededRandom(number + 1)
    })
    this.links.push(links)
    this.stores.push(store)
    this.responseBudgets.push(responseBudget)
    this.nodes.push(node)
    await node.start(new AbortController().signal)
    await node.setRole('server')
    for (const other of this.links) {
      other.discover(number)
      links.discover(other.number)
    }
    return number
  }

  share(node: number, ...entries: Entry[]): void {
    this.stores[node]?.putPage(peerId(node), `page ${entries[0]?.cid}`, entries)
    this.nodes[node]?.onEntriesChanged()
  }

  /** Advances the clock by `ms`, and lets pending requests complete. */
  async advance(ms: number): Promise<void> {
    const step = ms > 60_000 ? 5_000 : 500
    for (const end = this.now + ms; this.now < end;) {
      this.now += step
      for (const task of [...this.#tasks.keys()]) task()
      for (let i = 0; i < 6; i++) await turn()
    }
  }

  async lookUp(
    node: number,
    text: string,
    liars: readonly string[] = []
  ): Promise<{ names: string[]; holders: number; sent: number }> {
    const index = this.nodes[node] as WordIndex
    const query = parseQuery(text, this.now)
    const names = new Set<string>()
    const { promise, resolve } = Promise.withResolvers<number>()
    let sent = 0
    const handlers: LookupHandlers = {
      now: () => this.now,
      hasEnoughResults: () => false,
      isLiar: peer => liars.includes(peer),
      onSent: () => void sent++,
      onHits: (_from: string, hits: IndexHit[]) => {
        const matching = hits.filter(hit => matches(query, hit.entry))
        for (const hit of matching) names.add(hit.entry.name)
        return matching.length
      },
      onDone: resolve
    }
    const run = index.search.lookUp(query, handlers, new AbortController().signal)
    run.tick()
    let holders: number | undefined
    void promise.then(value => {
      holders = value
    })
    while (holders === undefined) {
      await turn()
      this.now += 50
      run.tick()
    }
    return { names: [...names].sort(), holders, sent }
  }

  records(node: number): number {
    return this.nodes[node]?.stats().records ?? 0
  }

  totalRecords(): number {
    return this.nodes.reduce((sum, _, i) => sum + this.records(i), 0)
  }
}

export class ClusterLinks implements IndexLinks {
  readonly number: number
  server: IndexServer | undefined
  isDead = false
  readonly #cluster: IndexCluster
  #onServer: (peer: string, isServer: boolean) => void = () => {}

  constructor(number: number, cluster: IndexCluster) {
    this.number = number
    this.#cluster = cluster
  }

  discover(other: number, isServer = true): void {
    if (other !== this.number) this.#onServer(peerId(other), isServer)
  }

  async serve(server: IndexServer | undefined): Promise<void> {
    this.server = server
  }

  async request(
    peer: string,
    message: IndexMessage,
    options: { signal: AbortSignal; onSent?: ((bytes: number) => void) | undefined }
  ): Promise<IndexReply> {
    const bytes = encodeIndexMessage(message)
    this.#cluster.requests.push(message)
    this.#cluster.recipients.push(peer)
    options.onSent?.(bytes.length)
    const { storing } = this.#cluster
    if (message.type === 'store') storing.most = Math.max(storing.most, ++storing.now)
    await turn()
    if (message.type === 'store') storing.now--
    const other = this.#cluster.links.find(({ number }) => peerId(number) === peer)
    if (other === undefined || other.isDead || other.server === undefined) throw new Error('nobody there')
    const response = other.server.respond(peerId(this.number), decodeIndexMessage(bytes))
    const reply = encodeIndexMessage(response)
    return { message: decodeIndexMessage(reply), bytes: reply.length }
  }

  isConnected(): boolean {
    return true
  }

  canReach(): boolean {
    return true
  }

  rttMs(): number {
    return 1
  }

  subnetOf(): undefined {
    return undefined
  }

  contactOf(peer: string): AddressedPeer {
    return { peer, addresses: ['/memory/x'] }
  }

  ownAddresses(): string[] {
    return ['/memory/x']
  }

  recordServerAddresses(): void {}

  async storeProviderAddresses(): Promise<void> {}

  async rememberedServers(): Promise<string[]> {
    return []
  }

  onPeerRole(handler: (peer: string, isServer: boolean) => void): void {
    this.#onServer = handler
  }
}
