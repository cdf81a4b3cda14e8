/**
 * Computes the steady-state routing table of index servers for each node. A bucket holds all servers in its
 * range if there are few, and otherwise a random 64. A test compares it with the real node's table.
 */
import { PEERS_PER_BUCKET } from '../search/word-index/index.ts'
import type { Churn } from './churn.ts'
import { hash32 } from './hashed-random.ts'
import { commonPrefixBits, type KeySpace, PREFIX_BITS } from './key-space.ts'

export class RoutingTables {
  readonly #keySpace: KeySpace
  readonly #churn: Churn
  readonly #seed: number

  constructor(options: { places: KeySpace; churn: Churn; seed: number }) {
    this.#keySpace = options.places
    this.#churn = options.churn
    this.#seed = options.seed
  }

  /** Returns the `count` servers known to `node` that are nearest to a key, nearest first. */
  nearest(node: number, key: number, count: number): number[] {
    const own = this.#keySpace.prefixOf(node)
    const shared = commonPrefixBits(own, this.#keySpace.keyPrefix(key))
    // The nearest servers share at least one more bit with the key than the node does. Next come those that
    // share as many bits, from all deeper buckets, and then, bucket by bucket, those that share fewer.
    const found = this.bucket(node, shared)
    if (found.length < count) {
      for (let bits = shared + 1; bits < PREFIX_BITS; bits++) found.push(...this.bucket(node, bits))
    }
    for (let bits = shared - 1; bits >= 0 && found.length < count; bits--)
      found.push(...this.bucket(node, bits))
    return found.sort((a, b) => this.#keySpace.compare(key, a, b)).slice(0, count)
  }

  /** Returns the servers known to `node` that share exactly `bits` leading bits with it. */
  bucket(node: number, bits: number): number[] {
    const own = this.#keySpace.prefixOf(node)
    const flipped = (own ^ (1 << (PREFIX_BITS - 1 - bits))) >>> 0
    const members = this.#keySpace.serversWithPrefix(flipped, bits + 1)
    if (members.length <= PEERS_PER_BUCKET)
      return [...members].filter(peer => this.#churn.remembers(node, peer))
    const picked = new Set<number>()
    for (let i = 0; picked.size < PEERS_PER_BUCKET && i < 4 * PEERS_PER_BUCKET; i++) {
      const peer = members[hash32(this.#seed, node * PREFIX_BITS + bits, i) % members.length] as number
      if (this.#churn.remembers(node, peer)) picked.add(peer)
    }
    return [...picked]
  }
}
