/**
 * What keeping files for one another needs from outside.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { Candidate, KeptFile } from '../../replicas/index.ts'
import type { HolderContact, Order, OrderKey, ReplicaMessage } from '../../wire/replica-message.ts'

export interface ReplicaLinks {
  /** Takes requests of others, or no more of them. Peers see by the protocols that we speak whether we do. */
  serve(server: ReplicaServer | undefined): Promise<void>
  /** Sends one request, dialling when it must. Rejects when no answer came. */
  request(peer: PeerKey, message: ReplicaMessage, signal: AbortSignal): Promise<ReplicaMessage>
  /** Connected peers that keep files for others. */
  candidates(): Promise<Candidate[]>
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

export interface KeptFileStore {
  load(): Promise<KeptFile[]>
  /** Durable when it resolves. @throws NodeError `disk` */
  save(files: readonly KeptFile[]): Promise<void>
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

/** Has holders show what they hold. */
export interface Proofs {
  /**
   * Asks for a random block and compares it with that of this node.
   *
   * @returns `unsure` when nothing can be said: the peer is busy or away, or this node does not have the file
   */
  ask(peer: PeerKey, cid: string, signal: AbortSignal): Promise<'shown' | 'failed' | 'unsure'>
}
