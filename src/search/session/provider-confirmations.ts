/**
 * Decides which providers of the top result rows are asked to confirm that they currently have the file.
 *
 * Hits from other peers are unverified, so several providers are queried concurrently and the search waits
 * for their responses. Catalog entries are signed by their provider and kept up to date, so one check usually
 * suffices: their providers are queried one at a time, connected ones first, until one confirms, and the
 * search waits only briefly. Index records stored on this node are also unverified.
 */
import type { PeerKey } from '../../base/ports.ts'
import { PROVIDERS_TO_CONFIRM, ROWS_TO_CONFIRM } from '../constants.ts'
import type { HitRow } from './results.ts'

export interface ConfirmRequest {
  cid: string
  peer: PeerKey
}

/** The state of the confirmation requests for one row. */
interface RowRequests {
  readonly peers: Set<PeerKey>
  /** The providers that have not responded yet. The value is true if the search waits for the response. */
  readonly open: Map<PeerKey, boolean>
  /** Whether a provider has confirmed that it has the file. */
  isConfirmed: boolean
}

export class ProviderConfirmations {
  readonly #requestsByCid = new Map<string, RowRequests>()
  #waiting = 0

  /** Whether the search must wait for a pending confirmation request. */
  get isAwaitingResponse(): boolean {
    return this.#waiting > 0
  }

  /** Whether any confirmation request is pending. */
  get hasPendingRequests(): boolean {
    return this.#requestsByCid.values().some(({ open }) => open.size > 0)
  }

  /**
   * Returns the confirmation requests to send for a row that is new or has changed, or after one of its
   * providers has responded.
   *
   * @param when - `start`: the search may finish immediately, so signed catalog hits are not confirmed yet
   */
  onRow({ row, cid, stage, providers, restricted }: HitRow, when: 'start' | 'open'): ConfirmRequest[] {
    if (row > ROWS_TO_CONFIRM || restricted) return []
    const isSigned = stage === 'catalogue' && providers.some(({ how }) => how !== 'index')
    if (isSigned && (when === 'start' || providers.some(({ how }) => how === 'own'))) return []
    const requests = this.#requestsByCid.get(cid) ?? { peers: new Set(), open: new Map(), isConfirmed: false }
    this.#requestsByCid.set(cid, requests)
    const capacity = isSigned
      ? Number(
          !requests.isConfirmed && requests.open.size === 0 && requests.peers.size < PROVIDERS_TO_CONFIRM
        )
      : PROVIDERS_TO_CONFIRM - requests.peers.size
    const candidates = providers.filter(
      ({ peerId, confirmed, denied }) => (isSigned || !confirmed) && !denied && !requests.peers.has(peerId)
    )
    const selected = candidates.slice(0, Math.max(0, capacity))
    const isWaitedFor = !isSigned
    for (const { peerId } of selected) {
      requests.peers.add(peerId)
      requests.open.set(peerId, isWaitedFor)
    }
    if (isWaitedFor) this.#waiting += selected.length
    return selected.map(({ peerId }) => ({ cid, peer: peerId }))
  }

  /** Records a provider's response. `has` is null if the provider did not respond. */
  onResponse({ cid, peer }: ConfirmRequest, has: boolean | null): void {
    const requests = this.#requestsByCid.get(cid)
    if (requests === undefined) return
    if (requests.open.get(peer) === true) this.#waiting--
    requests.open.delete(peer)
    requests.isConfirmed ||= has === true
  }
}
