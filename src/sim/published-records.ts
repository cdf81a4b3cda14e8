/**
 * Computes which words of its files a node publishes, by applying the publisher's rules directly. A test
 * compares it with the real publisher.
 */
import {
  MAX_ENTRIES_TO_ALLOW_PUBLISHING,
  MAX_ITEMS_PER_KEY,
  MAX_PUBLISHED_ITEMS,
  MAX_PUBLISHED_KEYS,
  MAX_WORDS_PER_ENTRY,
  rarestFirst
} from '../search/word-index/index.ts'
import { uniform } from './hashed-random.ts'
import { type SimLibrary, WORDS_PER_FILE } from './library.ts'
import { wordFromId } from './simulated-file-names.ts'

/** Files that a node publishes under each word. */
type Publications = ReadonlyMap<number, ReadonlySet<number>>

export class PublishedRecords {
  readonly #library: SimLibrary
  /**
   * The files published under each word, for nodes that share enough to approach a publishing limit; 'all' if
   * a node reaches no limit.
   */
  readonly #large = new Map<number, Publications | 'all'>()

  constructor(library: SimLibrary) {
    this.#library = library
  }

  /** Returns the fraction of its files that a node publishes. */
  publishedFractionOf(node: number): number {
    const size = this.#library.fileCountOf(node)
    return size > MAX_ENTRIES_TO_ALLOW_PUBLISHING ? 0 : Math.min(1, MAX_PUBLISHED_ITEMS / size)
  }

  has(node: number, word: number, file: number): boolean {
    if (this.#library.fileCountOf(node) > MAX_ENTRIES_TO_ALLOW_PUBLISHING) return false
    // For a sampled library, only the probability of publication is known. It is slightly understated,
    // because it assumes that no word occurs in two file names.
    if (this.#library.scale > 1) {
      const words = WORDS_PER_FILE * Math.min(MAX_PUBLISHED_ITEMS, this.#library.fileCountOf(node))
      return (
        uniform(0, node, file) < this.publishedFractionOf(node) &&
        uniform(1, node, word) * words < MAX_PUBLISHED_KEYS
      )
    }
    const files = this.#library.filesOf(node)
    if (files.length <= MAX_ITEMS_PER_KEY && files.length * WORDS_PER_FILE <= MAX_PUBLISHED_KEYS) return true
    let published = this.#large.get(node)
    if (published === undefined) {
      published = fits(this.#library, files) ? 'all' : publicationsOf(this.#library, files)
      this.#large.set(node, published)
    }
    return published === 'all' || published.get(word)?.has(file) === true
  }
}

function fits(library: SimLibrary, files: Uint32Array): boolean {
  if (files.length > MAX_PUBLISHED_ITEMS) return false
  const counts = new Map<number, number>()
  for (const file of files)
    for (const word of library.wordsOf(file)) counts.set(word, (counts.get(word) ?? 0) + 1)
  return counts.size <= MAX_PUBLISHED_KEYS && counts.values().every(count => count <= MAX_ITEMS_PER_KEY)
}

/**
 * Selects the rarest word of every file first, then the second rarest, and so on, because the limits may not
 * allow all words.
 */
function publicationsOf(library: SimLibrary, all: Uint32Array): Publications {
  const files = all.subarray(0, MAX_PUBLISHED_ITEMS)
  const counts = new Map<string, number>()
  const numbers = new Map<string, number>()
  for (const file of files) {
    for (const word of library.wordsOf(file)) {
      const text = wordFromId(word)
      numbers.set(text, word)
      counts.set(text, (counts.get(text) ?? 0) + 1)
    }
  }
  const chosen = Array.from(files, file =>
    rarestFirst(Array.from(library.wordsOf(file), wordFromId), word => counts.get(word) ?? 0)
  )
  const published = new Map<number, Set<number>>()
  for (let rank = 0; rank < Math.min(WORDS_PER_FILE, MAX_WORDS_PER_ENTRY); rank++) {
    for (const [i, words] of chosen.entries()) {
      const word = numbers.get(words[rank] as string) as number
      const known = published.get(word)
      if (known === undefined && published.size < MAX_PUBLISHED_KEYS)
        published.set(word, new Set([files[i] as number]))
      else if (known !== undefined && known.size < MAX_ITEMS_PER_KEY) known.add(files[i] as number)
    }
  }
  return published
}
