/**
 * The engine's neighbours and their rate limits. A departed neighbour's limits are retained for a while,
 * because reconnecting must not refill a token bucket.
 */
import { SeenTable } from '../../base/seen-table.ts'
import type { BucketRate } from '../../base/token-bucket.ts'
import { DEPARTED_PEER_TTL_MS, MAX_DEPARTED_PEERS, MAX_UNREPORTED_QUERIES } from '../constants.ts'
import {
  type LinkRateLimiter,
  NeighbourRateLimiter,
  UNLIMITED_RATE_LIMITER
} from '../neighbour-rate-limiter.ts'
import type { EngineOptions, NeighbourInfo } from './actions.ts'

const UNMEASURED: NeighbourInfo = { rttMs: null, hasLibrary: true }

export class Neighbours<Peer> {
  /** The rate limits of each neighbour, in the order in which the neighbours were added. */
  readonly rates = new Map<Peer, LinkRateLimiter>()
  readonly #rate: BucketRate | undefined
  readonly #departed: SeenTable<Peer, LinkRateLimiter>
  /** The number of consecutive queries for which each neighbour did not report in time. */
  readonly #unreported = new Map<Peer, number>()
  /** The neighbours that missed a ping and have sent nothing since. */
  readonly frozen = new Set<Peer>()
  readonly #linkOf: EngineOptions<Peer>['linkOf']

  /** @param rate - the rate limit of each link, or undefined for no limit */
  constructor(rate: BucketRate | undefined, now: number, linkOf?: EngineOptions<Peer>['linkOf']) {
    this.#rate = rate
    this.#linkOf = linkOf
    this.#departed = new SeenTable({ lifetimeMs: DEPARTED_PEER_TTL_MS, capacity: MAX_DEPARTED_PEERS }, now)
  }

  has(peer: Peer): boolean {
    return this.rates.has(peer)
  }

  get(peer: Peer): LinkRateLimiter | undefined {
    return this.rates.get(peer)
  }

  infoOf(peer: Peer): NeighbourInfo {
    return this.#linkOf?.(peer) ?? UNMEASURED
  }

  all(): Peer[] {
    return [...this.rates.keys()]
  }

  add(peer: Peer, now: number): void {
    if (this.rates.has(peer)) return
    const rates =
      this.#rate === undefined
        ? UNLIMITED_RATE_LIMITER
        : (this.#departed.get(peer) ?? new NeighbourRateLimiter(this.#rate, now))
    this.rates.set(peer, rates)
  }

  /** Removes a neighbour. Returns false if the peer was not a neighbour. */
  remove(peer: Peer, now: number): boolean {
    const rates = this.rates.get(peer)
    if (rates === undefined) return false
    this.rates.delete(peer)
    this.#unreported.delete(peer)
    this.frozen.delete(peer)
    this.#departed.set(peer, rates, now)
    return true
  }

  /** Records whether a neighbour's report arrived in time. */
  recordReport(peer: Peer, hasArrived: boolean): void {
    if (hasArrived) this.#unreported.delete(peer)
    else if (this.rates.has(peer)) this.#unreported.set(peer, (this.#unreported.get(peer) ?? 0) + 1)
  }

  /** Whether a neighbour appears to drop queries, so that any budget given to it would be wasted. */
  isDroppingQueries(peer: Peer): boolean {
    return this.frozen.has(peer) || (this.#unreported.get(peer) ?? 0) >= MAX_UNREPORTED_QUERIES
  }
}
