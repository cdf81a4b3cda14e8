/**
 * The catalog heads that were refused because their `seq` is ahead of the local clock. One of the two clocks
 * is wrong, so such a head is never accepted, cached or forwarded. It only shows that its provider exists and
 * must be queried. Rules: ../wire/SPEC.md, "Head".
 */
import type { PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import type { Head } from '../wire/head.ts'

export const MAX_FUTURE_HEADS_PER_SENDER = 64
/** The limit for connections, because any connected peer can send heads. */
const MAX_SENDERS = 300
/** How long a head is kept after its arrival, in ms: as long as an accepted head. */
const LIFETIME_MS = 90 * 60_000

export interface FutureHead {
  head: Head
  hops: number
  from: PeerKey
  expiresAt: number
}

interface Sender {
  heads: Map<PeerKey, FutureHead>
  /** When the last head that did not fit would expire. */
  overflowsUntil: number
}

export class FutureHeads {
  readonly #senders = new Map<PeerKey, Sender>()

  /** Whether heads were discarded, so that providers may be unknown. */
  get hasOverflowed(): boolean {
    return this.#senders.values().some(({ overflowsUntil }) => overflowsUntil > 0)
  }

  add(head: Head, hops: number, from: PeerKey, now: number): void {
    const sender = this.#senders.get(from) ?? { heads: new Map<PeerKey, FutureHead>(), overflowsUntil: 0 }
    setMostRecent(this.#senders, from, sender, MAX_SENDERS)

    const { provider, seq } = head
    const earlier = sender.heads.get(provider)
    const expiresAt = now + LIFETIME_MS
    if (earlier === undefined && sender.heads.size >= MAX_FUTURE_HEADS_PER_SENDER) {
      sender.overflowsUntil = expiresAt
      return
    }

    const newest = earlier === undefined || seq > earlier.head.seq ? { head, hops, from, expiresAt } : earlier
    // Only pushed heads carry a distance.
    newest.hops = Math.min(hops, earlier?.hops ?? hops)
    sender.heads.set(provider, newest)
  }

  /** Returns one head per provider: the one that the provider itself sent, or else the newest. */
  byProvider(): Map<PeerKey, FutureHead> {
    const chosen = new Map<PeerKey, FutureHead>()
    for (const { heads } of this.#senders.values())
      for (const [provider, each] of heads) {
        const other = chosen.get(provider)
        const isNewer = other?.from !== provider && each.head.seq > (other?.head.seq ?? 0)
        if (each.from === provider || isNewer) chosen.set(provider, each)
      }
    return chosen
  }

  anyOf(provider: PeerKey): FutureHead | undefined {
    return this.#senders
      .values()
      .map(({ heads }) => heads.get(provider))
      .find(Boolean)
  }

  removeProvider(provider: PeerKey): void {
    for (const { heads } of this.#senders.values()) heads.delete(provider)
  }

  removeSender(peer: PeerKey): void {
    this.#senders.delete(peer)
  }

  /** Keeps the remaining lifetimes unchanged by a clock change or system sleep. */
  onClockStep(stepMs: number): void {
    for (const sender of this.#senders.values()) {
      for (const each of sender.heads.values()) each.expiresAt += stepMs
      if (sender.overflowsUntil > 0) sender.overflowsUntil += stepMs
    }
  }

  expire(now: number): void {
    for (const [peer, sender] of this.#senders) {
      for (const [provider, { expiresAt }] of sender.heads)
        if (expiresAt <= now) sender.heads.delete(provider)
      if (sender.overflowsUntil <= now) sender.overflowsUntil = 0
      if (sender.heads.size === 0 && sender.overflowsUntil === 0) this.#senders.delete(peer)
    }
  }
}
