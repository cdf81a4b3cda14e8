/**
 * Stores searches that have more results, by continuation token. Pure.
 */
import type { Random } from '../../../base/ports.ts'
import type { SearchProgress } from '../../../search/index.ts'
import { badInputError } from '../../api/errors.ts'

const LIFETIME_MS = 10 * 60_000
const MAX_BYTES = 32 * 1024 * 1024
/** The estimated heap size of a stored search, excluding its progress. */
const BASE_BYTES = 4 * 1024

export class SearchContinuations<Search extends { progress: SearchProgress }> {
  readonly #random: Random
  /** The stored searches by token, oldest first. */
  readonly #stored = new Map<string, { search: Search; bytes: number; expiresAt: number }>()
  #bytes = 0

  constructor(random: Random) {
    this.#random = random
  }

  get size(): number {
    return this.#stored.size
  }

  /**
   * Stores a search, evicting older ones if necessary. Returns its token, or undefined if it is too large to
   * store.
   */
  add(search: Search, now: number): string | undefined {
    const bytes = BASE_BYTES + search.progress.bytes
    if (bytes > MAX_BYTES) return undefined
    const token = Buffer.from(this.#random.bytes(16)).toString('hex')
    this.#stored.set(token, { search, bytes, expiresAt: now + LIFETIME_MS })
    this.#bytes += bytes
    this.expire(now)
    return token
  }

  /**
   * Returns a search without removing it, so that a result page whose response was lost can be requested
   * again.
   * @throws NodeError `bad-input`
   */
  get(token: string, now: number): Search {
    this.expire(now)
    const stored = this.#stored.get(token)
    if (stored !== undefined) return stored.search
    throw badInputError(
      'after',
      'this search has expired, or the node was restarted; run the search again',
      'search-expired'
    )
  }

  expire(now: number): void {
    for (const [token, { bytes, expiresAt }] of this.#stored) {
      if (expiresAt > now && this.#bytes <= MAX_BYTES) return
      this.#stored.delete(token)
      this.#bytes -= bytes
    }
  }
}
