/**
 * Counts the running downloads of each source, and of all together. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'

export const PLACES_PER_SOURCE = 4
const MAX_PLACES = 16
/** In addition, for the downloads that somebody reads or sends. */
const MAX_URGENT = 8

export interface Placeable {
  /** The peers that it uses, or waits for. */
  readonly peers: readonly PeerKey[]
  readonly isUrgent: boolean
}

export class SourcePlaces {
  readonly #taken = new Map<PeerKey, number>()
  #total = 0
  #urgent = 0

  constructor(running: Iterable<Placeable> = []) {
    for (const download of running) this.take(download)
  }

  get total(): number {
    return this.#total
  }

  /** @param most - downloads per source */
  has(download: Placeable, most = PLACES_PER_SOURCE): boolean {
    if (download.isUrgent && this.#urgent < MAX_URGENT) return true
    return this.#total < MAX_PLACES && keysOf(download).some(peer => (this.#taken.get(peer) ?? 0) < most)
  }

  take(download: Placeable): void {
    this.#total++
    if (download.isUrgent) this.#urgent++
    for (const peer of keysOf(download)) this.#taken.set(peer, (this.#taken.get(peer) ?? 0) + 1)
  }

  /** Takes places for as many as fit. Each source gets its first before any gets its second, in the order given. */
  fill<Download extends Placeable>(waiting: readonly Download[]): Download[] {
    const started = new Set<Download>()
    for (let most = 1; most <= PLACES_PER_SOURCE; most++)
      for (const download of waiting)
        if (!started.has(download) && this.has(download, most)) {
          this.take(download)
          started.add(download)
        }
    return [...started]
  }
}

/** Those without a known source count as one. */
function keysOf({ peers }: Placeable): readonly PeerKey[] {
  return peers.length === 0 ? [''] : peers
}
