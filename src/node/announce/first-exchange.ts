/**
 * Whether this node has heard of the providers that its neighbours know. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'

/** A released neighbour does not mark its last message of heads, and sends none if it knows none. It is given this long, ms. */
const RELEASED_MS = 1_000
/** How long a further neighbour is waited for, and the first one, ms. */
const FURTHER_MS = 2_000
const FIRST_MS = 30_000

export class FirstExchange {
  readonly #linkedAt = new Map<PeerKey, { at: number; hasLibrary: boolean }>()
  /** Its last message may arrive before its link is established here. */
  readonly #finished = new Set<PeerKey>()

  onJoined(neighbour: PeerKey, hasLibrary: boolean, now: number): void {
    this.#linkedAt.set(neighbour, { at: now, hasLibrary })
  }

  onLeft(neighbour: PeerKey): void {
    this.#linkedAt.delete(neighbour)
    this.#finished.delete(neighbour)
  }

  onFinished(peer: PeerKey): void {
    // Any connected peer can send heads, so the set is bounded by forgetting strangers.
    if (this.#finished.size > 2 * this.#linkedAt.size + 64)
      for (const each of this.#finished) if (!this.#linkedAt.has(each)) this.#finished.delete(each)
    this.#finished.add(peer)
  }

  isUnfinished(now: number): boolean {
    const waiting = [...this.#linkedAt]
      .filter(([peer, { at, hasLibrary }]) =>
        hasLibrary ? !this.#finished.has(peer) : now - at < RELEASED_MS
      )
      .map(([, link]) => link)
    if (waiting.length === this.#linkedAt.size) return waiting.some(({ at }) => now - at < FIRST_MS)
    return waiting.some(({ at, hasLibrary }) => hasLibrary && now - at < FURTHER_MS)
  }
}
