/**
 * The newest heads of others: which are believed, for how long, who told them and how far away their providers are.
 *
 * Signatures are checked by the caller. A head counts only if its `seq` is above every earlier one of its provider, so
 * nobody can bring back what a provider has withdrawn. Rules: ../wire/SPEC.md, "Head".
 */
import type { PeerKey } from '../base/ports.ts'
import { SeenTable } from '../base/seen-table.ts'
import type { SignedHead } from '../wire/head.ts'
import { MAX_CLOCK_AHEAD_MS, MAX_HEAD_AGE_MS, MAX_HEAD_TTL_S } from '../wire/limits.ts'

/** Providers whose head is known, with or without entries. */
export const MAX_HEADS = 20_000
/** Part of them that one neighbour can have brought in: it cannot fill the table with inventions. */
const MAX_TELLER_SHARE = 1 / 4
/** Peers remembered as having told a head: enough to pull from another one when one fails. */
const MAX_TELLERS = 8
/** How long the `seq` of a provider that is gone is remembered, ms: no node keeps an older head for longer. */
const GONE_MS = MAX_HEAD_TTL_S * 1_000
const MAX_GONE = 2 * MAX_HEADS

export type HeadRefusal =
  | 'own'
  | 'old-seq'
  | 'future-seq'
  | 'too-old'
  | 'bad-ttl'
  | 'too-far'
  | 'full'
  | 'teller-share'

/** A peer that has told a head. */
export interface HeadSender {
  peer: PeerKey
  /** Links between it and the provider, as it says; MAX_HEAD_HOPS when it told by the topic, which does not say. */
  hops: number
  /** It can be asked for the pages. */
  hasPages: boolean
}

export interface KnownHead {
  signed: SignedHead
  /** Links to the provider. MAX_HEAD_HOPS also when only the topic told us, which does not say. */
  hops: number
  expiresAt: number
  /** Until when it is told to others, ms. */
  tellUntil: number
  /** Those with pages first, and among them the latest. */
  tellers: HeadSender[]
  introducedBy: PeerKey
  /** Grows over all heads with each change that neighbours should hear of. */
  version: number
  /** The version with which neighbours could first be told where the provider is, or that it is nearer than before. */
  located: number
  /** A neighbour was not told, since the pages could not be had from here: it may not know where the provider is. */
  owed: boolean
  /** The topic took this change on from here. */
  forwarded: boolean
}

/** A head as it came. */
export interface ReceivedHead {
  signed: SignedHead
  /** Links to the provider by this way. */
  distance: number
  from: PeerKey
  teller: HeadSender
  /** As the teller says. */
  ageS?: number
}

export type HeadOutcome =
  /** `evicted`: a provider that made room for this one. */
  | { kind: 'learned'; isNew: boolean; evicted: PeerKey | undefined }
  /** We had this very head. */
  | { kind: 'known'; newTeller: boolean }
  | { kind: 'refused'; reason: HeadRefusal }

export class KnownHeads {
  readonly #self: PeerKey
  readonly #maxHeads: number
  readonly #heads = new Map<PeerKey, KnownHead>()
  readonly #introduced = new Map<PeerKey, number>()
  /** `seq` of providers that expired or were dropped. */
  readonly #gone: SeenTable<PeerKey, number>
  #version = 0

  constructor(self: PeerKey, maxHeads: number, now: number) {
    this.#self = self
    this.#maxHeads = maxHeads
    this.#gone = new SeenTable({ lifetimeMs: GONE_MS, capacity: MAX_GONE }, now)
  }

  get size(): number {
    return this.#heads.size
  }

  get(provider: PeerKey): KnownHead | undefined {
    return this.#heads.get(provider)
  }

  [Symbol.iterator](): Iterator<[PeerKey, KnownHead]> {
    return this.#heads[Symbol.iterator]()
  }

  /** Grows with each change that neighbours should hear of. */
  get version(): number {
    return this.#version
  }

  /** The head, or how much of its pages is here, is news for neighbours. */
  tell(provider: PeerKey): void {
    const known = this.#heads.get(provider)
    if (known == null) return
    known.version = ++this.#version
    known.forwarded = false
    if (known.owed) known.located = known.version
    known.owed = false
  }

  hear(told: ReceivedHead, now: number): HeadOutcome {
    const { signed, distance, from } = told
    const known = this.#heads.get(signed.head.provider)
    const refusal = this.#whyNot(told, known, now)
    // The topic may have brought a later head before somebody told where the provider is.
    if (refusal === 'old-seq' && known != null && this.#comeNearer(known, distance)) {
      return { kind: 'known', newTeller: false }
    }
    if (refusal != null) return { kind: 'refused', reason: refusal }
    if (known?.signed.head.seq === signed.head.seq) {
      return { kind: 'known', newTeller: this.#hearAgain(known, told) }
    }
    let evicted: PeerKey | undefined
    if (known == null) {
      if ((this.#introduced.get(from) ?? 0) >= this.#maxHeads * MAX_TELLER_SHARE) {
        return { kind: 'refused', reason: 'teller-share' }
      }
      if (this.#heads.size >= this.#maxHeads) {
        evicted = this.#fartherThan(distance)
        if (evicted == null) return { kind: 'refused', reason: 'full' }
        this.drop(evicted, now)
      }
      this.#countIntroduced(from, 1)
    }
    this.#put(told, known, now)
    return { kind: 'learned', isNew: known == null, evicted }
  }

  /** Forgets a provider until it publishes a later head. @param mayReturn - the same head is accepted again, too */
  drop(provider: PeerKey, now: number, mayReturn = false): void {
    const known = this.#heads.get(provider)
    if (known == null) return
    this.#gone.set(provider, known.signed.head.seq - (mayReturn ? 1 : 0), now)
    this.#heads.delete(provider)
    this.#countIntroduced(known.introducedBy, -1)
  }

  /** Providers whose head was not renewed in time. */
  expired(now: number): PeerKey[] {
    return [...this.#heads].filter(([, known]) => known.expiresAt <= now).map(([provider]) => provider)
  }

  /**
   * The clock was set, or this node slept: heads last as long as they would have lasted. They could not be heard being renewed
   * meanwhile, so their providers are not taken for gone; but nobody is told what may be old.
   *
   * @param stepMs - what the clock went beyond the time that passed, negative when it was set back
   */
  onClockStep(stepMs: number): void {
    for (const known of this.#heads.values()) {
      known.expiresAt += stepMs
      known.tellUntil += Math.min(stepMs, 0)
    }
  }

  /** Somebody's head was made at a time that this clock takes for now: it cannot be far wrong. */
  confirmsClock(now: number): boolean {
    for (const { signed } of this.#heads.values()) {
      if (signed.head.seq > now - MAX_HEAD_TTL_S * 1_000) return true
    }
    return false
  }

  #whyNot(
    { signed: { head }, distance }: ReceivedHead,
    known: KnownHead | undefined,
    now: number
  ): HeadRefusal | undefined {
    if (head.provider === this.#self) return 'own'
    if (head.seq > now + MAX_CLOCK_AHEAD_MS) return 'future-seq'
    if (head.ttlS < 1 || head.ttlS > MAX_HEAD_TTL_S) return 'bad-ttl'
    if (known == null) {
      // Somebody has kept it to bring back what was withdrawn. A neighbour that says so itself is alive, and its clock is wrong.
      if (head.seq < now - MAX_HEAD_AGE_MS && distance > 1) return 'too-old'
      return head.seq <= (this.#gone.get(head.provider) ?? 0) ? 'old-seq' : undefined
    }
    if (head.seq < known.signed.head.seq) return 'old-seq'
    // Two statements under one number: the one that came first stands.
    if (
      head.seq === known.signed.head.seq &&
      Buffer.compare(head.pagesRoot, known.signed.head.pagesRoot) !== 0
    )
      return 'old-seq'
    return undefined
  }

  #put(
    { signed, distance, from, teller, ageS = 0 }: ReceivedHead,
    before: KnownHead | undefined,
    now: number
  ): void {
    const { head, envelope } = signed
    const lifeMs = head.ttlS * 1_000
    // No honest node tells an older head. With half its lifetime left, it outlasts the next renewal.
    const startedAt = now - Math.min(ageS * 1_000, lifeMs / 2)
    const version = ++this.#version
    this.#heads.set(head.provider, {
      // A copy: what came may be a part of a frame that holds a hundred of them.
      signed: { head, envelope: envelope.slice() },
      hops: distance,
      expiresAt: startedAt + lifeMs,
      tellUntil: startedAt + lifeMs / 2,
      tellers: [teller],
      introducedBy: before?.introducedBy ?? from,
      version,
      located: before == null || before.owed || distance < before.hops ? version : before.located,
      owed: false,
      forwarded: false
    })
  }

  /** Says whether somebody new can be asked for the pages. */
  #hearAgain(known: KnownHead, { distance, teller }: ReceivedHead): boolean {
    const before = known.tellers.find(({ peer }) => peer === teller.peer)
    const newTeller = teller.hasPages === true && before?.hasPages !== true
    known.tellers = [teller, ...known.tellers.filter(each => each !== before)]
      .sort((a, b) => Number(b.hasPages) - Number(a.hasPages))
      .slice(0, MAX_TELLERS)
    this.#comeNearer(known, distance)
    return newTeller
  }

  #comeNearer(known: KnownHead, distance: number): boolean {
    if (distance >= known.hops) return false
    known.hops = distance
    this.tell(known.signed.head.provider)
    known.located = known.version
    return true
  }

  #fartherThan(distance: number): PeerKey | undefined {
    let farthest: [PeerKey, KnownHead] | undefined
    for (const item of this.#heads) if (item[1].hops > (farthest?.[1].hops ?? distance)) farthest = item
    return farthest?.[0]
  }

  #countIntroduced(by: PeerKey, change: number): void {
    const count = (this.#introduced.get(by) ?? 0) + change
    if (count > 0) this.#introduced.set(by, count)
    else this.#introduced.delete(by)
  }
}
