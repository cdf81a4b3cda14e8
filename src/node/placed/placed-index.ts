/**
 * The one record of what downloads and follows have written to disk. It decides what may be replaced, removed, reused and reshared.
 */
import type { FolderNodes } from '../holdings/ports.ts'

/** The files of one owner: a download with its updates, or a follow. */
export interface LocalCopy {
  id: string
  /** The requested path. Empty for the files of a reshare that no download is known for. */
  target: string
  /** The paths of the rows are inside it: the downloaded folder, or the folder around a single file. */
  root: string
  isFolder: boolean
  /** The version that the rows want. */
  cid?: string | undefined
  /** Where that version came from. */
  origin?: FileOrigin | undefined
  /** A run has reached its end, so the next one may skip what has not changed. */
  hasFinished?: boolean | undefined
  /** The patterns as they were typed, and as they apply inside the folder. */
  only?: { typed: string[]; inside: string[] } | undefined
  /** Its last run listed only some named files, so its rows and nodes do not describe the whole version. */
  isSelection?: boolean | undefined
  /** The author, share and path, where they are known. */
  identity?: string | undefined
  /** It is or was a follow's. */
  follow?: FollowSettings | undefined
  shrinking?: DeletionSeries | undefined
  /** The share or reshare that offers its files, and `root` without symlinks. It stays after `unshare`, so that no update makes a new one. */
  share?: ShareLink | undefined
}

export interface ShareLink {
  id: string
  real: string
  /** In a tree of downloads: the path of the downloaded file or folder inside it. */
  branch?: string | undefined
}

/** The share of a copy whose record was lost. It may have been unshared, so only a reshare that is still listed offers it. */
export const UNKNOWN_SHARE = 'unknown'

/** A series of updates that remove files from a followed folder. One deletion by its author may arrive as many versions. */
export interface DeletionSeries {
  /** The largest number of files during the series. */
  from: number
  /** When the series ends unless more files are removed, ms since the epoch. Null while it needs confirmation. */
  until: number | null
  /** While it needs confirmation: how many files were removed before it did. */
  lost?: number | undefined
  /** The user has declined a part of it, so every further deletion needs confirmation. */
  isDeclined?: boolean | undefined
}

export interface FollowSettings {
  /** Of the follow. */
  id: string
  /** The version that `marks` belong to. */
  cid: string
  /** Hashes of the paths that its author has, but cannot offer now. */
  marks: string[]
  keepsDeleted: boolean
  /** The author was restored: what the version lacks or replaces is kept, with the note RESTORED. */
  isDiverged?: boolean | undefined
  /** Existing files that equal the author's become the follow's. */
  isAdopting: boolean
}

/**
 * The peers to whom this node may reveal that it has a file's content.
 *
 * - `public`: anyone
 * - `from PEER…`: the peers that sent it privately
 * - `local`: nobody
 * - `changed`: nobody; an earlier version found that the public file was edited
 */
export type FileOrigin = 'public' | 'local' | 'changed' | `from ${string}`

/**
 * Why a file is not simply as its author has it.
 *
 * - `pending`: the next run deals with it; `waiting`: the last run could not, and `note` says why
 * - `edited`: changed here only; `conflict`: on both sides; `orphan`: changed here, and deleted by the author
 * - `skipped`: updates never write there
 * - `unavailable`: the author cannot offer it now; `kept`: the author has deleted it, and this copy keeps everything
 */
export type RowState =
  | 'pending'
  | 'waiting'
  | 'edited'
  | 'conflict'
  | 'orphan'
  | 'skipped'
  | 'unavailable'
  | 'kept'

/** Content on disk, and how to recognise it without hashing. */
export interface WrittenContent {
  /** Empty for a file of version 0.1.0, until it is hashed. */
  cid: string
  size: number
  /** See `TargetStats.stamp`. Null while a write could still go unnoticed. */
  stamp: string | null
  /** Of the blocks, packed; null for a single block. */
  digests: Uint8Array | null
}

export interface PlacedRow {
  /** The author's path. That of a folder ends in `/`, and that of the root is empty. */
  source: string
  /** Inside the root, with `/`. It stays the same for as long as the row exists. */
  path: string
  /** The last part of `path` is not the author's name. */
  isRenamed: boolean
  /** Where the author's file is, because another file is at `path`. */
  savedAs: string | null
  /** Null when the version does not have it. */
  wanted: { cid: string; size: number } | null
  /** What was last put there. */
  written: WrittenContent | null
  /** The cid of a file that may have been put there since. */
  placing: string | null
  origin: FileOrigin
  /** It was there already, so it is never replaced or removed. */
  isUsers: boolean
  state: RowState | null
  note: string | null
}

/** A directory node. @param slots - the names of the shard links that lead to it, joined with `/`; empty for a folder's root node */
export interface StoredNode {
  folder: string
  slots: string
  /** Null deletes it. */
  bytes: Uint8Array | null
}

export interface IndexChange {
  copy?: Partial<LocalCopy>
  rows?: Iterable<PlacedRow>
  /** Existing rows of which only `placing` has changed. */
  placing?: Iterable<Pick<PlacedRow, 'source' | 'placing'>>
  /** Sources. */
  dropped?: Iterable<string>
  /** Folders whose nodes are deleted before `nodes` are written. */
  cleared?: Iterable<string>
  nodes?: Iterable<StoredNode>
  /** It survives a power cut, with all earlier changes. */
  isDurable?: boolean
}

/** Paths are compared without regard to case and Unicode form. Every method may throw NodeError `disk`. */
export interface PlacedIndex {
  copy(id: string): LocalCopy | undefined
  /** Oldest first. */
  copies(of?: { target: string } | { share: string }): LocalCopy[]
  create(copy: LocalCopy): void
  /** One transaction. */
  write(id: string, change: IndexChange): void
  /** Makes all changes survive a power cut. Simultaneous calls share one write. */
  sync(): Promise<void>
  drop(id: string): void
  /** Of the files that are wanted, and the number that are written. */
  totals(id: string): { files: number; bytes: number; written: number }
  row(id: string, source: string): PlacedRow | undefined
  /** By where the author's file is: `savedAs`, or else `path`. */
  at(id: string, path: string): PlacedRow[]
  /** As `at`, for everything inside a folder. */
  below(id: string, path: string): Iterable<PlacedRow>
  /** The rows whose source begins with `prefix`. */
  rows(id: string, prefix?: string): Iterable<PlacedRow>
  blocks(id: string): Iterable<RowBlock>
  rowsIn(id: string, block: RowBlock): PlacedRow[]
  withCid(id: string, cid: string): PlacedRow[]
  withState(id: string, states: readonly RowState[], limit?: number): PlacedRow[]
  renamed(id: string, limit?: number): PlacedRow[]
  /** The rows of the folders that have nodes. */
  folders(id: string): PlacedRow[]
  node(id: string, folder: string, slots: string): Uint8Array | undefined
  /** Breadth first. */
  nodes(id: string, folder: string): Uint8Array[]
  /** The root comes first. */
  allNodes(id: string): FolderNodes
}

export function newRow(source: string, path: string): PlacedRow {
  return {
    source,
    path,
    isRenamed: false,
    savedAs: null,
    wanted: null,
    written: null,
    placing: null,
    origin: 'local',
    isUsers: false,
    state: null,
    note: null
  }
}

/** The note of a `waiting` row whose change needs the user's confirmation. */
export const AWAITING_CONFIRMATION = 'held'
export const RESTORED = 'restored'

/** A file that its author has lost in a restore, so that this may be the only copy. */
export function isLostByAuthor({ note }: PlacedRow): boolean {
  return note === RESTORED
}

export function isFolderRow({ source }: Pick<PlacedRow, 'source'>): boolean {
  return source === '' || source.endsWith('/')
}

/** Whether it came from a public source, and is still in the author's version. */
export function isPublicFile(row: PlacedRow): boolean {
  const isPublic = row.origin === 'public' || row.origin === 'changed'
  return isPublic && row.written !== null && row.wanted !== null && !isFolderRow(row)
}

/** Its latest version is not public, although some of its files may have been. */
export function isPrivateCopy({ origin = 'public' }: LocalCopy): boolean {
  return origin !== 'public'
}

/** Where the author's file is. */
export function savedPathOf({ savedAs, path }: PlacedRow): string {
  return savedAs ?? path
}

/** Equal for paths that some disks cannot tell apart. */
export function pathKey(path: string): string {
  return path.normalize().toLowerCase()
}

/** A few rows of one copy. It is replaced by another object when one of them is added or changed. */
export interface RowBlock {
  first: number
  last: number
}
