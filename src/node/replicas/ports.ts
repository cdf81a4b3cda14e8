/**
 * What keeping files for one another needs from outside.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { AuditSample, BlockRef, HolderCandidate, ReplicatedFile } from '../../replicas/index.ts'
import type { HolderContact, ReplicaMessage } from '../../wire/replica-message.ts'

export interface ReplicaLinks {
  /** Takes requests of others, or no more of them. Peers see by the protocols that we speak whether we do. */
  serve(server: ReplicaServer | undefined): Promise<void>
  /** Sends one request, dialling when it must. Rejects when no answer came. */
  request(peer: PeerKey, message: ReplicaMessage, signal: AbortSignal): Promise<ReplicaMessage>
  /** Connected peers that keep files for others. */
  candidates(): Promise<HolderCandidate[]>
  /** Reports each new connection to such a peer. */
  onCandidate(listener: (peer: PeerKey) => void): Disposable
  isConnected(peer: PeerKey): boolean
  /** What a connected peer counts as. */
  standing(peer: PeerKey): { isNear: boolean; group: string | undefined }
  /** Where `asker` may find a peer. */
  contactOf(peer: PeerKey, asker: PeerKey): Promise<HolderContact>
  /** `from` says where another holder is. */
  learn(contact: HolderContact, from: PeerKey): Promise<void>
}

export interface ReplicaServer {
  /** Undefined: there is nothing to say. */
  answer(from: PeerKey, request: ReplicaMessage): Promise<ReplicaMessage | undefined>
}

/** Signs orders, and opens those of others. */
export interface OrderSeal {
  seal(payload: Uint8Array): Promise<Uint8Array>
  /** Undefined when it is malformed or the signature does not fit. */
  open(envelope: Uint8Array): Promise<{ signer: PeerKey; payload: Uint8Array } | undefined>
}

export interface ListStore<Item> {
  load(): Promise<Item[]>
  /** Durable when it resolves. @throws NodeError `disk` */
  update(changed: readonly Item[], removedKeys: readonly string[]): Promise<void>
}

export interface ReplicatedFileStore extends ListStore<ReplicatedFile> {
  /** Leaves everything in one file. */
  compact(): Promise<void>
}

export interface ErrorReporter {
  /** A failure that the owner may have to act on. */
  onError(error: unknown): void
  /** An expected failure, such as a peer that does not answer. */
  onDebug(error: unknown, what: string): void
}

/** `unsure`: the peer is busy or unreachable. */
export type Proof = { verdict: 'passed' | 'unsure' } | { verdict: 'failed'; at: BlockRef }

export interface Proofs {
  /**
   * Reads random blocks of a file or folder from a peer, which may be this node, and verifies them against `cid`.
   *
   * @param options.first - a block to read before the random ones
   */
  ask(
    peer: PeerKey,
    cid: string,
    options: { sample: AuditSample; first?: BlockRef | undefined; signal: AbortSignal }
  ): Promise<Proof>
}
