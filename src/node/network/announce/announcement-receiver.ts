/**
 * Handles incoming catalog heads and announcements: applies rate limits, verifies signatures, then passes
 * them to the catalog.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { Counters } from '../../../base/counters.ts'
import { PeerTokenBuckets } from '../../../base/peer-token-buckets.ts'
import type { Clock, DebugLog, PeerKey } from '../../../base/ports.ts'
import { tryOrUndefined } from '../../../base/try-or-undefined.ts'
import {
  AnnounceBudget,
  type AnnounceTopic,
  type HeadVerdict,
  type HeadVerifier,
  type RemoteCatalogs,
  type TopicVerdict
} from '../../../catalog/index.ts'
import { type Announcement, decodeAnnouncement } from '../../../wire/announcement.ts'
import type { HeadNotice } from '../../../wire/catalog-message.ts'
import type { Entry } from '../../../wire/entry.ts'
import { WireError } from '../../../wire/errors.ts'
import type { SignedHead } from '../../../wire/head.ts'
import { MAX_ANNOUNCEMENT_BYTES } from '../../../wire/limits.ts'
import { headText } from './head-text.ts'

/**
 * The rate limit for verifying one peer's heads. The burst covers a full table of catalog heads when the peer
 * joins; the rate covers later changes.
 */
const HEAD_RATE = { burst: 20_000, perSecond: 100 }
/**
 * The rate limit for verifying one neighbour's announcements. 200 constantly changing nodes produce 400/s
 * over 12 links.
 */
const ANNOUNCEMENT_RATE = { burst: 500, perSecond: 50 }
/**
 * The rate limit for entries examined to apply one neighbour's deltas, valid or not: half a second of CPU
 * time, then 3 % of a core. This allows 8 announcements that change 16 full catalog pages each, then one
 * every 2 s.
 */
const CHANGE_RATE = { burst: 32_768, perSecond: 2_048 }
/** The maximum number of peers with a token bucket; the least recently active peer is evicted. */
const MAX_SENDERS = 512
/** The number of signatures verified before yielding to the event loop. Estimated to take a few ms. */
const CHECKS_PER_TICK = 20

export interface AnnouncementReceiverInit {
  known: RemoteCatalogs
  opener: HeadVerifier
  clock: Clock
  topic: Pick<AnnounceTopic, 'mesh'>
  log: DebugLog
  isBlocked: (provider: PeerKey) => boolean
  /**
   * Called for every verified head, before the catalog receives it.
   * @param source - a peer that has the head's pages: its provider, or a peer that stores them in a member
   * catalog
   * @returns false if the cache of remote catalogs must ignore the head
   */
  onVerified: (signed: SignedHead, from: PeerKey, source: PeerKey | undefined) => boolean
  /**
   * Reports the catalog's verdict on a head that it did not refuse. `forwarded`: whether the head is
   * forwarded on the pubsub topic.
   */
  onVerdict(verdict: Exclude<HeadVerdict, { kind: 'refused' }>, forwarded: boolean): void
  /** Reports the entries that an announcement adds for an uncached provider. No signature covers them. */
  onHints: (provider: PeerKey, entries: readonly Entry[]) => void
}

export class AnnouncementReceiver {
  readonly #init: AnnouncementReceiverInit
  readonly #budget: AnnounceBudget
  readonly #headRates = new PeerTokenBuckets(HEAD_RATE, MAX_SENDERS)
  readonly #announcementRates = new PeerTokenBuckets(ANNOUNCEMENT_RATE, MAX_SENDERS)
  readonly #changeRates = new PeerTokenBuckets(CHANGE_RATE, MAX_SENDERS)
  /**
   * Counts catalog heads and announcements by outcome: dropped before reaching the catalog (per reason),
   * forwarded, or not forwarded.
   */
  readonly counts = new Counters()

  constructor(init: AnnouncementReceiverInit) {
    this.#init = init
    this.#budget = new AnnounceBudget(init.clock.now())
  }

  /**
   * Handles the catalog heads that a peer has pushed. After a head that fails verification, the rest of the
   * message is dropped.
   */
  async onHeads(from: PeerKey, heads: readonly HeadNotice[], areMemberHeads = false): Promise<void> {
    const { known, opener, clock, onVerdict, log } = this.#init
    let checks = 0

    for (const { envelope, hops, noPages, ageS } of heads) {
      if (!opener.isCached(envelope)) {
        if (!this.#headRates.forPeer(from, clock.now()).take(1, clock.now())) {
          this.counts.add('head-over-rate')
          continue
        }
        if (++checks % CHECKS_PER_TICK === 0) await yieldToOthers()
      }

      const opened = await opener.verify(envelope)
      if (opened.kind === 'bad') {
        this.counts.add(`head-${opened.reason}`)
        log(`announce: push from ${from}, dropped: ${opened.reason}`)
        return
      }

      if (this.#init.isBlocked(opened.signed.head.provider)) continue
      const isCurrent = this.#isCurrent(opened.signed, from, areMemberHeads && !noPages)
      if (!isCurrent || areMemberHeads) continue

      const verdict = known.onHead(opened.signed, hops, from, clock.now(), noPages, ageS)
      log(`announce: ${headText(opened.signed.head)} pushed by ${from}, ${verdictText(verdict)}`)
      if (verdict.kind !== 'refused') onVerdict(verdict, false)
    }
  }

  /**
   * Handles an announcement from the pubsub topic. It is forwarded only while this node's forwarding budget
   * allows.
   */
  async onAnnouncement(bytes: Uint8Array, from: PeerKey): Promise<TopicVerdict> {
    const { opener, clock, log } = this.#init
    const drop = (reason: string, verdict: TopicVerdict): TopicVerdict => {
      log(`announce: gossip from ${from}, not forwarded: ${reason}`)
      return this.#countVerdict(`announcement-${reason}`, verdict)
    }

    const isWithinRate = this.#announcementRates.forPeer(from, clock.now()).take(1, clock.now())
    if (!isWithinRate) return drop('over-rate', 'unread')
    if (bytes.length > MAX_ANNOUNCEMENT_BYTES) return drop('too-long', 'reject')

    const announcement = tryOrUndefined(WireError, () => decodeAnnouncement(bytes))
    if (announcement == null) return drop('malformed', 'reject')

    const opened = await opener.verify(announcement.head)
    if (opened.kind === 'bad') return drop(opened.reason, 'reject')
    if (this.#init.isBlocked(opened.signed.head.provider)) return drop('blocked', 'ignore')

    const [verdict, outcome] = this.#apply(opened.signed, announcement, from, bytes.length)
    log(`announce: ${headText(opened.signed.head)} gossiped by ${from}, ${outcome}`)
    return verdict
  }

  /** Passes a verified announcement to the catalog, and decides whether it is forwarded. */
  #apply(
    signed: SignedHead,
    announcement: Announcement,
    from: PeerKey,
    sizeBytes: number
  ): [verdict: TopicVerdict, outcome: string] {
    const { known, clock, topic, onVerdict } = this.#init
    if (!this.#isCurrent(signed, from, false)) return ['ignore', 'not forwarded: superseded']

    const now = clock.now()
    const verdict = known.onAnnouncement(signed, announcement, from, now, entries =>
      this.#changeRates.forPeer(from, now).take(entries, now)
    )
    if (verdict.kind === 'refused') {
      if (verdict.reason === 'bad-ttl') return ['reject', 'not forwarded: bad-ttl']
      // Announcements can arrive out of order and clocks can be wrong, so the sender is not penalised.
      const isBlameless = ['old-seq', 'too-old', 'future-seq', 'own'].includes(verdict.reason)
      if (isBlameless) return ['ignore', `not forwarded: ${verdict.reason}`]
    }

    const forward = this.#budget.take(from, sizeBytes, clock.now())
    const next = topic.mesh().filter(peer => peer !== from)
    if (verdict.kind !== 'refused') {
      const isForwarded = forward === 'forward'
      if (isForwarded) known.onAnnouncementForwarded(verdict.provider, next)
      onVerdict(verdict, isForwarded)
      if (!verdict.complete && announcement.added.length > 0)
        this.#init.onHints(verdict.provider, announcement.added)
    }

    if (forward !== 'forward')
      return [this.#countVerdict(`announcement-${forward}`, 'ignore'), `not forwarded: ${forward}`]

    this.counts.add('forwarded-bytes', sizeBytes)
    const route = next.length > 0 ? `forwarded to ${next.join(', ')}` : 'not forwarded: no other gossip peer'
    return [this.#countVerdict('forwarded', 'accept'), `${verdictText(verdict)}, ${route}`]
  }

  #isCurrent(signed: SignedHead, from: PeerKey, hasMemberPages: boolean): boolean {
    const source = hasMemberPages || from === signed.head.provider ? from : undefined
    return this.#init.onVerified(signed, from, source)
  }

  #countVerdict(reason: string, verdict: TopicVerdict): TopicVerdict {
    this.counts.add(reason)
    return verdict
  }
}

function verdictText(verdict: HeadVerdict): string {
  if (verdict.kind === 'refused') return `refused: ${verdict.reason}`
  return verdict.kind === 'learned' ? 'new' : 'already known'
}
