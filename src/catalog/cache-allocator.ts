/**
 * Divides the catalog cache among providers. A provider's entries can displace only those of providers that
 * are more hops away.
 */
import type { PeerKey } from '../base/ports.ts'
import type { CacheLimits } from './cache-size.ts'

export interface CacheUsage {
  entries: number
  bytes: number
}

export const NO_USAGE: Readonly<CacheUsage> = { entries: 0, bytes: 0 }

export class CacheAllocator {
  readonly #limits: CacheLimits
  readonly #distanceOf: (provider: PeerKey) => number
  readonly #reserved = new Map<PeerKey, CacheUsage>()
  #total: CacheUsage = NO_USAGE

  constructor(limits: CacheLimits, distanceOf: (provider: PeerKey) => number) {
    this.#limits = limits
    this.#distanceOf = distanceOf
  }

  /**
   * Returns a predicate for whether `reserve` would succeed. It is valid until the next change, and cheap to
   * call for many providers.
   */
  fitPredicate(): (provider: PeerKey, size: CacheUsage) => boolean {
    const within = new Map<number, CacheUsage>()
    return (provider, size) => {
      if (size.entries > this.#limits.maxProviderEntries) return false
      const added = plus(size, this.#reserved.get(provider) ?? NO_USAGE, -1)
      if (this.#fits(plus(this.#total, added))) return true
      const distance = this.#distanceOf(provider)
      const staying = within.get(distance) ?? this.#reservedWithin(distance)
      within.set(distance, staying)
      return this.#fits(plus(staying, added))
    }
  }

  /**
   * Sets the catalog cache space reserved for a provider.
   *
   * @returns the evicted providers, or undefined if there is not enough capacity
   */
  reserve(provider: PeerKey, size: CacheUsage): PeerKey[] | undefined {
    if (!this.fitPredicate()(provider, size)) return undefined
    this.release(provider)
    this.#total = plus(this.#total, size)
    const evicted: PeerKey[] = []
    const farthestLast = this.#fits(this.#total)
      ? []
      : [...this.#reserved.keys()].sort((a, b) => this.#distanceOf(a) - this.#distanceOf(b))
    while (!this.#fits(this.#total)) {
      const farthest = farthestLast.pop() as PeerKey
      this.release(farthest)
      evicted.push(farthest)
    }
    this.#reserved.set(provider, size)
    return evicted
  }

  release(provider: PeerKey): void {
    this.#total = plus(this.#total, this.#reserved.get(provider) ?? NO_USAGE, -1)
    this.#reserved.delete(provider)
  }

  #reservedWithin(distance: number): CacheUsage {
    let sum = NO_USAGE
    for (const [provider, size] of this.#reserved)
      if (this.#distanceOf(provider) <= distance) sum = plus(sum, size)
    return sum
  }

  #fits({ entries, bytes }: CacheUsage): boolean {
    return entries <= this.#limits.maxEntries && bytes <= this.#limits.maxBytes
  }
}

function plus(a: CacheUsage, b: CacheUsage, sign = 1): CacheUsage {
  return { entries: a.entries + sign * b.entries, bytes: a.bytes + sign * b.bytes }
}
