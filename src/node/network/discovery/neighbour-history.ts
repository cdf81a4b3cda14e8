/**
 * Remembers which neighbours were lost, and which search links replace them. Pure.
 *
 *   linked ──link ends──▶ unlinked ──connection closes──▶ lost ──link opens──▶ linked
 *                            └──connection stays open──▶ forgotten
 *
 * A link that ends while its connection stays open was closed on purpose, so that neighbour is not lost.
 */
import type { PeerKey } from '../../../base/ports.ts'

/**
 * A link and a connection that end within this time of each other, in either order, have the same cause. In
 * ms.
 */
const SAME_CAUSE_MS = 10_000
/** Enough for a public node that loses all its neighbours twice. The oldest loss is forgotten first. */
const MAX_LOST = 512

export interface Loss {
  lostAt: number
  /** The start of the last dial, or `lostAt`. */
  triedAt: number
}

export class NeighbourHistory {
  /** For each neighbour, when one of its connections last closed. */
  readonly #linked = new Map<PeerKey, number>()
  /** For each former neighbour that is still connected, when its link ended. */
  readonly #unlinked = new Map<PeerKey, number>()
  readonly #lost = new Map<PeerKey, Loss>()
  readonly #replacements = new Set<PeerKey>()
  readonly #returned: PeerKey[] = []

  get lost(): ReadonlyMap<PeerKey, Loss> {
    return this.#lost
  }

  /**
   * The neighbours that this node chose while others were lost, oldest link first. A loss and a return do not
   * change that.
   */
  get replacements(): PeerKey[] {
    return [...this.#linked.keys()].filter(peer => this.#replacements.has(peer))
  }

  /** Whether `expire` has work left. */
  get isPending(): boolean {
    return this.#unlinked.size > 0
  }

  /** Returns the lost neighbours that were linked again since the last call. */
  takeReturned(): PeerKey[] {
    return this.#returned.splice(0)
  }

  isReplacement(peer: PeerKey): boolean {
    return this.#replacements.has(peer)
  }

  onLinked(peer: PeerKey): void {
    this.#linked.set(peer, Number.NEGATIVE_INFINITY)
    this.#unlinked.delete(peer)
    if (this.#lost.delete(peer)) this.#returned.push(peer)
  }

  onReplacement(peer: PeerKey): void {
    if (this.#linked.has(peer) || this.#lost.has(peer)) this.#replacements.add(peer)
  }

  onUnlinked(peer: PeerKey, now: number): void {
    const closedAt = this.#linked.get(peer)
    if (closedAt === undefined) return

    this.#linked.delete(peer)
    if (now - closedAt < SAME_CAUSE_MS) this.onLost(peer, now)
    else this.#unlinked.set(peer, now)
  }

  onConnectionClosed(peer: PeerKey, now: number): void {
    if (this.#linked.has(peer)) this.#linked.set(peer, now)
    else if (this.#unlinked.delete(peer)) this.onLost(peer, now)
  }

  onLost(peer: PeerKey, now: number): void {
    if (this.#linked.has(peer)) return

    this.#lost.set(peer, { lostAt: now, triedAt: now })
    const [oldest] = this.#lost.keys()
    if (this.#lost.size > MAX_LOST && oldest !== undefined) this.forget(oldest)
  }

  onDial(peer: PeerKey, now: number): void {
    const loss = this.#lost.get(peer)
    if (loss !== undefined) loss.triedAt = now
  }

  forget(peer: PeerKey): void {
    for (const peers of [this.#linked, this.#unlinked, this.#lost, this.#replacements]) peers.delete(peer)
  }

  /** Forgets and returns the former neighbours whose connections have outlasted their links. */
  expire(now: number): PeerKey[] {
    const expired = [...this.#unlinked].filter(([, at]) => now - at >= SAME_CAUSE_MS).map(([peer]) => peer)
    for (const peer of expired) this.forget(peer)
    return expired
  }
}
