/**
 * The network ports of the word index and the provider records.
 */
import type { PeerKey } from '../../../base/ports.ts'
import type { AddressedPeer, IndexMessage } from '../../../wire/index-message.ts'

export interface IndexReply {
  message: IndexMessage
  /** The size of the frame that carried the message. */
  bytes: number
}

/** Sends requests to index servers, and receives peers' requests to this node. */
export interface IndexLinks {
  /**
   * Starts serving requests, or stops if `server` is undefined. The advertised protocols show peers whether
   * this node is a server.
   */
  serve(server: IndexServer | undefined): Promise<void>
  /**
   * Sends one request, dialling if necessary. Rejects if no response arrives, including when the peer may not
   * be dialled.
   *
   * @param onSent - called with the size of the request in bytes, if there was a connection to send it over
   */
  request(
    peer: PeerKey,
    message: IndexMessage,
    options: { signal: AbortSignal; onSent?: ((bytes: number) => void) | undefined }
  ): Promise<IndexReply>
  /** Whether the peer is connected, so that a request needs no dial. */
  isConnected(peer: PeerKey): boolean
  /** Whether the peer is connected or has a dialable address. */
  canReach(peer: PeerKey): boolean
  /** Returns the round-trip time to the peer, or null if it has not been measured. */
  rttMs(peer: PeerKey): number | null
  /**
   * Returns the peer's subnet, which groups peers that one operator could control. Undefined if its address
   * is unknown or not public.
   */
  subnetOf(peer: PeerKey): string | undefined
  /** Returns the peer with the addresses that may be disclosed to `requester`. */
  contactOf(peer: PeerKey, requester: PeerKey): AddressedPeer
  /** Returns this node's addresses that may be disclosed to `requester`. */
  ownAddresses(requester: PeerKey): string[]
  /**
   * Records the addresses that `from` reported for a server or for itself. LAN addresses are accepted only
   * from peers on this LAN.
   */
  recordServerAddresses(contact: AddressedPeer, from: PeerKey): void
  /** Stores the addresses that `from` reported for a provider, so that downloads can reach that provider. */
  storeProviderAddresses(contact: AddressedPeer, from: PeerKey): Promise<void>
  /** Returns the peers that were index servers before this node restarted. */
  rememberedServers(): Promise<PeerKey[]>
  /**
   * Registers a handler that receives whether a connected peer is an index server. It is called each time the
   * peer connects or changes its role.
   */
  onPeerRole(handler: (peer: PeerKey, isServer: boolean) => void): void
}

export interface IndexServer {
  respond(from: PeerKey, request: IndexMessage): IndexMessage
}

/** The provider records of a DHT, which republishes them automatically. */
export interface ContentRouting {
  /** Whether at least one DHT server is known. */
  readonly isReady: boolean
  provide(cid: string, signal: AbortSignal): Promise<void>
  /** Stops republishing the record. No request is sent, so peers retain the record until it expires. */
  withdraw(cid: string): Promise<void>
  /**
   * Yields the cids of the records being republished, including those from earlier runs. Only the hash is
   * preserved; the codec may differ.
   */
  providedCids(signal: AbortSignal): AsyncIterable<string>
  /**
   * Yields the peers that have published a record for the cid, whether or not they still have the content.
   */
  find(cid: string, signal: AbortSignal): AsyncIterable<PeerKey>
}
