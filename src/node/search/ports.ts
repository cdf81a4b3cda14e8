/**
 * What searches and the want list need from the network and the disk.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { NeighbourView, StrikeReason } from '../../search/index.ts'
import type { SearchMessage } from '../../wire/search-message.ts'
import type { Want } from '../api/api.ts'

/** Links to the neighbours, as far as searching needs them. */
export interface SearchLinks {
  neighbours(): NeighbourView[]
  /** False: the link is gone or has no room. */
  send(peer: PeerKey, message: SearchMessage): boolean
  strike(peer: PeerKey, reason: StrikeReason): void
  onMessage(handler: (peer: PeerKey, message: SearchMessage) => void): void
  onJoin(handler: (peer: PeerKey) => void): void
  onLeave(handler: (peer: PeerKey) => void): void
}

/** Asks a provider whether it has a cid now; null: it cannot be reached, or does not say. Never rejects. */
export interface ProviderCheck {
  has(peer: PeerKey, cid: string, signal: AbortSignal): Promise<boolean | null>
}

/** As it is kept across restarts. */
export interface SavedWant extends Omit<Want, 'count'> {
  /** Cids that were fetched, or that the user cancelled, so that each is fetched once. */
  fetched: string[]
  /** Set if an account without administrator rights saved it. */
  account?: string | undefined
}

export interface WantStore {
  load(): Promise<SavedWant[]>
  save(wants: readonly SavedWant[]): Promise<void>
}
