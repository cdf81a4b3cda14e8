/**
 * Matches the receipts of one flood with its hits. A receipt counts only once every hit that it covers has
 * arrived. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { Entry } from '../../wire/entry.ts'
import { entriesDigest, type SearchReceipt } from '../../wire/receipt.ts'
import type { WireHit } from '../../wire/search-message.ts'

export class ReceiptMatcher {
  readonly #entries = new Map<PeerKey, Entry[]>()
  readonly #waiting = new Map<PeerKey, SearchReceipt>()

  /**
   * Records the hits and the receipt of one frame.
   *
   * @param receipt - its signature must already be verified
   * @returns the receipts whose hits are now all received
   */
  onFrame(hits: readonly WireHit[], receipt: SearchReceipt | undefined): SearchReceipt[] {
    const changed = new Set<PeerKey>()
    if (receipt !== undefined) {
      this.#waiting.set(receipt.provider, receipt)
      changed.add(receipt.provider)
    }
    for (const { entry, providers } of hits)
      for (const { peer } of providers) {
        if (this.#entries.get(peer)?.push(entry) === undefined) this.#entries.set(peer, [entry])
        changed.add(peer)
      }
    return [...changed].flatMap(peer => {
      const waiting = this.#waiting.get(peer)
      const entries = this.#entries.get(peer) ?? []
      if (waiting?.count !== entries.length || waiting.digest !== entriesDigest(entries)) return []
      this.#waiting.delete(peer)
      return waiting
    })
  }
}
