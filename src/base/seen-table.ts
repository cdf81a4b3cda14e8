/**
 * Remembers keys for a limited time, in bounded space.
 *
 * New keys go into the young generation. When that is full or old enough, it replaces the old generation,
 * which is discarded. So a key survives exactly one rotation, and eviction costs nothing per key. After
 * gtk-gnutella's `core/dh.c`.
 */
export class SeenTable<K, V> {
  readonly #lifetimeMs: number
  readonly #capacity: number
  #young = new Map<K, V>()
  #old = new Map<K, V>()
  #rotatedAt: number

  /**
   * Retains a key for at least `lifetimeMs`, unless more than `capacity / 2` keys are set within that time.
   */
  constructor(options: { lifetimeMs: number; capacity: number }, now: number) {
    this.#lifetimeMs = options.lifetimeMs
    this.#capacity = options.capacity
    this.#rotatedAt = now
  }

  get size(): number {
    return this.#young.size + this.#old.size
  }

  get(key: K): V | undefined {
    return this.#young.get(key) ?? this.#old.get(key)
  }

  set(key: K, value: V, now: number): void {
    if (this.#young.size >= this.#capacity / 2 || now - this.#rotatedAt >= this.#lifetimeMs) {
      this.#old = this.#young
      this.#young = new Map()
      this.#rotatedAt = now
    }
    this.#old.delete(key)
    this.#young.set(key, value)
  }
}
