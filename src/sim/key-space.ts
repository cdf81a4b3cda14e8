/**
 * The positions of nodes and words in the index key space. It uses the first 64 bits of the real keys, which
 * is enough to distinguish a million nodes. Departed nodes are included, because other nodes still remember
 * them.
 */
import { hash } from 'node:crypto'
import { binarySearchFirst } from '../base/binary-search-first.ts'
import type { DistanceMetric, KeyWords } from '../search/word-index/index.ts'
import { wordKey } from '../search/word-index/index.ts'
import { wordFromId } from './simulated-file-names.ts'

/**
 * The length of a key prefix in bits, chosen to fit in one 32-bit integer. In a network of a million nodes,
 * nearest neighbours share about 20 bits.
 */
export const PREFIX_BITS = 32

export class KeySpace implements DistanceMetric<number, number> {
  readonly #high: Uint32Array
  readonly #low: Uint32Array
  /** The servers sorted by position and, in `#sorted`, the high halves of their positions in that order. */
  readonly #order: Uint32Array
  readonly #sorted: Uint32Array
  /** The high and the low half of each key, indexed by key number. */
  readonly #keys: number[] = []
  readonly #keyNumbers = new Map<string, number>()

  /** @param idOf - returns the multihash of a node's PeerId */
  constructor(nodes: number, idOf: (node: number) => Uint8Array, isServer: (node: number) => boolean) {
    this.#high = new Uint32Array(nodes)
    this.#low = new Uint32Array(nodes)
    for (let node = 0; node < nodes; node++) {
      const position = hash('sha256', idOf(node), 'buffer')
      this.#high[node] = position.readUInt32BE(0)
      this.#low[node] = position.readUInt32BE(4)
    }
    this.#order = Uint32Array.from({ length: nodes }, (_, node) => node).filter(isServer)
    this.#order.sort((a, b) => this.#high[a]! - this.#high[b]! || this.#low[a]! - this.#low[b]!)
    this.#sorted = this.#order.map(node => this.#high[node] as number)
  }

  /** Returns the key number of a word or a pair of words. */
  keyOf(words: readonly number[]): number {
    const texts: KeyWords = words.map(wordFromId)
    const name = [...texts].sort().join(' ')
    let key = this.#keyNumbers.get(name)
    if (key === undefined) {
      const digest = Buffer.from(wordKey(texts), 'hex')
      key = this.#keys.push(digest.readUInt32BE(0), digest.readUInt32BE(4)) - 2
      this.#keyNumbers.set(name, key)
    }
    return key
  }

  compare(key: number, a: number, b: number): number {
    const high = this.#keys[key] as number
    const difference = ((this.#high[a]! ^ high) >>> 0) - ((this.#high[b]! ^ high) >>> 0)
    if (difference !== 0) return difference
    const low = this.#keys[key + 1] as number
    return ((this.#low[a]! ^ low) >>> 0) - ((this.#low[b]! ^ low) >>> 0)
  }

  /** Returns the first 32 bits of a key. */
  keyPrefix(key: number): number {
    return this.#keys[key] as number
  }

  prefixOf(node: number): number {
    return this.#high[node] as number
  }

  /** Returns the servers whose positions begin with the first `bits` bits of `prefix`. */
  serversWithPrefix(prefix: number, bits: number): Uint32Array {
    if (bits === 0) return this.#order
    const shift = PREFIX_BITS - bits
    const from = (prefix >>> shift) * 2 ** shift
    return this.#order.subarray(this.#firstIndexAtOrAfter(from), this.#firstIndexAtOrAfter(from + 2 ** shift))
  }

  #firstIndexAtOrAfter(position: number): number {
    return binarySearchFirst(this.#sorted.length, i => (this.#sorted[i] as number) >= position)
  }
}

/** Returns the number of leading bits that two prefixes share. */
export function commonPrefixBits(a: number, b: number): number {
  return Math.clz32(a ^ b)
}
