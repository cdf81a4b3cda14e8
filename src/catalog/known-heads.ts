/**
 * The newest accepted catalog head of each other provider, with its expiry time, its senders and its distance
 * in hops.
 *
 * The caller verifies signatures. A head is accepted only if its `seq` exceeds that of every earlier head of
 * its provider, so a replay cannot restore withdrawn entries. Rules: ../wire/SPEC.md, "Head".
 */
import { adjustCount } from '../base/adjust-count.ts'
import type { PeerKey } from '../base/ports.ts'
import { SeenTable } from '../base/seen-table.ts'
import type { SignedHead } from '../wire/head.ts'
import { MAX_CLOCK_AHEAD_MS, MAX_HEAD_AGE_MS, MAX_HEAD_TTL_S } from '../wire/limits.ts'

/** Maximum providers whose catalog head is tracked, with or without entries. */
export const MAX_HEADS = 20_000
/**
 * The fraction of the catalog head table that one neighbour may fill, so that it cannot flood the table with
 * fake providers.
 */
const MAX_SENDER_SHARE = 1 / 4
/** Maximum senders remembered per catalog head: enough to pull from another peer when one fails. */
const MAX_SENDERS = 8
/**
 * How long the `seq` of a removed provider is remembered, in ms. No node retains an older catalog head for
 * longer.
 */
const TOMBSTONE_MS = MAX_HEAD_TTL_S * 1_000
const MAX_TOMBSTONES = 2 * MAX_HEADS

export type HeadRefusal =
  'own' | 'old-seq' | 'future-seq' | 'too-old' | 'bad-ttl' | 'too-far' | 'full' | 'teller-share'

/** A peer that has sent a catalog head. */
export interface HeadSender {
  peer: PeerKey
  /**
   * The hops that the peer claims between itself and the provider. MAX_HEAD_HOPS if it forwarded the catalog
   * head on the pubsub topic, which carries no hop count.
   */
  hops: number
  /** Whether the peer can serve the catalog head's pages. */
  hasPages: boolean
}

export interface KnownHead {
  signed: SignedHead
  /**
   * The hops to the provider. MAX_HEAD_HOPS if the catalog head was only forwarded on the pubsub topic, which
   * carries no hop count.
   */
  hops: number
  expiresAt: number
  /** The time until which the catalog head is forwarded to other peers, in ms. */
  forwardUntil: number
  /** The peers that sent this catalog head: those with pages first, then most recent first. */
  senders: HeadSender[]
  introducedBy: PeerKey
  /**
   * The value of `KnownHeads.version` at this catalog head's last change that neighbours must be notified of.
   */
  version: number
  /**
   * The value of `KnownHeads.version` when the provider's hop count could first be reported to neighbours, or
   * last decreased.
   */
  locatedVersion: number
  /**
   * Whether the catalog head was withheld from a neighbour, e.g. because its pages were not cached. That
   * neighbour may not know its hop count to the provider.
   */
  wasWithheld: boolean
  /** The peers to which this node forwarded the provider's latest announcement on the pubsub topic. */
  forwardedTo: readonly PeerKey[]
}

/** A received catalog head, with the route by which it arrived. */
export interface ReceivedHead {
  signed: SignedHead
  /** The hops to the provider via this route. */
  distance: number
  from: PeerKey
  sender: HeadSender
  /** The age of the catalog head in seconds, as claimed by the sender. */
  ageS?: number
}

export type HeadOutcome =
  /** `evicted` is the provider that was removed to make space for this one. */
  | { kind: 'learned'; isNew: boolean; evicted: PeerKey | undefined }
  /** The same catalog head was already known. */
  | { kind: 'known'; newSender: boolean }
  | { kind: 'refused'; reason: HeadRefusal }

export class KnownHeads {
  readonly #self: PeerKey
  readonly #maxHeads: number
  readonly #heads = new Map<PeerKey, KnownHead>()
  readonly #introduced = new Map<PeerKey, number>()
  /** The last `seq` of each provider that expired or was dropped. */
  readonly #tombstones: SeenTable<PeerKey, number>
  #version = 0

  constructor(self: PeerKey, maxHeads: number, now: number) {
    this.#self = self
    this.#maxHeads = maxHeads
    this.#tombstones = new SeenTable({ lifetimeMs: TOMBSTONE_MS, capacity: MAX_TOMBSTONES }, now)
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

  /**
   * A counter that increases whenever a catalog head changes in a way that neighbours must be notified of.
   */
  get version(): number {
    return this.#version
  }

  /**
   * Marks a provider's catalog head for sending to neighbours, because the head or the availability of its
   * pages has changed.
   */
  markChanged(provider: PeerKey): void {
    const known = this.#heads.get(provider)
    if (known == null) return
    known.version = ++this.#version
    known.forwardedTo = []
    if (known.wasWithheld) known.locatedVersion = known.version
    known.wasWithheld = false
  }

  receive(received: ReceivedHead, now: number): HeadOutcome {
    const { signed, distance, from } = received
    const known = this.#heads.get(signed.head.provider)
    const refusal = this.#refusalReason(received, known, now)
    // An outdated catalog head can still give the hop count to the provider, if a newer head arrived first
    // via pubsub, which carries no hop count.
    if (refusal === 'old-seq' && known != null && this.#reduceHops(known, distance)) {
      return { kind: 'known', newSender: false }
    }
    if (refusal != null) return { kind: 'refused', reason: refusal }
    if (known?.signed.head.seq === signed.head.seq) {
      return { kind: 'known', newSender: this.#onDuplicate(known, received) }
    }
    let evicted: PeerKey | undefined
    if (known == null) {
      if ((this.#introduced.get(from) ?? 0) >= this.#maxHeads * MAX_SENDER_SHARE) {
        return { kind: 'refused', reason: 'teller-share' }
      }
      if (this.#heads.size >= this.#maxHeads) {
        evicted = this.#findProviderFartherThan(distance)
        if (evicted == null) return { kind: 'refused', reason: 'full' }
        this.drop(evicted, now)
      }
      adjustCount(this.#introduced, from, 1)
    }
    this.#storeHead(received, known, now)
    return { kind: 'learned', isNew: known == null, evicted }
  }

  /**
   * Forgets a provider until it publishes a later catalog head.
   * @param mayReturn - the same head is accepted again, too
   */
  drop(provider: PeerKey, now: number, mayReturn = false): void {
    const known = this.#heads.get(provider)
    if (known == null) return
    this.#tombstones.set(provider, known.signed.head.seq - (mayReturn ? 1 : 0), now)
    this.#heads.delete(provider)
    adjustCount(this.#introduced, known.introducedBy, -1)
  }

  /** Providers whose catalog head was not renewed in time. */
  expiredProviders(now: number): PeerKey[] {
    return [...this.#heads].filter(([, known]) => known.expiresAt <= now).map(([provider]) => provider)
  }

  /**
   * Extends catalog head lifetimes by `stepMs` after a clock change or system sleep, so that providers do not
   * expire over a period in which no renewals could be received. The forwarding deadline is not extended,
   * because the heads may be stale.
   *
   * @param stepMs - how far the clock advanced beyond the elapsed time; negative if it was set back
   */
  onClockStep(stepMs: number): void {
    for (const known of this.#heads.values()) {
      known.expiresAt += stepMs
      known.forwardUntil += Math.min(stepMs, 0)
    }
  }

  /**
   * Whether any known catalog head is recent by the local clock, which shows that the clock is not far ahead.
   */
  hasRecentHead(now: number): boolean {
    for (const { signed } of this.#heads.values()) {
      if (signed.head.seq > now - MAX_HEAD_TTL_S * 1_000) return true
    }
    return false
  }

  #refusalReason(
    { signed: { head }, distance }: ReceivedHead,
    known: KnownHead | undefined,
    now: number
  ): HeadRefusal | undefined {
    if (head.provider === this.#self) return 'own'
    if (head.seq > now + MAX_CLOCK_AHEAD_MS) return 'future-seq'
    if (head.ttlS < 1 || head.ttlS > MAX_HEAD_TTL_S) return 'bad-ttl'
    if (known == null) {
      // A very old relayed catalog head is a replay of withdrawn entries. A provider that sends one directly
      // is online, and just has a wrong clock.
      if (head.seq < now - MAX_HEAD_AGE_MS && distance > 1) return 'too-old'
      return head.seq <= (this.#tombstones.get(head.provider) ?? 0) ? 'old-seq' : undefined
    }
    if (head.seq < known.signed.head.seq) return 'old-seq'
    // Of two conflicting catalog heads with the same `seq`, the first one received wins.
    if (
      head.seq === known.signed.head.seq &&
      Buffer.compare(head.pagesRoot, known.signed.head.pagesRoot) !== 0
    )
      return 'old-seq'
    return undefined
  }

  #storeHead(
    { signed, distance, from, sender, ageS = 0 }: ReceivedHead,
    before: KnownHead | undefined,
    now: number
  ): void {
    const { head, envelope } = signed
    const lifeMs = head.ttlS * 1_000
    // Caps a catalog head's claimed age at half its lifetime, past which honest nodes do not forward it. The
    // head then stays valid until its provider renews it.
    const startedAt = now - Math.min(ageS * 1_000, lifeMs / 2)
    const version = ++this.#version
    this.#heads.set(head.provider, {
      // Copied, because the envelope may be a view into a frame that holds a hundred catalog heads.
      signed: { head, envelope: envelope.slice() },
      hops: distance,
      expiresAt: startedAt + lifeMs,
      forwardUntil: startedAt + lifeMs / 2,
      senders: [sender],
      introducedBy: before?.introducedBy ?? from,
      version,
      locatedVersion:
        before == null || before.wasWithheld || distance < before.hops ? version : before.locatedVersion,
      wasWithheld: false,
      forwardedTo: []
    })
  }

  /**
   * Records the sender and hop count of a known catalog head. Returns whether the sender is a new source of
   * its pages.
   */
  #onDuplicate(known: KnownHead, { distance, sender }: ReceivedHead): boolean {
    const before = known.senders.find(({ peer }) => peer === sender.peer)
    const isNewSource = sender.hasPages === true && before?.hasPages !== true
    known.senders = [sender, ...known.senders.filter(each => each !== before)]
      .sort((a, b) => Number(b.hasPages) - Number(a.hasPages))
      .slice(0, MAX_SENDERS)
    this.#reduceHops(known, distance)
    return isNewSource
  }

  #reduceHops(known: KnownHead, distance: number): boolean {
    if (distance >= known.hops) return false
    known.hops = distance
    this.markChanged(known.signed.head.provider)
    known.locatedVersion = known.version
    return true
  }

  #findProviderFartherThan(distance: number): PeerKey | undefined {
    let farthest: [PeerKey, KnownHead] | undefined
    for (const item of this.#heads) if (item[1].hops > (farthest?.[1].hops ?? distance)) farthest = item
    return farthest?.[0]
  }
}
