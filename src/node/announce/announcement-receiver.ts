/**
 * Heads and announcements as they come in: rate, signature, then the catalog decides.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { Counters } from '../../base/counters.ts'
import { PeerBuckets } from '../../base/peer-buckets.ts'
import type { Clock, PeerKey } from '../../base/ports.ts'
import { tryOrUndefined } from '../../base/try-or-undefined.ts'
import {
  AnnounceBudget,
  type HeadOpener,
  type HeadVerdict,
  type KnownCatalog,
  type TopicVerdict
} from '../../catalog/index.ts'
import { decodeAnnouncement } from '../../wire/announcement.ts'
import type { HeadNotice } from '../../wire/catalog-message.ts'
import type { Entry } from '../../wire/entry.ts'
import { WireError } from '../../wire/errors.ts'
import type { SignedHead } from '../../wire/head.ts'
import { MAX_ANNOUNCEMENT_BYTES } from '../../wire/limits.ts'

/** Heads that one peer can have checked: all that a full table holds when it joins, then what changes. */
const HEAD_RATE = { burst: 20_000, perSecond: 100 }
/** Announcements that one neighbour can have checked. 200 nodes that change something all the time make 400/s over 12 links. */
const ANNOUNCEMENT_RATE = { burst: 500, perSecond: 50 }
/**
 * Entries looked at for changes that one neighbour brings, right or wrong: half a second of work, then 3 % of a core. That is 8
 * announcements that change 16 full pages each, and one every 2 s.
 */
const CHANGE_RATE = { burst: 32_768, perSecond: 2_048 }
/** Peers whose rate is known; the one silent longest makes room. */
const MAX_SENDERS = 512
/** Signatures checked before others get a turn. A guess at a few ms. */
const CHECKS_PER_TURN = 20

export interface AnnouncementReceiverInit {
  known: KnownCatalog
  opener: HeadOpener
  clock: Clock
  isBlocked?: ((provider: PeerKey) => boolean) | undefined
  /** Gets every verified head first. @param teller - has its kept pages @returns false if the cache must ignore it */
  onVerified?: ((signed: SignedHead, from: PeerKey, teller: PeerKey | undefined) => boolean) | undefined
  /** What the catalog made of a head that it did not refuse. `forwarded`: the topic takes it on. */
  onVerdict(verdict: Exclude<HeadVerdict, { kind: 'refused' }>, forwarded: boolean): void
  /** Entries that an announcement adds for an uncached provider. No signature covers them. */
  onHints?: ((provider: PeerKey, entries: readonly Entry[]) => void) | undefined
}

export class AnnouncementReceiver {
  readonly #init: AnnouncementReceiverInit
  readonly #budget: AnnounceBudget
  readonly #headRates = new PeerBuckets(HEAD_RATE, MAX_SENDERS)
  readonly #announcementRates = new PeerBuckets(ANNOUNCEMENT_RATE, MAX_SENDERS)
  readonly #changeRates = new PeerBuckets(CHANGE_RATE, MAX_SENDERS)
  /** Why heads and announcements were dropped before the catalog saw them, and what was not forwarded. */
  readonly counts = new Counters()

  constructor(init: AnnouncementReceiverInit) {
    this.#init = init
    this.#budget = new AnnounceBudget(init.clock.now())
  }

  /** Heads that a peer pushed. The rest of a message is dropped after one that its provider did not sign. */
  async onHeads(from: PeerKey, heads: readonly HeadNotice[], areKept = false): Promise<void> {
    const { known, opener, clock, onVerdict } = this.#init
    let checks = 0
    for (const { envelope, hops, noPages, ageS } of heads) {
      if (!opener.knows(envelope)) {
        if (!this.#headRates.of(from, clock.now()).take(1, clock.now())) {
          this.counts.add('head-over-rate')
          continue
        }
        if (++checks % CHECKS_PER_TURN === 0) await yieldToOthers()
      }
      const opened = await opener.open(envelope)
      if (opened.kind === 'bad') {
        this.counts.add(`head-${opened.reason}`)
        return
      }
      if (this.#init.isBlocked?.(opened.signed.head.provider)) continue
      if (!this.#isCurrent(opened.signed, from, areKept && !noPages) || areKept) continue
      const verdict = known.onHead(opened.signed, hops, from, clock.now(), noPages, ageS)
      if (verdict.kind !== 'refused') onVerdict(verdict, false)
    }
  }

  /** An announcement on the topic. What is learned is passed on only while the channel's budget allows. */
  async onAnnouncement(bytes: Uint8Array, from: PeerKey): Promise<TopicVerdict> {
    const { known, opener, clock, onVerdict } = this.#init
    if (!this.#announcementRates.of(from, clock.now()).take(1, clock.now())) {
      return this.#count('announcement-over-rate', 'unread')
    }
    if (bytes.length > MAX_ANNOUNCEMENT_BYTES) return this.#count('announcement-too-long', 'reject')
    const announcement = tryOrUndefined(WireError, () => decodeAnnouncement(bytes))
    if (announcement == null) return this.#count('announcement-malformed', 'reject')
    const opened = await opener.open(announcement.head)
    if (opened.kind === 'bad') return this.#count(`announcement-${opened.reason}`, 'reject')
    if (this.#init.isBlocked?.(opened.signed.head.provider))
      return this.#count('announcement-blocked', 'ignore')
    if (!this.#isCurrent(opened.signed, from, false)) return 'ignore'

    const now = clock.now()
    const verdict = known.onAnnouncement(opened.signed, announcement, from, now, entries =>
      this.#changeRates.of(from, now).take(entries, now)
    )
    if (verdict.kind === 'refused') {
      if (verdict.reason === 'bad-ttl') return 'reject'
      // Two announcements of one provider can overtake each other, and clocks can be wrong, which is nobody's fault.
      if (['old-seq', 'too-old', 'future-seq', 'own'].includes(verdict.reason)) return 'ignore'
    }
    const forward = this.#budget.take(from, bytes.length, clock.now())
    if (verdict.kind !== 'refused') {
      const goesOn = forward === 'forward'
      if (goesOn) known.onForwarded(verdict.provider)
      onVerdict(verdict, goesOn)
      if (!verdict.complete && announcement.added.length > 0)
        this.#init.onHints?.(verdict.provider, announcement.added)
    }
    if (forward !== 'forward') return this.#count(`announcement-${forward}`, 'ignore')
    this.counts.add('forwarded-bytes', bytes.length)
    return this.#count('forwarded', 'accept')
  }

  #isCurrent(signed: SignedHead, from: PeerKey, hasKeptPages: boolean): boolean {
    const teller = hasKeptPages || from === signed.head.provider ? from : undefined
    return this.#init.onVerified?.(signed, from, teller) !== false
  }

  #count(reason: string, verdict: TopicVerdict): TopicVerdict {
    this.counts.add(reason)
    return verdict
  }
}
