/**
 * What the registry of held content needs from the disk.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { ServedFile } from '../../swarm/index.ts'
import type { FileTraits } from '../../wire/file-message.ts'

/**
 * A file in one state of its content. Size, `mtimeNs` and `inode` do not tell it alone: programs that copy or unpack put the old
 * time back, and the inode of a deleted file goes to the next new one.
 */
export interface FileMetadata {
  /** Real path on this machine. Never told to a peer. */
  absolute: string
  /** Bytes. */
  size: number
  /** Time of the last change, ns since the epoch, as far as no program set another one. */
  mtimeNs: bigint
  /** Unsigned. */
  inode: bigint
  /** Its disk assigns other inode numbers at each mount, so `inode` does not identify it. */
  isRenumbered?: true
  /** When it was made, whatever it was called then; 0 where the file system does not say. */
  birthtimeNs: bigint
  /**
   * The ctime, a space, and the attributes whose change also sets it. A new ctime with the same attributes suggests a write
   * that has preserved the size and `mtimeNs`.
   */
  status?: string
  /** Of a downloaded file, from the index. Then this stamp alone tells whether the file is unchanged. */
  written?: { cid: string; stamp: string; digests: Uint8Array | null }
}

/** For whom something is read: this node's user, one of its accounts without administrator rights, anyone, or one peer. */
export type Viewer = 'owner' | 'account' | 'public' | { peer: PeerKey }

/** A file on disk whose cid is known. */
export interface HeldFile {
  cid: string
  file: FileMetadata
  /** sha2-256 of each block, packed. Default: from the hash cache. */
  digests?: Uint8Array | undefined
  /** Override the date and mode on disk. */
  traits?: FileTraits | undefined
}

/** A block of a file that was hashed here. */
export interface BlockLocation {
  cid: string
  block: number
}

/** @param cause - `content` if a block differs from its digest although the file's stamp is unchanged */
export type OnStale = (absolute: string, cause?: 'content') => void

export interface FileReader {
  /** Some places of a block, by its sha2-256. They may be out of date. */
  locate?(digest: Uint8Array): BlockLocation[]
  /**
   * Undefined when the file is missing or has changed.
   *
   * @param onStale - called when that is detected, now or during a later read
   */
  open(held: HeldFile, onStale?: OnStale): Promise<ServedFile | undefined>
  /** Closes any cached handle of a file. */
  release(absolute: string): void
}

/** Directory nodes of a folder and its subfolders, by cid. A download lists the root first. */
export type FolderNodes = ReadonlyMap<string, Uint8Array[]>

export interface FolderStore {
  /** Durable when it resolves. @throws NodeError `disk` */
  save(key: string, nodes: FolderNodes): Promise<void>
  /** Not verified. Undefined when nothing is stored. @throws if the file is damaged */
  load(key: string): Promise<FolderNodes | undefined>
  remove(key: string): Promise<void>
}
