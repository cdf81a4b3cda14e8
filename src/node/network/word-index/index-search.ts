/**
 * Looks up this node's searches in the word index.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { type EntryStore, type ParsedQuery, parseQuery } from '../../../catalog/index.ts'
import { type LookupHandlers, type SearchIndex, wireQueryText } from '../../../search/index.ts'
import {
  isIndexWord,
  lookupKeys,
  lookupWords,
  RemoteLookup,
  WORD_FREQUENCY_CAP,
  type WordFrequency,
  type WordKey,
  wordKey
} from '../../../search/word-index/index.ts'
import type { IndexHit } from '../../../wire/index-message.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { IndexPublishingOptions } from './index-publishing.ts'
import { IndexQueryRunner, type IndexQueryRunnerOptions } from './index-query-runner.ts'

/** The timeout of a direct request to one server, outside a lookup, in ms. */
const REQUEST_TIMEOUT_MS = 5_000

export interface IndexSearchOptions extends Pick<IndexPublishingOptions, 'links' | 'walkOptions' | 'signal'> {
  store: Pick<EntryStore, 'search'>
  clock: Clock
  isNeeded(): boolean
  /** Returns the servers that can be queried, nearest to the key first. */
  nearestServers(key: WordKey): PeerKey[]
  /** Returns the matching records that this node stores for other peers under `key`. */
  storedHits(key: WordKey, query: ParsedQuery): IndexHit[]
  runOptions(signal: AbortSignal): Omit<IndexQueryRunnerOptions, 'query' | 'onDone' | 'text'>
}

export class IndexSearch implements SearchIndex {
  readonly #options: IndexSearchOptions
  /**
   * The lookup words and wire text of the last query, cached because counting word frequencies is expensive.
   */
  #lastPrepared: { query: ParsedQuery; words: string[]; text: string } | undefined

  constructor(options: IndexSearchOptions) {
    this.#options = options
  }

  get isNeeded(): boolean {
    return this.#options.isNeeded()
  }

  canLookUp(query: ParsedQuery, always: boolean): boolean {
    if (!always && !this.isNeeded) return false
    const word = query.wireWords.find(isIndexWord)
    return word !== undefined && this.#options.nearestServers(wordKey([word])).length > 0
  }

  localHits(query: ParsedQuery): IndexHit[] {
    const [word] = this.#prepare(query).words
    return word === undefined ? [] : this.#options.storedHits(wordKey([word]), query)
  }

  lookUp(query: ParsedQuery, handlers: LookupHandlers, signal: AbortSignal): IndexQueryRunner {
    const { nearestServers, walkOptions, runOptions, signal: stopping } = this.#options
    const { words, text } = this.#prepare(query)
    const keys = lookupKeys(words, wordKey)
    const { space, timeoutMs, groupOf } = walkOptions(keys[0] as WordKey)
    const known = [...new Set(keys.flatMap(nearestServers))].filter(peer => !handlers.isLiar(peer))
    const run = runOptions(AbortSignal.any([signal, stopping()]))
    const lookup = new RemoteLookup<PeerKey, WordKey>({
      keys,
      space,
      known,
      timeoutMs,
      groupOf,
      hasEnoughResults: handlers.hasEnoughResults
    })
    return new IndexQueryRunner({
      ...run,
      now: handlers.now,
      isBlocked: peer => run.isBlocked(peer) || handlers.isLiar(peer),
      query: lookup,
      text,
      onSent: handlers.onSent,
      onHits: handlers.onHits,
      onDone: () => handlers.onDone(lookup.completeResponseCount)
    })
  }

  /**
   * Queries one index server directly, regardless of its XOR distance from the key. Rejects if the server
   * times out or declines.
   */
  async request(
    peer: PeerKey,
    query: ParsedQuery,
    options: { signal: AbortSignal; onSent: (bytes: number) => void }
  ): Promise<{ hits: IndexHit[]; bytes: number }> {
    const { links, signal } = this.#options
    const [word = ''] = query.wireWords
    using limit = timeLimit(this.#options.clock, REQUEST_TIMEOUT_MS, options.signal, signal())
    const request = { type: 'find' as const, key: wordKey([word]), text: query.text }
    const { message, bytes } = await links.request(peer, request, { ...options, signal: limit.signal })
    if (message.type !== 'found') throw new Error(`${peer} declined`)
    return { hits: message.hits, bytes }
  }

  #prepare(query: ParsedQuery): { words: string[]; text: string } {
    if (this.#lastPrepared?.query !== query) {
      const { store, clock } = this.#options
      const frequency = wordFrequency(store, clock)
      this.#lastPrepared = {
        query,
        words: lookupWords(query, frequency),
        text: wireQueryText(query, frequency)
      }
    }
    return this.#lastPrepared
  }
}

/** Returns a function that counts the known entries containing a word, up to `WORD_FREQUENCY_CAP`. */
export function wordFrequency(store: Pick<EntryStore, 'search'>, clock: Clock): WordFrequency {
  return word => store.search(parseQuery(word, clock.now()), { limit: WORD_FREQUENCY_CAP }).matches.length
}
