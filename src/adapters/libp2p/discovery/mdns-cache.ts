/**
 * Caches the nodes discovered on one network interface, for known-answer suppression and to detect new or
 * changed records. Pure.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { TokenBucket } from '../../../base/token-bucket.ts'

/** The cache size; the least recently seen node is evicted. A query lists the cached nodes. */
const MAX_NODES = 512
/**
 * An unchanged record is reported again after this many ms, because the node may have become reachable again.
 */
const REPEAT_MS = 60_000
/** How long a record remains valid after its goodbye packet, in ms (RFC 6762, section 10.1). */
const GOODBYE_MS = 1_000

/** One node's record in an mDNS response. */
export interface MdnsRecord {
  /** The node's instance name, which is chosen randomly at each start. */
  name: string
  /** The TTL in seconds; 0 if the node is stopping. */
  ttl: number
  /** The contents of its TXT records. */
  text: string
}

interface CacheEntry {
  text: string
  at: number
  lifeMs: number
  reportedAt: number
}

export class MdnsCache {
  readonly #nodes = new Map<string, CacheEntry>()
  readonly #newNodeBudget: TokenBucket

  /**
   * @param newNodeBudget - the rate limit for new records, shared by all network interfaces, because any host
   * can invent names
   */
  constructor(newNodeBudget: TokenBucket) {
    this.#newNodeBudget = newNodeBudget
  }

  /** Stores a record, and returns whether the caller should process it. */
  onResponse({ name, ttl, text }: MdnsRecord, now: number): boolean {
    const known = this.#nodes.get(name)
    if (ttl === 0) {
      if (known !== undefined) Object.assign(known, { at: now, lifeMs: GOODBYE_MS })
      return false
    }
    const isKnown = known?.text === text
    // A rate-limited node is not cached, so it responds to the next query and counts as new then.
    if (!isKnown && !this.#newNodeBudget.take(1, now)) return false
    const reportedAt = isKnown && now - known.reportedAt < REPEAT_MS ? known.reportedAt : now
    setMostRecent(this.#nodes, name, { text, at: now, lifeMs: ttl * 1_000, reportedAt }, MAX_NODES)
    return reportedAt === now
  }

  /** Returns the TXT contents of the nodes that are running, as far as their records show. */
  texts(now: number): string[] {
    return this.knownAnswers(now).flatMap(({ name, ttl }) =>
      ttl * 1_000 > GOODBYE_MS ? (this.#nodes.get(name)?.text ?? []) : []
    )
  }

  /**
   * Returns the nodes whose record has at least half of its TTL left (RFC 6762, section 7.1), with the
   * remaining TTL in seconds.
   */
  knownAnswers(now: number): Array<{ name: string; ttl: number }> {
    const known: Array<{ name: string; ttl: number }> = []
    for (const [name, { at, lifeMs }] of this.#nodes) {
      const leftMs = at + lifeMs - now
      if (leftMs <= 0) this.#nodes.delete(name)
      else if (leftMs >= lifeMs / 2) known.push({ name, ttl: Math.round(leftMs / 1_000) })
    }
    return known
  }
}
