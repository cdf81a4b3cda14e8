/**
 * The file index: one row for each shared file. It can be rebuilt by scanning, and knows nothing about audiences.
 *
 * Rows are grouped into sections. A share has one for its files, and one for its folder entries. Paths are inside the share,
 * in NFC, with `/`; the empty path is its root.
 */
import type { PageSet, ParsedQuery } from '../../catalog/index.ts'
import type { Entry, EntryKey } from '../../wire/entry.ts'
import type { MusicMetadata } from '../../wire/tags.ts'
import type { BlockLocation, FileMetadata } from '../holdings/ports.ts'

export interface SectionKey {
  id: string
  /** What peers see as the first part of each path. */
  name: string
  /** The real path of the share. */
  root: string
}

export interface Section extends SectionKey {
  /** Rows that are not withheld, and their size. */
  files: number
  bytes: number
  withheld: number
  music: number
  /** Of the root folder. Undefined after a change, until `buildFolders`. */
  cid: string | undefined
  /** Whatever its share has stored with `setMemo`. */
  memo: string | undefined
}

/** Why the ledger keeps a file from being published. */
export type Withheld = 'private' | 'damaged' | 'restored'

export interface NewRow {
  path: string
  cid: string
  mime: string
  file: FileMetadata
  /** Of a file with several blocks, unless the index has them already. */
  digests?: Uint8Array | undefined
  /** If the path leads through a symlink: where the file is inside the share. */
  place?: string | undefined
  /** When it was first shared, ms since the epoch; null if that is unknown. A path that has a row keeps its time. */
  since: number | null
  /** Its tags are to be read, unless `tags` has them. */
  isMusic: boolean
  tags?: MusicMetadata | undefined
  withheld?: Withheld | undefined
}

export interface FileRow {
  /** Grows within the section. A row that is replaced gets a new one. */
  readonly id: number
  readonly section: string
  readonly path: string
  readonly cid: string
  readonly size: number
  readonly withheld: Withheld | undefined
  readonly since: number | null
  readonly entry: Entry
  /** Undefined unless it is music and its tags were read. */
  readonly tags: MusicMetadata | undefined
  /** Undefined for an entry from `changeEntries`. */
  readonly file: FileMetadata | undefined
  /** Whether the row has exactly this state of the file. */
  describes(file: FileMetadata): boolean
}

export interface FolderRow {
  /** Undefined after a change, until `buildFolders`. */
  cid: string | undefined
  /** Of all files below it. */
  files: number
  size: number
  modified: number
}

export interface FolderMatch {
  section: string
  path: string
  /** Bytes of its directory nodes and of everything below. */
  dagSize: number
}

export interface HashedFile {
  file: FileMetadata
  root: string
  /** sha2-256 of each block, packed. */
  digests: Uint8Array
}

/** What an earlier row of a file knew. */
export interface CachedHash extends Pick<NewRow, 'cid' | 'tags'> {
  /** Undefined if the file was never shared. */
  since: number | null | undefined
  /** False if the file has another name and another ctime now. A program may then have edited it and restored its date. */
  isCertain: boolean
}

/** The hashes of the rows, of files whose rows were removed, and of files that are in no share. */
export interface HashCache {
  recall(file: FileMetadata): CachedHash | undefined
  /** The cid of a file, if it is certain. */
  find(file: FileMetadata): string | undefined
  /** As `find`, with the block digests. */
  digests(file: FileMetadata): Uint8Array | undefined
  digestsOf(cid: string): Uint8Array | undefined
  /** Some places of a block, by its sha2-256. They may be out of date. */
  locate(digest: Uint8Array): BlockLocation[]
  /** Remembers files that have no row. Never rejects. */
  put(files: readonly HashedFile[]): Promise<void>
  /** The files that the hash cache of a release listed as shared, and that have no row yet. In the order of their paths. */
  imported(below: string): Iterable<{ absolute: string; cid: string }>
  /** The last cid that a file without a row had at a path, whatever is there now. */
  lastAt(absolute: string): string | undefined
}

export interface RowSearch {
  query: ParsedQuery
  cursor: string | undefined
  /** Rows of other sections affect neither the result nor the cursor. */
  includes(section: string): boolean
  /** Rows may also match by their tags. */
  usesTags: boolean
  /** Receives rows that may match. False: stop, and start the next step with this row. */
  take(row: FileRow): boolean
}

export interface PageOrder {
  /** The sections whose rows are announced. */
  sections: string[]
  blocked: string[]
  /** Hashes of replaced pages that peers may still pull. */
  keep: string[]
}

/** Reads are synchronous, and may throw. Writes happen in the order of their calls, and are visible when they resolve. */
export interface FileIndex extends HashCache {
  section(id: string): Section | undefined
  sections(): Iterable<Section>
  row(section: string, path: string): FileRow | undefined
  /** As `row`, for a caller that asks about most files of a folder. */
  rowInScan(section: string, path: string): FileRow | undefined
  /** The rows at and below a path, in small groups. @param skips - rows to leave out, by id, which saves reading them */
  rowsBelow(section: string, path: string, skips?: (id: number) => boolean): Iterable<FileRow[]>
  withheldRows(section: string): Iterable<FileRow>
  /** Music whose tags were not read, oldest first. */
  untagged(section: string, afterId: number, limit: number): FileRow[]
  links(section: string): Array<{ path: string; place: string }>
  /** The rows whose path leads to a real path, if that is in their own section. */
  rowsAt(absolute: string): FileRow[]
  /** Some rows of each section that has this cid, except withheld ones. */
  withCid(cid: string): Iterable<FileRow>
  /** Visits a bounded number of rows, the newest of a section first. @returns the cursor of the next step, if there is one */
  search(search: RowSearch): string | undefined

  /** Undefined unless it has files, or is a root that was built. */
  folder(section: string, path: string): FolderRow | undefined
  /** The paths of all folders, in small groups. */
  folders(section: string): Iterable<string[]>
  /** Newest first, by the median `since` of their own files and those of their discs, at the last `buildFolders`. */
  newestFolders(section: string, limit: number): Array<[path: string, since: number]>
  hasFolderNamed(section: string, name: string): boolean
  /** In the order of JavaScript strings, starting at `from`. Each subfolder appears again with a slash. */
  names(section: string, folder: string, from: string): Iterable<string>
  /** One of each section. Also finds a folder by the cid that version 0.1.0 gave it. */
  foldersWithCid(cid: string): Iterable<FolderMatch>
  /**
   * Directory nodes, the root first. Undefined if the folder no longer has this cid.
   *
   * @param slots - only the shard that they lead to, if there is one
   */
  nodes(folder: FolderMatch, cid: string, slots?: readonly number[]): Promise<Uint8Array[] | undefined>

  /** @returns the id of the first added row; the others follow it */
  write(section: SectionKey, added: readonly NewRow[], removed: readonly string[]): Promise<number>
  /** For entries that no file is behind. Their paths are complete. */
  changeEntries(section: string, added: readonly Entry[], removed: readonly EntryKey[]): Promise<void>
  setTags(section: string, tags: ReadonlyArray<[id: number, tags: MusicMetadata]>): Promise<void>
  setMemo(section: SectionKey, memo: string): Promise<void>
  buildFolders(section: SectionKey): Promise<void>
  /** Its rows are deleted in the background. Their hashes are remembered for a day. */
  drop(section: string): Promise<void>
  /** Forgets the hashes that no row has had for a day. */
  prune(isKept: (absolute: string) => boolean): Promise<void>
  updatePages(order: PageOrder): Promise<PageSet>
  page(hash: string): Uint8Array | undefined

  /** @param listener - `count` entries of a section have changed. */
  onChanged(listener: (section: string, count: number) => void): void
  /** @param listener - the database was damaged, and is empty now. It is called inside the read that found out. */
  onLost(listener: () => void): void
}
