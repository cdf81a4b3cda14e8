/**
 * Positions in the key space of the index. A position has 32 bytes, and the distance between two is their
 * XOR.
 */
import { hash } from 'node:crypto'
import type { PeerKey } from '../../base/ports.ts'
import { peerToBytes } from '../../wire/ids.ts'
import type { DistanceMetric } from './ports.ts'

/** A word index key, in hex. */
export type WordKey = string

/** The words of one key: a single word or a pair. */
export type KeyWords = readonly string[]

/**
 * The maximum number of cached peer positions, which is more than the number of servers that a node knows.
 */
const MAX_CACHED_POSITIONS = 16_384
const KEY_BYTES = 32

/** Returns the key of a word, or of a pair of words in either order. */
export function wordKey(words: KeyWords): WordKey {
  return hash('sha256', `p2pnode/1/${[...words].sort().join(' ')}`, 'hex')
}

/** Returns a peer's position in the key space. As in Kademlia, it is the sha2-256 of its multihash. */
export function peerPosition(peer: PeerKey): Uint8Array {
  return hash('sha256', peerToBytes(peer), 'buffer')
}

/** The XOR distance metric over real peer ids and word keys. */
export class XorSpace implements DistanceMetric<PeerKey, WordKey> {
  readonly #self: Uint8Array
  readonly #positions = new Map<PeerKey, Uint8Array>()
  #key: WordKey = ''
  #keyBytes: Uint8Array = new Uint8Array(KEY_BYTES)

  constructor(self: PeerKey) {
    this.#self = peerPosition(self)
  }

  /** This node's position, as a key. */
  get selfKey(): WordKey {
    return Buffer.from(this.#self).toString('hex')
  }

  compare(key: WordKey, a: PeerKey, b: PeerKey): number {
    const target = this.#bytesOf(key)
    const [x, y] = [this.#positionOf(a), this.#positionOf(b)]
    for (let i = 0; i < KEY_BYTES; i++) {
      const at = target[i] as number
      const difference = ((x[i] as number) ^ at) - ((y[i] as number) ^ at)
      if (difference !== 0) return difference
    }
    return 0
  }

  /** Returns the number of leading bits that a peer's position shares with this node's. */
  commonPrefixBits(peer: PeerKey): number {
    const position = this.#positionOf(peer)
    for (let i = 0; i < KEY_BYTES; i++) {
      const difference = (position[i] as number) ^ (this.#self[i] as number)
      if (difference !== 0) return i * 8 + Math.clz32(difference) - 24
    }
    return KEY_BYTES * 8
  }

  #positionOf(peer: PeerKey): Uint8Array {
    const known = this.#positions.get(peer)
    if (known !== undefined) return known
    if (this.#positions.size >= MAX_CACHED_POSITIONS) this.#positions.clear()
    const position = peerPosition(peer)
    this.#positions.set(peer, position)
    return position
  }

  #bytesOf(key: WordKey): Uint8Array {
    if (key !== this.#key) {
      this.#keyBytes = Buffer.from(key, 'hex')
      this.#key = key
    }
    return this.#keyBytes
  }
}
