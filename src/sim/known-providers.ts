/**
 * Whose entries a node knows when nothing changes any more: the rules of the catalog, applied to the whole network at
 * once instead of head by head. A test lets real catalogs exchange heads and pages until they rest, and compares.
 *
 * Near providers come first, each whole or not at all. Of the others, a node knows the heads of the largest.
 */
import { CACHE_LIMITS, type CacheLimits } from '../catalog/index.ts'
import { MAX_HEAD_HOPS } from '../wire/limits.ts'
import { hash32 } from './hashed-random.ts'
import type { Graph } from './topology.ts'

export interface KnownProvidersOptions {
  graph: Graph
  seed: number
  /** Entries that a node shares. */
  entriesOf: (node: number) => number
  /** Bytes that the catalog counts for one entry. */
  bytesPerEntry: number
  limits?: CacheLimits
}

export interface SimulatedHead {
  provider: number
  isCached: boolean
  hops: number
  /** The neighbour through which it is reached. */
  via: number
}

export class KnownProviders {
  readonly limits: CacheLimits
  readonly #options: KnownProvidersOptions
  /** Entries that fit. */
  readonly #capacity: number
  /** Node by node, a bit for each provider; those that a search asked for. */
  readonly #known = new Map<number, Uint32Array>()
  /** All providers, largest first. */
  #bySize: number[] | undefined
  /** Whom the walk under way has met: its number. */
  readonly #met: Uint32Array
  #walk = 0

  constructor(options: KnownProvidersOptions) {
    this.#options = options
    this.limits = options.limits ?? CACHE_LIMITS
    const { maxEntries, maxBytes } = this.limits
    this.#capacity = Math.min(maxEntries, maxBytes / options.bytesPerEntry)
    this.#met = new Uint32Array(options.graph.nodes)
  }

  /** Whether the entries of `provider` are in the catalog of `node`, or are its own. */
  isKnown(node: number, provider: number): boolean {
    const bits = this.#cacheOf(node)
    return ((bits[provider >>> 5]! >>> (provider & 31)) & 1) === 1
  }

  /** Own and cached ones. */
  entriesAt(node: number): number {
    return [node, ...this.knownTo(node)].reduce((sum, provider) => sum + this.#options.entriesOf(provider), 0)
  }

  /** Forgets what was worked out: a node takes a bit for every other one. */
  clear(): void {
    this.#known.clear()
  }

  /** Providers whose entries `node` keeps, nearest first. */
  knownTo(node: number): number[] {
    const smallest = this.#providers().at(-1)
    const entries = smallest === undefined ? Infinity : this.#options.entriesOf(smallest)
    if (entries > this.limits.maxProviderEntries) return []
    return this.#nearby(node, entries).flatMap(({ provider, isCached }) => (isCached ? provider : []))
  }

  /** The providers that `node` knows of: its neighbours, those that it caches, and the largest of the others. */
  headsAt(node: number): SimulatedHead[] {
    const { graph } = this.#options
    // In a large network the walk ends with the cache, and the other providers count as far away.
    const minRoom = this.#providers().length > this.limits.maxUncachedHeads ? 1 : 0
    const nearby = new Map(this.#nearby(node, minRoom).map(head => [head.provider, head]))
    const near = [...nearby.values()].filter(({ isCached, hops }) => isCached || hops === 1)
    const taken = new Set([node, ...near.map(({ provider }) => provider)])
    const neighbours = graph.neighboursOf(node)
    const largest = this.#providers()
      .values()
      .filter(provider => !taken.has(provider))
      .take(this.limits.maxUncachedHeads)
    const farOf = (provider: number): SimulatedHead => ({
      provider,
      isCached: false,
      hops: MAX_HEAD_HOPS,
      via: neighbours[provider % neighbours.length] as number
    })
    return neighbours.length === 0
      ? []
      : [...near, ...largest.map(provider => nearby.get(provider) ?? farOf(provider))]
  }

  #providers(): number[] {
    const { graph, entriesOf } = this.#options
    this.#bySize ??= Array.from({ length: graph.nodes }, (_, each) => each)
      .filter(each => entriesOf(each) > 0)
      .sort((a, b) => entriesOf(b) - entriesOf(a))
    return this.#bySize
  }

  #cacheOf(node: number): Uint32Array {
    let bits = this.#known.get(node)
    if (bits === undefined) {
      bits = new Uint32Array((this.#options.graph.nodes + 31) >>> 5)
      for (const provider of [node, ...this.knownTo(node)]) bits[provider >>> 5]! |= 1 << (provider & 31)
      this.#known.set(node, bits)
    }
    return bits
  }

  /**
   * Providers by distance, as far as pages travel, or until less than `minRoom` entries fit. The heads of equally far ones
   * come in another order at each node.
   */
  #nearby(node: number, minRoom = 0): SimulatedHead[] {
    const { graph, seed, entriesOf } = this.#options
    const walk = ++this.#walk
    const heads: SimulatedHead[] = []
    let room = this.#capacity
    let ring = Array.from(graph.neighboursOf(node), via => ({ provider: via, via }))
    for (const provider of [node, ...graph.neighboursOf(node)]) this.#met[provider] = walk
    for (let hops = 1; hops <= MAX_HEAD_HOPS && ring.length > 0; hops++) {
      for (let i = 0; i < ring.length; i++) {
        const j = i + (hash32(seed, node, i) % (ring.length - i))
        const drawn = ring[j]!
        ring[j] = ring[i]!
        ring[i] = drawn
        const entries = entriesOf(drawn.provider)
        const isCached = entries <= Math.min(room, this.limits.maxProviderEntries)
        if (entries > 0) heads.push({ ...drawn, isCached, hops })
        if (isCached) room -= entries
        if (room < minRoom && hops > 1) return heads
      }
      const next: typeof ring = []
      for (const { provider: from, via } of ring)
        for (const provider of graph.neighboursOf(from)) {
          if (this.#met[provider] !== walk) next.push({ provider, via })
          this.#met[provider] = walk
        }
      ring = next
    }
    return heads
  }
}
