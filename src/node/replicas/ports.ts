/**
 * What keeping files for one another needs from outside.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { BlockRef, Candidate, KeptFile, Sample } from '../../replicas/index.ts'
import type { HolderContact, Order, OrderKey, ReplicaMessage } from '../../wire/replica-message.ts'

export interface ReplicaLinks {
  /** Takes requests of others, or no more of them. Peers see by the protocols that we speak whether we do. */
  serve(server: ReplicaServer | undefined): Promise<void>
  /** Sends one request, dialling when it must. Rejects when no answer came. */
  request(peer: PeerKey, message: ReplicaMessage, signal: AbortSignal): Promise<ReplicaMessage>
  /** Connected peers that keep files for others. */
  candidates(): Promise<Candidate[]>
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

export interface KeptFileStore extends ListStore<KeptFile> {
  /** Leaves everything in one file. */
  compact(): Promise<void>
}

export interface Reporting {
  /** A failure that the owner may have to act on. */
  onError(error: unknown): void
  /** An expected failure, such as a peer that does not answer. */
  onDebug(error: unknown, what: string): void
}

/** Copies on the disk of this node, and served from there. */
export interface CopyFiles {
  /**
   * Resolves when what an earlier run left is served again.
   *
   * @returns the unverified envelopes of copies on disk that are not in `known`. Nothing is deleted
   */
  start(
    known: ReadonlyArray<Pick<KeptFile, 'order' | 'envelope'>>,
    signal: AbortSignal
  ): Promise<Uint8Array[]>
  stop(): Promise<void>
  /**
   * Fetches whatever is not intact on disk, and serves it.
   *
   * @param options.sources - asked first; whoever else has it when these give nothing
   * @throws NodeError when it cannot be what was ordered
   */
  fetch(
    order: Order,
    options: {
      envelope: Uint8Array
      sources: readonly PeerKey[]
      onBytes: (bytes: number) => void
      signal: AbortSignal
    }
  ): Promise<void>
  /** Rehashes every byte, and stops serving damaged files. @returns whether the copy is whole */
  verify(key: OrderKey, signal: AbortSignal): Promise<boolean>
  /** Whether it is whole, as far as the sizes and dates of its files tell. */
  has(key: OrderKey): Promise<boolean>
  /** Also what has come of it in part. */
  remove(key: OrderKey): Promise<void>
  /** On their disk. */
  freeBytes(): Promise<number>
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
    options: { sample: Sample; first?: BlockRef | undefined; signal: AbortSignal }
  ): Promise<Proof>
}
