/**
 * Computes which providers each node has cached in the steady state, by applying the catalog's rules to the
 * whole network instead of simulating each exchange of catalog heads. A test compares the result with real
 * catalogs that exchange heads and pages until they converge.
 *
 * The nearest providers are cached first, each completely or not at all. A node also knows the heads of the
 * largest uncached providers.
 */
import { CACHE_LIMITS, type CacheLimits } from '../catalog/index.ts'
import { MAX_HEAD_HOPS } from '../wire/limits.ts'
import { hash32 } from './hashed-random.ts'
import type { Graph } from './topology.ts'

export interface KnownProvidersOptions {
  graph: Graph
  seed: number
  /** Returns the number of entries that a node shares. */
  entriesOf: (node: number) => number
  /** The size that the catalog counts for one entry, in bytes. */
  bytesPerEntry: number
  limits?: CacheLimits
}

export interface SimulatedHead {
  provider: number
  isCached: boolean
  hops: number
  /** The neighbour through which the provider is reached. */
  via: number
}

export class KnownProviders {
  readonly limits: CacheLimits
  readonly #options: KnownProvidersOptions
  /** The number of entries that fit in a node's cache. */
  readonly #capacity: number
  /** A bitset of cached providers per node, computed on demand. */
  readonly #known = new Map<number, Uint32Array>()
  /** All providers, largest first. */
  #bySize: number[] | undefined
  /** For each node, the number of the last graph traversal that visited it. */
  readonly #visited: Uint32Array
  #walk = 0

  constructor(options: KnownProvidersOptions) {
    this.#options = options
    this.limits = options.limits ?? CACHE_LIMITS
    const { maxEntries, maxBytes } = this.limits
    this.#capacity = Math.min(maxEntries, maxBytes / options.bytesPerEntry)
    this.#visited = new Uint32Array(options.graph.nodes)
  }

  /** Whether the entries of `provider` are in the catalog of `node`, or are its own. */
  isKnown(node: number, provider: number): boolean {
    const bits = this.#cacheOf(node)
    return ((bits[provider >>> 5]! >>> (provider & 31)) & 1) === 1
  }

  /** Returns the number of entries that `node` shares or caches. */
  entryCountAt(node: number): number {
    return [node, ...this.providersCachedBy(node)].reduce(
      (sum, provider) => sum + this.#options.entriesOf(provider),
      0
    )
  }

  /** Frees each node's bitset of cached providers, which take one bit per pair of nodes. */
  clear(): void {
    this.#known.clear()
  }

  /** Returns the providers whose entries `node` caches, nearest first. */
  providersCachedBy(node: number): number[] {
    const smallest = this.#providers().at(-1)
    const entries = smallest === undefined ? Infinity : this.#options.entriesOf(smallest)
    if (entries > this.limits.maxProviderEntries) return []
    return this.#findNearbyProviders(node, entries).flatMap(({ provider, isCached }) =>
      isCached ? provider : []
    )
  }

  /**
   * Returns the providers that `node` knows of: its neighbours, the cached providers, and the largest of the
   * others.
   */
  headsAt(node: number): SimulatedHead[] {
    const { graph } = this.#options
    // In a large network the traversal stops once the cache is full, and the remaining providers count as
    // distant.
    const minFree = this.#providers().length > this.limits.maxUncachedHeads ? 1 : 0
    const nearby = new Map(this.#findNearbyProviders(node, minFree).map(head => [head.provider, head]))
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
      for (const provider of [node, ...this.providersCachedBy(node)])
        bits[provider >>> 5]! |= 1 << (provider & 31)
      this.#known.set(node, bits)
    }
    return bits
  }

  /**
   * Returns providers by hop count, up to `MAX_HEAD_HOPS` or until the cache has space for fewer than
   * `minFree` entries. Providers at equal distance are shuffled differently for each node.
   */
  #findNearbyProviders(node: number, minFree: number): SimulatedHead[] {
    const { graph, seed, entriesOf } = this.#options
    const walk = ++this.#walk
    const heads: SimulatedHead[] = []
    let free = this.#capacity
    let ring = Array.from(graph.neighboursOf(node), via => ({ provider: via, via }))
    for (const provider of [node, ...graph.neighboursOf(node)]) this.#visited[provider] = walk
    for (let hops = 1; hops <= MAX_HEAD_HOPS && ring.length > 0; hops++) {
      for (let i = 0; i < ring.length; i++) {
        const j = i + (hash32(seed, node, i) % (ring.length - i))
        const drawn = ring[j]!
        ring[j] = ring[i]!
        ring[i] = drawn
        const entries = entriesOf(drawn.provider)
        const isCached = entries <= Math.min(free, this.limits.maxProviderEntries)
        if (entries > 0) heads.push({ ...drawn, isCached, hops })
        if (isCached) free -= entries
        if (free < minFree && hops > 1) return heads
      }
      const next: typeof ring = []
      for (const { provider: from, via } of ring)
        for (const provider of graph.neighboursOf(from)) {
          if (this.#visited[provider] !== walk) next.push({ provider, via })
          this.#visited[provider] = walk
        }
      ring = next
    }
    return heads
  }
}
