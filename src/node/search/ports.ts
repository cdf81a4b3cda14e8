/**
 * What searches and the want list need from the network and the disk.
 */
import type { PeerKey } from '../../base/ports.ts'
import type {
  FindHandlers,
  FindResponse,
  NeighbourInfo,
  NeighbourView,
  SearchStrike
} from '../../search/index.ts'
import type { FindRequest, LibraryMessage } from '../../wire/library-message.ts'
import type { SearchMessage } from '../../wire/search-message.ts'
import type { Want } from '../api/api.ts'

/** Links to the neighbours, as far as searching needs them. */
export interface SearchLinks {
  neighbours(): NeighbourView[]
  factsOf(peer: PeerKey): NeighbourInfo | undefined
  /** False: the link is gone or has no room. */
  send(peer: PeerKey, message: SearchMessage): boolean
  strike(peer: PeerKey, reason: SearchStrike): void
  onMessage(handler: (peer: PeerKey, message: SearchMessage) => void): void
  onJoin(handler: (peer: PeerKey) => void): void
  onLeave(handler: (peer: PeerKey) => void): void
}

/** Requests to single providers, and theirs to this node. */
export interface LibraryLinks {
  readonly canDial: boolean
  isConnected(peer: PeerKey): boolean
  /** Dials for at most `dialMs` if necessary. Never rejects. */
  find(
    peer: PeerKey,
    request: FindRequest,
    options: Omit<FindHandlers, 'onAnswered'> & { dialMs: number }
  ): Promise<FindResponse>
  /** Undefined: every request is answered with `busy`. */
  serve(server: LibraryServer | undefined): void
}

export type LibraryServer = (from: PeerKey, request: LibraryMessage) => LibraryMessage

export interface ReceiptSeal {
  /** Undefined: this node's key cannot sign receipts. */
  sign(payload: Uint8Array): Uint8Array | undefined
  verify(provider: PeerKey, payload: Uint8Array, signature: Uint8Array): boolean
}

/** Asks a provider whether it has a cid now; null: it cannot be reached, or does not say. Never rejects. */
export interface ProviderCheck {
  has(peer: PeerKey, cid: string, signal: AbortSignal): Promise<boolean | null>
}

/** As it is kept across restarts. */
export interface SavedWant extends Omit<Want, 'count' | 'gaps'> {
  /** Cids that were fetched, or that the user cancelled, so that each is fetched once. */
  fetched: string[]
  /** Set if an account without administrator rights saved it. */
  account?: string | undefined
}

export interface WantStore {
  load(): Promise<SavedWant[]>
  save(wants: readonly SavedWant[]): Promise<void>
}
