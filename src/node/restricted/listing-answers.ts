/**
 * Answers a peer that lists or searches the restricted shares it may fetch.
 */
import { setTimeout as wait, setImmediate as yieldToOthers } from 'node:timers/promises'
import { PeerBuckets } from '../../base/peer-buckets.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import type { BucketRate } from '../../base/token-bucket.ts'
import { matches, parseQuery } from '../../catalog/index.ts'
import { checkEntry, type Entry } from '../../wire/entry.ts'
import type { ListRequest } from '../../wire/restricted-message.ts'

/** Requests of one peer. The burst covers all the searches that a node runs at once. */
const REQUEST_RATE: BucketRate = { perSecond: 10, burst: 64 }
const MAX_PEERS = 512
/** Entries compared before other work gets a turn. */
const SLICE_ENTRIES = 500

export interface ListingAnswersPorts {
  /** Decides what the peer may see. */
  entriesFor(peer: PeerKey, withTags: boolean): Iterable<Entry>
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
    const now = this.#ports.clock.now()
    await wait(this.#rates.of(peer, now).reserve(1, now), undefined, { signal })
    const query = text === '' ? undefined : parseQuery(text, now)
    let compared = 0
    let found = 0
    for (const entry of this.#ports.entriesFor(peer, tags === true)) {
      if (++compared % SLICE_ENTRIES === 0) await yieldToOthers(undefined, { signal })
      if ((query !== undefined && !matches(query, entry)) || !this.#isEncodable(entry)) continue
      yield entry
      if (++found === limit) return
    }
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
