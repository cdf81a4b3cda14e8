/**
 * Nodes that were heard on one link: who need not answer us again, and what is news. Pure.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { TokenBucket } from '../../../base/token-bucket.ts'

/** The one heard longest ago makes room. A question names all of them, 16 in a packet. */
const MAX_NODES = 512
/** An answer that says nothing new is passed on after this time, ms: the node may be in reach again. */
const REPEAT_MS = 60_000
/** How long an answer holds after its node took it back, ms (RFC 6762, section 10.1). */
const GOODBYE_MS = 1_000

/** An answer. */
export interface MdnsRecord {
  /** Its own, which it draws anew at each start. */
  name: string
  /** Seconds for which it holds; 0: the node stops. */
  ttl: number
  /** What it says. */
  text: string
}

interface Heard {
  text: string
  at: number
  lifeMs: number
  toldAt: number
}

export class MdnsCache {
  readonly #nodes = new Map<string, Heard>()
  readonly #news: TokenBucket

  /** @param news - what may be new on all links together: anybody can make up names */
  constructor(news: TokenBucket) {
    this.#news = news
  }

  /** Whether somebody should look at it. */
  onAnswer({ name, ttl, text }: MdnsRecord, now: number): boolean {
    const known = this.#nodes.get(name)
    if (ttl === 0) {
      if (known !== undefined) Object.assign(known, { at: now, lifeMs: GOODBYE_MS })
      return false
    }
    const isKnown = known?.text === text
    // Who is not remembered answers again, and is news then.
    if (!isKnown && !this.#news.take(1, now)) return false
    const toldAt = isKnown && now - known.toldAt < REPEAT_MS ? known.toldAt : now
    setMostRecent(this.#nodes, name, { text, at: now, lifeMs: ttl * 1_000, toldAt }, MAX_NODES)
    return toldAt === now
  }

  /** From now on everybody is news. */
  clear(): void {
    this.#nodes.clear()
  }

  /** Those whose answer has half of its life left at least (RFC 6762, section 7.1), with the rest of it in seconds. */
  known(now: number): Array<{ name: string; ttl: number }> {
    const known: Array<{ name: string; ttl: number }> = []
    for (const [name, { at, lifeMs }] of this.#nodes) {
      const leftMs = at + lifeMs - now
      if (leftMs <= 0) this.#nodes.delete(name)
      else if (leftMs >= lifeMs / 2) known.push({ name, ttl: Math.round(leftMs / 1_000) })
    }
    return known
  }
}
