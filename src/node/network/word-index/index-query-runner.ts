/**
 * Drives a walk (an iterative search for the servers nearest to a key) or a lookup in the word index: sends
 * its requests and feeds the responses back to it.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import {
  type LookupRequest,
  type LookupResponse,
  type ServerTable,
  UNCONNECTED_SERVER_TIMEOUT_MS,
  type WordKey
} from '../../../search/word-index/index.ts'
import type { AddressedPeer, IndexHit, IndexMessage } from '../../../wire/index-message.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { IndexLinks } from './ports.ts'

/**
 * The request timeout, in ms. It may exceed the walk's own timeout, because a late response is still useful.
 */
const REQUEST_TIMEOUT_MS = 5_000
/**
 * The maximum number of providers per response whose addresses are stored. A user downloads from fewer
 * providers than this.
 */
const MAX_INTRODUCED = 64

/**
 * The state machine that an `IndexQueryRunner` drives: a `RemoteLookup`, or an `IndexWalk` bound to its key.
 */
export interface IndexQuery {
  readonly isDone: boolean
  next(now: number): LookupRequest<PeerKey, WordKey>[]
  onResponse(peer: PeerKey, key: WordKey, response: LookupResponse<PeerKey>): void
  onFailed(peer: PeerKey, key: WordKey): void
}

export interface IndexQueryRunnerOptions {
  clock: Clock
  query: IndexQuery
  /** The query text. Empty to look up servers only. */
  text: string
  self: PeerKey
  links: IndexLinks
  table: ServerTable<PeerKey, WordKey>
  now(): number
  signal: AbortSignal
  /** Whether the peer is currently blocked. */
  isBlocked: (peer: PeerKey) => boolean
  onSent?: ((bytes: number) => void) | undefined
  /** Receives the hits of a response, and returns how many of them match and can be trusted. */
  onHits?: ((from: PeerKey, hits: IndexHit[], bytes: number) => number) | undefined
  onDone(): void
}

export class IndexQueryRunner {
  readonly #options: IndexQueryRunnerOptions
  #hasEnded = false

  constructor(options: IndexQueryRunnerOptions) {
    this.#options = options
  }

  /**
   * Sends the requests that are due. Call it once to start and then periodically, because timeouts raise no
   * event.
   */
  tick(): void {
    if (this.#hasEnded || this.#options.signal.aborted) return
    const { query, now, onDone } = this.#options
    for (const { peer, key } of query.next(now())) void this.#request(peer, key)
    if (!query.isDone || this.#hasEnded) return
    this.#hasEnded = true
    onDone()
  }

  /** Queries one index server and handles its response. Never rejects. */
  async #request(peer: PeerKey, key: WordKey): Promise<void> {
    const { query, links, table, text, signal, onSent, now } = this.#options
    const sentAt = now()
    try {
      using limit = timeLimit(this.#options.clock, REQUEST_TIMEOUT_MS, signal)
      const { message, bytes } = await links.request(
        peer,
        { type: 'find', key, text },
        { signal: limit.signal, onSent }
      )
      if (message.type === 'found') await this.#storeAddresses(message.providers, peer)
      if (signal.aborted) return
      this.#onReply(peer, key, message, bytes)
    } catch {
      // The server is offline, timed out or sent an invalid response. The walk continues without it.
      if (!signal.aborted || now() - sentAt >= UNCONNECTED_SERVER_TIMEOUT_MS) table.onFailed(peer)
      if (signal.aborted) return
      query.onFailed(peer, key)
    }
    this.tick()
  }

  /** Stores the providers' addresses. Failures are ignored, so that the hits are not lost. */
  async #storeAddresses(providers: readonly AddressedPeer[], from: PeerKey): Promise<void> {
    const { self, links } = this.#options
    const others = providers.filter(({ peer }) => peer !== self).slice(0, MAX_INTRODUCED)
    await Promise.allSettled(others.map(each => links.storeProviderAddresses(each, from)))
  }

  #onReply(peer: PeerKey, key: WordKey, message: IndexMessage, bytes: number): void {
    const { query, table, onHits } = this.#options
    if (message.type !== 'found') {
      query.onFailed(peer, key)
      return
    }
    table.add(peer, { isProven: true })
    const found = onHits?.(peer, message.hits, bytes) ?? 0
    query.onResponse(peer, key, { found, full: message.full, closer: this.#usableServers(message, peer) })
  }

  /** Records the closer servers listed in a response, and returns the ones that can be queried. */
  #usableServers({ closer }: Extract<IndexMessage, { type: 'found' }>, from: PeerKey): PeerKey[] {
    const { self, links, table, isBlocked } = this.#options
    return closer.flatMap(contact => {
      if (contact.peer === self || isBlocked(contact.peer)) return []
      links.recordServerAddresses(contact, from)
      if (!links.canReach(contact.peer)) return []
      if (table.hasFailedRecently(contact.peer) && !links.isConnected(contact.peer)) return []
      table.add(contact.peer, { isProven: false })
      return [contact.peer]
    })
  }
}
