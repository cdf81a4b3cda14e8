/**
 * What the transfer needs from outside.
 */
import type { PeerKey } from '../base/ports.ts'
import type { FileTraits } from '../wire/file-message.ts'

/** A file of which this node has some or all blocks. */
export interface ServedFile extends FileTraits {
  root: string
  name: string
  /** Bytes of the file. */
  size: number
  /** Leaves: 1 for up to BLOCK_BYTES, the empty file included. */
  blocks: number
  /** It is offered to some peers only: who gets it is not to offer it to others. */
  restricted?: boolean
  has(block: number): boolean
  /** Inner nodes from the root down, breadth first; empty when the root is the only leaf. */
  innerNodes(): Promise<Uint8Array[]>
  /**
   * Folders only: the shard that these slot numbers lead to, or the root node for none. Undefined if there is no such shard.
   *
   * @throws ContentError `changed` when the folder no longer has this cid
   */
  directoryNode?(slots: readonly number[]): Promise<Uint8Array | undefined>
  /**
   * The bytes of one leaf.
   *
   * @param into - at least as long as the block: memory that may be used for the result, but need not be
   * @throws ContentError `changed` when the file is not what was hashed any more
   */
  read(block: number, into?: Uint8Array): Promise<Uint8Array>
  /** Hashes one leaf again, and reports the file to its holder if that differs. @throws as `read` */
  verify?(block: number): Promise<void>
}

/** Finds what this node can serve: shares, and downloads while they run. */
export interface BlockSource {
  /** Undefined when `root` is not here, or is not for `asker`: the two must look alike. */
  find(root: string, asker: PeerKey): Promise<ServedFile | undefined>
}
