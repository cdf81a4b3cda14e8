/**
 * Generates valid PeerIds, cids and paths on demand from the numbers of virtual nodes, words and files.
 */
import { hash } from 'node:crypto'
import { base58btc } from 'multiformats/bases/base58'
import { CID } from 'multiformats/cid'
import * as Digest from 'multiformats/hashes/digest'
import type { PeerKey } from '../base/ports.ts'
import type { Entry } from '../wire/entry.ts'
import { hash32 } from './hashed-random.ts'

/**
 * The prefix of an Ed25519 PeerId: an identity multihash of 36 bytes, the first four of which encode the key
 * type and length.
 */
const PEER_PREFIX = [0x00, 0x24, 0x08, 0x01, 0x12, 0x20]
const RAW_CODEC = 0x55
const SHA2_256 = 0x12
/**
 * The letters of generated words. Three syllables give enough words for the library, and never form a stop
 * word.
 */
const CONSONANTS = 'bdfghklmnprstvwz'
const VOWELS = 'aeiou'
const SYLLABLES = CONSONANTS.length * VOWELS.length
const MIME = 'audio/mpeg'
/** The latest modification time of a file, in ms since the epoch. Files are up to three years older. */
const NEWEST = 1_700_000_000_000
const MAX_AGE_MS = 3 * 365 * 86_400_000
const MEAN_BYTES = 4_000_000

export class SimulatedFileNames {
  readonly #seed: number
  readonly #peers = new Map<number, PeerKey>()
  readonly #nodes = new Map<PeerKey, number>()

  constructor(seed: number) {
    this.#seed = seed
  }

  /** Returns the multihash of a node's PeerId. */
  peerBytes(node: number): Uint8Array {
    const key = hash('sha256', `${this.#seed} node ${node}`, 'buffer')
    return Uint8Array.from([...PEER_PREFIX, ...key])
  }

  peerOf(node: number): PeerKey {
    let peer = this.#peers.get(node)
    if (peer === undefined) {
      peer = base58btc.encode(this.peerBytes(node)).slice(1)
      this.#peers.set(node, peer)
      this.#nodes.set(peer, node)
    }
    return peer
  }

  /** Returns the node number of a PeerId that `peerOf` has returned before. */
  nodeOf(peer: PeerKey): number | undefined {
    return this.#nodes.get(peer)
  }

  /** Returns the entry of a file. @param words - the word numbers of the file's name */
  entryOf(file: number, words: ArrayLike<number>): Entry {
    return this.#buildEntry(`file ${file}`, Array.from(words, wordFromId).join(' '), file)
  }

  /** Returns a fake entry, as sent by a spammer. */
  fakeEntry(liar: number, index: number, name: string): Entry {
    return this.#buildEntry(`fake ${liar} ${index}`, name, hash32(this.#seed, liar, index))
  }

  #buildEntry(content: string, name: string, number: number): Entry {
    const digest = hash('sha256', `${this.#seed} ${content}`, 'buffer')
    return {
      cid: CID.createV1(RAW_CODEC, Digest.create(SHA2_256, digest)).toString(),
      name,
      path: name,
      size: hash32(this.#seed, number, 1) % (2 * MEAN_BYTES),
      mime: MIME,
      modified: NEWEST - Math.floor((hash32(this.#seed, number, 2) / 2 ** 32) * MAX_AGE_MS)
    }
  }
}

/** Returns the six-letter word with this number. */
export function wordFromId(number: number): string {
  let rest = number
  let word = ''
  for (let i = 0; i < 3; i++) {
    const syllable = rest % SYLLABLES
    rest = Math.floor(rest / SYLLABLES)
    word += `${CONSONANTS[Math.floor(syllable / VOWELS.length)]}${VOWELS[syllable % VOWELS.length]}`
  }
  return word
}

/** Returns the number of a word: the inverse of `wordFromId`. */
export function wordToId(word: string): number {
  let number = 0
  for (let i = 2; i >= 0; i--) {
    const syllable =
      CONSONANTS.indexOf(word.charAt(2 * i)) * VOWELS.length + VOWELS.indexOf(word.charAt(2 * i + 1))
    number = number * SYLLABLES + syllable
  }
  return number
}
