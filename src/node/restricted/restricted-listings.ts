/**
 * Browses and searches the restricted shares that connected peers have for this node. Their entries bypass the catalog and the
 * search engine, which both pass on what they know.
 */
import type { PeerKey } from '../../base/ports.ts'
import { matches, type Offer, type ParsedQuery, parseQuery } from '../../catalog/index.ts'
import type { ListedEntry } from '../../wire/entry.ts'
import { MAX_RESTRICTED_ENTRIES } from '../../wire/limits.ts'
import type { ListRequest } from '../../wire/restricted-message.ts'
import { NodeError } from '../api/errors.ts'
import { timeLimit } from '../timing/time-limit.ts'
import type { ListingClient } from './ports.ts'
import type { RestrictedCids } from './restricted-cids.ts'

/** The longest that a silent provider delays a search. */
const SEARCH_MS = 3_000
const EVERYTHING: ListRequest = { text: '', limit: MAX_RESTRICTED_ENTRIES }

export interface RestrictedListingsPorts {
  client: ListingClient
  cids: RestrictedCids
  isHidden(offer: { provider: PeerKey; cid: string }): boolean
  onError(error: unknown): void
}

export interface Matches {
  offers: Offer[]
  /** False when a provider failed or was too slow. */
  isComplete: boolean
}

export interface MatchOptions {
  /** Entries per provider. */
  limit: number
  timeoutMs: number
  signal?: AbortSignal
}

export class RestrictedListings {
  readonly cids: RestrictedCids
  readonly #ports: RestrictedListingsPorts

  constructor(ports: RestrictedListingsPorts) {
    this.cids = ports.cids
    this.#ports = ports
  }

  /** Lists all entries of a peer, and remembers their cids. @throws NodeError `unreachable` */
  async *browse(peer: PeerKey, signal: AbortSignal): AsyncGenerator<ListedEntry> {
    const saving: Promise<void>[] = []
    try {
      for await (const page of this.pages(peer, signal)) {
        saving.push(this.cids.add([peer], page))
        yield* page
      }
    } catch (cause) {
      signal.throwIfAborted()
      throw new NodeError({ code: 'unreachable', message: `${peer} sent an incomplete file list` }, { cause })
    }
    await Promise.all(saving)
  }

  async *pages(
    provider: PeerKey,
    signal: AbortSignal,
    request: ListRequest = EVERYTHING
  ): AsyncGenerator<ListedEntry[]> {
    const { client, isHidden } = this.#ports
    for await (const page of client.list(provider, request, signal))
      yield page
        .filter(({ cid }) => !isHidden({ provider, cid }))
        .map(entry => ({ ...entry, restricted: true }))
  }

  /** Starts asking the providers. The returned function also asks any that have appeared since, and never rejects. */
  search(query: ParsedQuery, options: MatchOptions): () => Promise<Matches> {
    const asked = new Map<PeerKey, Promise<Matches>>()
    const askNew = (): void => {
      for (const peer of this.#ports.client.providers())
        if (!asked.has(peer)) asked.set(peer, this.#ask(peer, query, options))
    }
    askNew()
    return async () => {
      askNew()
      const all = await Promise.all(asked.values())
      return {
        offers: all.flatMap(({ offers }) => offers),
        isComplete: all.every(({ isComplete }) => isComplete)
      }
    }
  }

  /** The providers that list a cid. */
  async locate(cid: string): Promise<Offer[]> {
    const collect = this.search(parseQuery(`cid:${cid}`, 0), { limit: 1, timeoutMs: SEARCH_MS })
    return (await collect()).offers
  }

  async #ask(
    provider: PeerKey,
    query: ParsedQuery,
    { limit, timeoutMs, signal }: MatchOptions
  ): Promise<Matches> {
    using deadline = timeLimit(Math.min(timeoutMs, SEARCH_MS), ...(signal ? [signal] : []))
    const offers: Offer[] = []
    try {
      for await (const page of this.pages(provider, deadline.signal, { text: query.text, limit }))
        for (const entry of page) if (matches(query, entry)) offers.push({ provider, entry })
      return { offers, isComplete: true }
    } catch (error) {
      this.#ports.onError(error)
      return { offers, isComplete: false }
    }
  }
}
