/**
 * Searches that have more results, by the token that continues each. Pure.
 */
import type { Random } from '../../base/ports.ts'
import type { SearchProgress } from '../../search/index.ts'
import { badInput } from '../api/errors.ts'

const LIFETIME_MS = 10 * 60_000
const MAX_BYTES = 32 * 1024 * 1024
/** Estimated heap of one without its progress. */
const BASE_BYTES = 4 * 1024

export class Continuations<Search extends { progress: SearchProgress }> {
  readonly #random: Random
  /** Oldest first. */
  readonly #kept = new Map<string, { search: Search; bytes: number; expiresAt: number }>()
  #bytes = 0

  constructor(random: Random) {
    this.#random = random
  }

  /** Older ones make room. Undefined: it is too large to keep. */
  add(search: Search, now: number): string | undefined {
    const bytes = BASE_BYTES + search.progress.bytes
    if (bytes > MAX_BYTES) return undefined
    const token = Buffer.from(this.#random.bytes(16)).toString('hex')
    this.#kept.set(token, { search, bytes, expiresAt: now + LIFETIME_MS })
    this.#bytes += bytes
    this.expire(now)
    return token
  }

  /** It stays, so that a page whose answer was lost can be requested again. @throws NodeError `bad-input` */
  get(token: string, now: number): Search {
    this.expire(now)
    const kept = this.#kept.get(token)
    if (kept !== undefined) return kept.search
    throw badInput(
      'after',
      'this search has expired, or the node was restarted; run the search again',
      'search-expired'
    )
  }

  expire(now: number): void {
    for (const [token, { bytes, expiresAt }] of this.#kept) {
      if (expiresAt > now && this.#bytes <= MAX_BYTES) return
      this.#kept.delete(token)
      this.#bytes -= bytes
    }
  }
}
