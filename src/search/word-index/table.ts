/**
 * The routing table of known index servers. It holds many servers close to this node in the key space and
 * some from every other region, so that each response brings a lookup at least one bit closer.
 */
import { MAX_FAILED_SERVERS, MAX_SERVER_FAILURES, PEERS_PER_BUCKET } from './constants.ts'
import type { DistanceMetric } from './ports.ts'

export interface TableOptions<Peer, Key> {
  self: Peer
  space: DistanceMetric<Peer, Key>
  /** Returns the number of leading bits that a peer's position shares with this node's. */
  commonPrefixBits(peer: Peer): number
}

interface ServerState {
  /**
   * Whether this node has exchanged messages with the server, as opposed to learning of it from another peer.
   */
  isProven: boolean
  failures: number
}

export class ServerTable<Peer extends string | number, Key> {
  readonly #options: TableOptions<Peer, Key>
  readonly #buckets = new Map<number, Map<Peer, ServerState>>()
  /**
   * Servers that were removed after failing. They are remembered because other peers keep returning them for
   * a while. The oldest is evicted.
   */
  readonly #suspects = new Set<Peer>()

  constructor(options: TableOptions<Peer, Key>) {
    this.#options = options
  }

  get size(): number {
    let size = 0
    for (const bucket of this.#buckets.values()) size += bucket.size
    return size
  }

  *peers(): Generator<Peer> {
    for (const bucket of this.#buckets.values()) yield* bucket.keys()
  }

  /**
   * Adds a server, either contacted directly (`isProven`) or reported by a peer. Long-known servers are
   * preferred, because they tend to stay online.
   */
  add(peer: Peer, { isProven }: { isProven: boolean }): void {
    const { self, commonPrefixBits } = this.#options
    if (peer === self) return
    if (isProven) this.#suspects.delete(peer)
    else if (this.#suspects.has(peer)) return
    const bits = commonPrefixBits(peer)
    const bucket = this.#buckets.get(bits) ?? new Map<Peer, ServerState>()
    this.#buckets.set(bits, bucket)
    const known = bucket.get(peer)
    if (known !== undefined) {
      if (isProven) bucket.set(peer, { isProven, failures: 0 })
    } else if (bucket.size < PEERS_PER_BUCKET || (isProven && evictOne(bucket))) {
      bucket.set(peer, { isProven, failures: 0 })
    }
  }

  remove(peer: Peer): void {
    const bits = this.#options.commonPrefixBits(peer)
    const bucket = this.#buckets.get(bits)
    bucket?.delete(peer)
    if (bucket?.size === 0) this.#buckets.delete(bits)
  }

  /** Records a failed request. A server that was never contacted successfully is removed immediately. */
  onFailed(peer: Peer): void {
    const known = this.#buckets.get(this.#options.commonPrefixBits(peer))?.get(peer)
    if (known !== undefined) known.failures++
    if (known?.isProven === true && known.failures < MAX_SERVER_FAILURES) return
    this.remove(peer)
    this.#suspects.add(peer)
    if (this.#suspects.size > MAX_FAILED_SERVERS)
      this.#suspects.delete(this.#suspects.keys().next().value as Peer)
  }

  /**
   * Whether a server failed recently and has not been in contact since. It is not worth querying just because
   * another peer returns it.
   */
  hasFailedRecently(peer: Peer): boolean {
    return this.#suspects.has(peer)
  }

  /** Returns the `count` servers nearest to a key, nearest first. */
  nearest(key: Key, count: number): Peer[] {
    const { compare } = this.#options.space
    const nearest: Peer[] = []
    for (const peer of this.peers()) {
      const farthest = nearest[count - 1]
      if (farthest !== undefined && compare.call(this.#options.space, key, peer, farthest) >= 0) continue
      let at = Math.min(nearest.length, count - 1)
      for (; at > 0 && this.#options.space.compare(key, peer, nearest[at - 1] as Peer) < 0; at--)
        nearest[at] = nearest[at - 1] as Peer
      nearest[at] = peer
    }
    return nearest
  }
}

/**
 * Evicts one server that was never contacted or whose last request failed. Returns false if there is none.
 */
function evictOne<Peer>(bucket: Map<Peer, ServerState>): boolean {
  for (const [peer, { isProven, failures }] of bucket) {
    if (isProven && failures === 0) continue
    bucket.delete(peer)
    return true
  }
  return false
}
