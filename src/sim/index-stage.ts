/**
 * The simulated index stage of one search: drives the node's real lookup code, and simulates the responses of
 * the queried servers.
 */
import type { ParsedQuery } from '../catalog/index.ts'
import type { LookupHandlers } from '../search/index.ts'
import {
  lookupKeys,
  lookupWords,
  MAX_WALK_CANDIDATES,
  RemoteLookup,
  requestTimeoutMs,
  WORD_FREQUENCY_CAP
} from '../search/word-index/index.ts'
import type { QueryMatches } from './query-matches.ts'
import type { RequestSimulator } from './request-simulator.ts'
import { queryServer, type ServerResponse } from './server-query.ts'
import { wordToId } from './simulated-file-names.ts'

export interface IndexStageOptions {
  requests: RequestSimulator
  query: ParsedQuery
  matches: QueryMatches
  handlers: LookupHandlers
  signal: AbortSignal
}

/** The number of servers that an index lookup starts with, as in the real node. */
const KNOWN_SERVERS = MAX_WALK_CANDIDATES / 2

export class IndexStage {
  readonly #options: IndexStageOptions
  readonly #lookup: RemoteLookup<number, number>
  readonly #wordsOfKey = new Map<number, readonly number[]>()
  #hasEnded = false

  constructor(options: IndexStageOptions) {
    const { requests, query, handlers } = options
    const { world, requester } = requests
    const { keySpace, contacts } = world.index
    this.#options = options
    const frequency = (word: string): number =>
      world.wordFrequencyAt(requester, wordToId(word), WORD_FREQUENCY_CAP)
    const keys = lookupKeys(lookupWords(query, frequency).map(wordToId), words => {
      const key = keySpace.keyOf(words)
      this.#wordsOfKey.set(key, words)
      return key
    })
    const known = [...new Set(keys.flatMap(key => contacts.nearest(requester, key, KNOWN_SERVERS)))]
    const timeoutMs = (peer: number): number => requestTimeoutMs(requests.linkTo(peer))
    this.#lookup = new RemoteLookup({
      keys,
      space: keySpace,
      known,
      timeoutMs,
      groupOf: undefined,
      hasEnoughResults: handlers.hasEnoughResults
    })
  }

  /** Sends the requests that are due. Call it once at the start, and then periodically. */
  tick(): void {
    const { requests, query, matches, handlers, signal } = this.#options
    if (this.#hasEnded || signal.aborted) return
    for (const { peer, key } of this.#lookup.next(requests.now)) {
      const keyWords = this.#wordsOfKey.get(key) ?? []
      queryServer(
        requests,
        peer,
        { query, matches, keyWords },
        {
          onSent: handlers.onSent,
          onResponse: (response, bytes) => this.#onResponse(peer, key, response, bytes)
        }
      )
    }
    if (!this.#lookup.isDone) return
    this.#hasEnded = true
    handlers.onDone(this.#lookup.completeResponseCount)
  }

  #onResponse(peer: number, key: number, { hits, full, closer }: ServerResponse, bytes: number): void {
    const { requests, handlers } = this.#options
    const found = handlers.onHits(requests.world.names.peerOf(peer), hits, bytes)
    this.#lookup.onResponse(peer, key, { found, full, closer })
    this.tick()
  }
}
