/**
 * Answers a peer that lists or searches the restricted shares it may fetch.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { PeerBuckets } from '../../base/peer-buckets.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { BucketRate } from '../../base/token-bucket.ts'
import { matches, type ParsedQuery, parseQuery, requiredTags, type TagSearch } from '../../catalog/index.ts'
import { checkEntry, type Entry } from '../../wire/entry.ts'
import type { ListRequest } from '../../wire/restricted-message.ts'
import type { AnswerCpuBudget } from '../peers/answer-cpu-budget.ts'
import { sleep } from '../timing/timers.ts'
import { workTime } from '../timing/work-time.ts'

/** Requests of one peer. The burst covers all the searches that a node runs at once. */
const REQUEST_RATE: BucketRate = { perSecond: 10, burst: 64 }
const MAX_PEERS = 512
/** Work before others get a turn. */
const SLICE_MS = 8
const TAG_MATCHES_PER_STEP = 100

export interface ListingAnswersPorts {
  /** Decides what the peer may see. Small groups; with a query, of the entries that may match without tags. */
  entriesFor(peer: PeerKey, query?: ParsedQuery): Iterable<Entry[]>
  /** Of the shares that the peer may see now. */
  tagsFor(peer: PeerKey): TagSearch | undefined
  budget: AnswerCpuBudget
  clock: Clock
  onError(error: unknown): void
}

export class ListingAnswers {
  readonly #ports: ListingAnswersPorts
  readonly #rates = new PeerBuckets(REQUEST_RATE, MAX_PEERS)

  constructor(ports: ListingAnswersPorts) {
    this.#ports = ports
  }

  /** @throws QueryError */
  async *answer(
    peer: PeerKey,
    { text, limit, tags }: ListRequest,
    signal: AbortSignal
  ): AsyncGenerator<Entry> {
    const { budget, clock } = this.#ports
    const now = (): number => clock.now()
    await sleep(clock, this.#rates.of(peer, now()).reserve(1, now()), { signal })
    const query = text === '' ? undefined : parseQuery(text, now())
    const steps = this.#matching(peer, query, tags === true)
    for (let left = limit, slice = workTime(); left > 0; ) {
      // A whole list costs only as much as the peer reads.
      while (query && !budget.isLeft(peer, now(), 'request'))
        await sleep(clock, budget.waitMs(peer, now()), { signal })
      const { done, value } = query ? budget.charge(peer, () => steps.next(), now, 'request') : steps.next()
      if (done) return
      const entries = value.filter(entry => this.#isEncodable(entry)).slice(0, left)
      left -= entries.length
      yield* entries
      if (workTime() - slice < SLICE_MS) continue
      await yieldToOthers(undefined, { signal })
      slice = workTime()
    }
  }

  /** In short steps: first the entries whose path matches, then those that need their tags. */
  *#matching(
    peer: PeerKey,
    query: ParsedQuery | undefined,
    withTags: boolean
  ): Generator<Entry[], undefined> {
    const { entriesFor, tagsFor } = this.#ports
    const isMatch = (entry: Entry): boolean => query === undefined || matches(query, entry)
    const tags = withTags ? tagsFor(peer) : undefined
    for (const group of entriesFor(peer, query)) {
      const found = group.filter(isMatch)
      yield tags === undefined ? found : found.map(tags.tagged).filter(isMatch)
    }
    if (query === undefined || !withTags || query.words.length + requiredTags(query).size === 0) return
    let cursor: string | undefined
    do {
      const found = tagsFor(peer)?.search(query, { limit: TAG_MATCHES_PER_STEP, cursor })
      if (found?.isFailed) throw new Error('the tags cannot be read')
      yield found?.offers.map(({ entry }) => entry) ?? []
      cursor = found?.cursor
    } while (cursor !== undefined)
  }

  #isEncodable(entry: Entry): boolean {
    try {
      checkEntry(entry)
      return true
    } catch (error) {
      this.#ports.onError(error)
      return false
    }
  }
}
