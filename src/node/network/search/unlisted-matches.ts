/**
 * Extends a search by this node with the local files that are in no catalog. The files are collected in the
 * background, one batch (`MATCHES_PER_STEP` matches) ahead of the search, so that neither their number nor a
 * slow disk delays the other results.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock } from '../../../base/ports.ts'
import type { StoreSearch } from '../../../search/index.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { realTimeMs } from '../../timing/real-time.ts'
import { disposableTimer, KEEP_ALIVE } from '../../timing/timers.ts'

export const MATCHES_PER_STEP = 1_000
/**
 * A search waits this long for the first batch of unlisted files, so that they are ranked together with the
 * catalog's matches.
 */
const HEAD_START_MS = 250
const SLICE_MS = 8
/** The cursor value that means the catalog store has no more matches. */
const END = 'end'

interface UnlistedPorts {
  clock: Clock
  isBlocked: (cid: string) => boolean
  onError: (error: unknown) => void
}

export class UnlistedMatches implements Pick<StoreSearch, 'find'> {
  readonly #store: Pick<StoreSearch, 'find'>
  readonly #groups: AsyncIterator<ListedEntry[]>
  readonly #ports: UnlistedPorts
  readonly #perStep: number
  /** All matches so far. They are retained because a result page may be requested again. */
  readonly #found: ListedEntry[] = []
  #state: 'idle' | 'collecting' | 'ended' | 'failed' = 'idle'

  /** @param groups - matches; each group takes little CPU time, and may be empty */
  constructor(
    store: Pick<StoreSearch, 'find'>,
    groups: AsyncIterator<ListedEntry[]>,
    ports: UnlistedPorts,
    perStep = MATCHES_PER_STEP
  ) {
    this.#perStep = perStep
    this.#store = store
    this.#groups = groups
    this.#ports = ports
  }

  async start(): Promise<void> {
    const { promise: timeout, resolve } = Promise.withResolvers<void>()
    using _timer = disposableTimer(this.#ports.clock.timers.after(HEAD_START_MS, resolve, KEEP_ALIVE))
    await Promise.race([this.#collect(0), timeout])
  }

  /** Collects the next batch of matches after the first `taken`. Never rejects. */
  async #collect(taken: number): Promise<void> {
    if (this.#state !== 'idle') return
    this.#state = 'collecting'
    try {
      this.#state = await this.#collectUpTo(taken + this.#perStep)
    } catch (error) {
      this.#state = 'failed'
      this.#ports.onError(error)
    }
  }

  /**
   * Searches the catalog and the unlisted files. A cursor has the form
   * `<unlisted matches returned so far> <catalog cursor>`.
   */
  readonly find: StoreSearch['find'] = (query, ownOnly, cursor, accepts) => {
    const [, from = 0, inStore] = /^(\d+) (.*)$/.exec(cursor ?? '') ?? []
    const step = this.#found.slice(Number(from), Number(from) + this.#perStep)
    const taken = Number(from) + step.length
    const shown = step.filter(({ cid }) => !this.#ports.isBlocked(cid))
    const found = this.#store.find(query, ownOnly, inStore === END ? null : inStore, accepts, shown)
    const hasFailed = this.#state === 'failed'
    const hasMore = taken < this.#found.length || this.#state === 'idle' || this.#state === 'collecting'
    void this.#collect(taken)
    if (hasMore || found.cursor !== undefined) return { ...found, cursor: `${taken} ${found.cursor ?? END}` }
    return hasFailed ? { ...found, isFailed: true } : found
  }

  async #collectUpTo(count: number): Promise<'idle' | 'ended'> {
    for (let slice = realTimeMs(); this.#found.length < count;) {
      const { done, value } = await this.#groups.next()
      if (done) return 'ended'
      this.#found.push(...value)
      if (realTimeMs() - slice < SLICE_MS) continue
      await yieldToOthers()
      slice = realTimeMs()
    }
    return 'idle'
  }
}
