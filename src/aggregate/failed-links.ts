/**
 * The failed links of one aggregate query, behind which nodes may be uncounted. Lists as many as fit in an
 * answer, and counts the rest.
 */
import type { PeerKey } from '../base/ports.ts'
import type { FailedLink } from '../wire/aggregate-message.ts'
import { MAX_FAILED_LINKS, MAX_REPORT_COUNTER_VALUE } from '../wire/limits.ts'

export class FailedLinks {
  readonly #links = new Map<string, FailedLink>()
  #more = 0

  add(link: FailedLink): void {
    const key = keyOf(link.from, link.to)
    if (this.#links.has(key)) return
    if (this.#links.size < MAX_FAILED_LINKS) this.#links.set(key, link)
    else this.addOmitted(1)
  }

  addOmitted(count: number): void {
    this.#more = Math.min(this.#more + count, MAX_REPORT_COUNTER_VALUE)
  }

  /** Removes a failed link, because its remote node participates via another path. */
  remove(from: PeerKey, to: PeerKey): void {
    this.#links.delete(keyOf(from, to))
  }

  get omittedCount(): number {
    return this.#more
  }

  /**
   * Returns the failed links, except those to a counted node. A counted node has reported its own failed
   * links, so nothing is missing behind it.
   */
  linksToUncountedPeers(counted: ReadonlySet<PeerKey>): FailedLink[] {
    return [...this.#links.values()].filter(({ to }) => !counted.has(to))
  }
}

function keyOf(from: PeerKey, to: PeerKey): string {
  return `${from} ${to}`
}
