/**
 * Whom to dial, and when again: every peer or address that we heard of, with a back-off for each.
 *
 * Pure. Somebody who was a neighbour, or whom the user named, is tried for ever; others until they failed often.
 */

import { backoffMs } from '../../base/backoff.ts'
import type { PeerKey, Random } from '../../base/ports.ts'

/** How we know a candidate, best first. */
export type CandidateSource = 'user' | 'neighbour' | 'lan' | 'memory' | 'referral'

export interface DialCandidate {
  /** PeerId, or for an address without one the address itself. */
  key: string
  peer: PeerKey | undefined
  /** Dialled instead of what the peer store knows, when set. */
  address: string | undefined
  source: CandidateSource
  failures: number
  /** ms; not before. */
  dialAt: number
  /** When a dial of ours led to the last connection, ms. */
  connectedAt: number
}

/** Candidates remembered. At about 200 bytes each; a node needs a dozen. */
const MAX_CANDIDATES = 1_000
const FIRST_RETRY_MS = 1_000
/** Longest pause between two tries, ms: for those the user asked for, those who were neighbours, and the rest. */
const LONGEST_RETRY_MS: Record<CandidateSource, number> = {
  user: 4_000,
  neighbour: 30_000,
  lan: 30_000,
  memory: 10 * 60_000,
  referral: 10 * 60_000
}
/** A connection that ends sooner, ms, was none: the other side turned us away. */
const SHORTEST_CONNECTION_MS = 5_000
/** Tries that somebody heard of only once gets. */
const MAX_FAILURES = 8
const RANK: readonly CandidateSource[] = ['user', 'neighbour', 'lan', 'memory', 'referral']

export class DialBook {
  readonly #candidates = new Map<string, DialCandidate>()
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  /** Adds a candidate, due at once; a known one is due at once only if `fresh` (it has just been heard on the LAN, say). */
  add(
    found: {
      peer?: PeerKey | undefined
      address?: string | undefined
      source: CandidateSource
      fresh?: boolean
    },
    now: number
  ): void {
    const key = found.peer ?? found.address
    if (key === undefined) return
    const known = this.#candidates.get(key)
    if (known !== undefined) {
      if (RANK.indexOf(found.source) < RANK.indexOf(known.source)) known.source = found.source
      // One that has just turned us away is heard on the LAN all the time.
      const isNews = found.fresh === true && now - known.connectedAt >= LONGEST_RETRY_MS.lan
      if (isNews) known.dialAt = Math.min(known.dialAt, now + FIRST_RETRY_MS)
      return
    }
    if (this.#candidates.size >= MAX_CANDIDATES) this.#evict()
    const { peer, address, source } = found
    this.#candidates.set(key, {
      key,
      peer,
      address,
      source,
      failures: 0,
      dialAt: now,
      connectedAt: Number.NEGATIVE_INFINITY
    })
  }

  remove(key: string): void {
    this.#candidates.delete(key)
  }

  /** Candidates whose time has come, best source first, without those in `skip`. */
  due(now: number, skip: (candidate: DialCandidate) => boolean): DialCandidate[] {
    return [...this.#candidates.values()]
      .filter(candidate => candidate.dialAt <= now && !skip(candidate))
      .sort((a, b) => RANK.indexOf(a.source) - RANK.indexOf(b.source) || a.failures - b.failures)
  }

  onConnected(key: string, peer: PeerKey, now: number): void {
    const candidate = this.#candidates.get(key)
    if (candidate === undefined) return
    candidate.connectedAt = now
    candidate.peer = peer
  }

  /** Says whether it is given up. */
  onFailed(key: string, now: number): boolean {
    const candidate = this.#candidates.get(key)
    if (candidate === undefined) return false
    candidate.failures++
    const isWanted = candidate.source === 'user' || candidate.source === 'neighbour'
    if (!isWanted && candidate.failures >= MAX_FAILURES) return this.#candidates.delete(key)
    const pause = backoffMs(candidate.failures - 1, FIRST_RETRY_MS, LONGEST_RETRY_MS[candidate.source])
    // A whole network that lost the same peer should not come back in the same instant.
    candidate.dialAt = now + pause * (0.75 + this.#random.next() / 2)
    return false
  }

  /** What failed until now says nothing of what comes: everybody is due at once. */
  retry(now: number): void {
    for (const candidate of this.#candidates.values()) {
      candidate.failures = 0
      candidate.dialAt = Math.min(candidate.dialAt, now)
    }
  }

  /** A connection ended: the first try comes soon, unless it had only just begun. */
  onDisconnected(peer: PeerKey, now: number): void {
    for (const [key, candidate] of this.#candidates) {
      if (candidate.peer !== peer) continue
      if (now - candidate.connectedAt < SHORTEST_CONNECTION_MS) {
        this.onFailed(key, now)
        continue
      }
      candidate.failures = 0
      candidate.dialAt = now + FIRST_RETRY_MS * this.#random.next()
    }
  }

  /** Throws out who failed most among the least wanted; never one whom the user named. */
  #evict(): void {
    let worst: DialCandidate | undefined
    for (const candidate of this.#candidates.values()) {
      if (candidate.source === 'user') continue
      const rank = RANK.indexOf(candidate.source)
      const worstRank = worst === undefined ? -1 : RANK.indexOf(worst.source)
      if (rank > worstRank || (rank === worstRank && candidate.failures > (worst?.failures ?? -1)))
        worst = candidate
    }
    if (worst !== undefined) this.#candidates.delete(worst.key)
  }
}
