/**
 * How the searches of this node use the word index.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import { type EntryStore, type ParsedQuery, parseQuery } from '../../catalog/index.ts'
import { type LookupHandlers, type SearchIndex, wireQueryText } from '../../search/index.ts'
import {
  isIndexWord,
  lookupKeys,
  lookupWords,
  MAX_COUNTED_FREQUENCY,
  RemoteLookup,
  type WordFrequency,
  type WordKey,
  wordKey
} from '../../search/word-index/index.ts'
import type { IndexHit } from '../../wire/index-message.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { IndexPublishingOptions } from './index-publishing.ts'
import { IndexRun, type IndexRunOptions } from './index-run.ts'

/** Time of one server for an answer outside of a lookup, ms. */
const ASK_MS = 5_000

export interface IndexSearchOptions extends Pick<IndexPublishingOptions, 'links' | 'walkOptions' | 'signal'> {
  store: Pick<EntryStore, 'search'>
  clock: Clock
  isNeeded(): boolean
  /** Servers that can be asked, nearest to the key first. */
  nearest(key: WordKey): PeerKey[]
  /** Records of others that this node keeps under a key. */
  held(key: WordKey, query: ParsedQuery): IndexHit[]
  runOptions(signal: AbortSignal): Omit<IndexRunOptions, 'asking' | 'onDone' | 'text'>
}

export class IndexSearch implements SearchIndex {
  readonly #options: IndexSearchOptions
  /** Of the last query: counting its words costs the most of it. */
  #lastAsked: { query: ParsedQuery; words: string[]; text: string } | undefined

  constructor(options: IndexSearchOptions) {
    this.#options = options
  }

  get isNeeded(): boolean {
    return this.#options.isNeeded()
  }

  canLookUp(query: ParsedQuery, always: boolean): boolean {
    if (!always && !this.isNeeded) return false
    const word = query.wireWords.find(isIndexWord)
    return word !== undefined && this.#options.nearest(wordKey([word])).length > 0
  }

  known(query: ParsedQuery): IndexHit[] {
    const [word] = this.#asked(query).words
    return word === undefined ? [] : this.#options.held(wordKey([word]), query)
  }

  lookUp(query: ParsedQuery, handlers: LookupHandlers, signal: AbortSignal): IndexRun {
    const { nearest, walkOptions, runOptions, signal: stopping } = this.#options
    const { words, text } = this.#asked(query)
    const keys = lookupKeys(words, wordKey)
    const { space, timeoutMs, groupOf } = walkOptions(keys[0] as WordKey)
    const known = [...new Set(keys.flatMap(nearest))].filter(peer => !handlers.isLiar(peer))
    const run = runOptions(AbortSignal.any([signal, stopping()]))
    const lookup = new RemoteLookup<PeerKey, WordKey>({
      keys,
      space,
      known,
      timeoutMs,
      groupOf,
      hasEnough: handlers.hasEnough
    })
    return new IndexRun({
      ...run,
      now: handlers.now,
      isBlocked: peer => run.isBlocked?.(peer) === true || handlers.isLiar(peer),
      asking: lookup,
      text,
      onSent: handlers.onSent,
      onHits: handlers.onHits,
      onDone: () => handlers.onDone(lookup.holders)
    })
  }

  /** Asks one server, whatever is near to it. Rejects when there is no answer in time, or none of what it keeps. */
  async ask(
    peer: PeerKey,
    query: ParsedQuery,
    options: { signal: AbortSignal; onSent: (bytes: number) => void }
  ): Promise<{ hits: IndexHit[]; bytes: number }> {
    const { links, signal } = this.#options
    const [word = ''] = query.wireWords
    using limit = timeLimit(this.#options.clock, ASK_MS, options.signal, signal())
    const request = { type: 'find' as const, key: wordKey([word]), text: query.text }
    const { message, bytes } = await links.request(peer, request, { ...options, signal: limit.signal })
    if (message.type !== 'found') throw new Error(`${peer} declined`)
    return { hits: message.hits, bytes }
  }

  #asked(query: ParsedQuery): { words: string[]; text: string } {
    if (this.#lastAsked?.query !== query) {
      const { store, clock } = this.#options
      const frequency = wordFrequency(store, clock)
      this.#lastAsked = { query, words: lookupWords(query, frequency), text: wireQueryText(query, frequency) }
    }
    return this.#lastAsked
  }
}

/** How many of the known entries have a word: up to a number from which on it is just frequent. */
export function wordFrequency(store: Pick<EntryStore, 'search'>, clock: Clock): WordFrequency {
  return word => store.search(parseQuery(word, clock.now()), { limit: MAX_COUNTED_FREQUENCY }).offers.length
}
