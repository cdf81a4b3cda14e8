/**
 * The index stage of one search: drives the node's own lookup, and has the servers answer that it asks.
 */
import type { ParsedQuery } from '../catalog/index.ts'
import type { LookupHandlers } from '../search/index.ts'
import {
  lookupKeys,
  lookupWords,
  MAX_COUNTED_FREQUENCY,
  MAX_WALK_CANDIDATES,
  RemoteLookup,
  requestTimeoutMs
} from '../search/word-index/index.ts'
import type { QueryMatches } from './query-matches.ts'
import type { Requests } from './requests.ts'
import { queryServer, type ServerResponse } from './server-query.ts'
import { wordNumber } from './virtual-names.ts'

export interface IndexStageOptions {
  requests: Requests
  query: ParsedQuery
  matches: QueryMatches
  handlers: LookupHandlers
  signal: AbortSignal
}

/** As the node's shell has it: servers that a walk begins with. */
const KNOWN_SERVERS = MAX_WALK_CANDIDATES / 2

export class IndexStage {
  readonly #options: IndexStageOptions
  readonly #lookup: RemoteLookup<number, number>
  readonly #wordsOfKey = new Map<number, readonly number[]>()
  #hasEnded = false

  constructor(options: IndexStageOptions) {
    const { requests, query, handlers } = options
    const { world, asker } = requests
    const { places, contacts } = world.index
    this.#options = options
    const frequency = (word: string): number =>
      world.frequencyAt(asker, wordNumber(word), MAX_COUNTED_FREQUENCY)
    const keys = lookupKeys(lookupWords(query, frequency).map(wordNumber), words => {
      const key = places.keyOf(words)
      this.#wordsOfKey.set(key, words)
      return key
    })
    const known = [...new Set(keys.flatMap(key => contacts.nearest(asker, key, KNOWN_SERVERS)))]
    const timeoutMs = (peer: number): number => requestTimeoutMs(requests.link(peer))
    this.#lookup = new RemoteLookup({
      keys,
      space: places,
      known,
      timeoutMs,
      groupOf: undefined,
      hasEnough: handlers.hasEnough
    })
  }

  /** Call it at first, and now and then. */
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
          onAnswered: (answer, bytes) => this.#onAnswered(peer, key, answer, bytes)
        }
      )
    }
    if (!this.#lookup.isDone) return
    this.#hasEnded = true
    handlers.onDone(this.#lookup.holders)
  }

  #onAnswered(peer: number, key: number, { hits, full, closer }: ServerResponse, bytes: number): void {
    const { requests, handlers } = this.#options
    const found = handlers.onHits(requests.world.names.peerOf(peer), hits, bytes)
    this.#lookup.onAnswer(peer, key, { found, full, closer })
    this.tick()
  }
}
