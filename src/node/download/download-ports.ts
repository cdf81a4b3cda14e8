/**
 * What downloads need from outside: peers, disk, and the memory of earlier runs.
 */

import type { Clock, PeerKey, Random } from '../../base/ports.ts'
import type { Manifest } from '../../content/index.ts'
import type { ServedFile } from '../../swarm/index.ts'
import type {
  FileRefusal,
  FileTraits,
  KnownSource,
  PieceRun,
  RejectedBlock
} from '../../wire/file-message.ts'
import type { NodeEvent, OnExists, RenamedFile, UpdateReport } from '../api/api.ts'
import type { NodeError } from '../api/errors.ts'
import type { Destinations } from '../destinations.ts'
import type { Holdings } from '../holdings/holdings.ts'
import type { FolderNodes } from '../holdings/ports.ts'
import type { LocalCopy, PlacedIndex } from '../placed/placed-index.ts'
import type { FolderTree } from '../share/entries/folder-tree.ts'
import type { PlacedFile } from '../share/hashing/cache-hashes.ts'
import type { PrivateLedger } from '../share/privacy/private-ledger.ts'
import type { FolderFile } from '../share/share-ports.ts'
import type { DownloadRecord, DownloadTarget, RemotePath } from './download-record.ts'
import type { Requester } from './scheduling/request-gate.ts'
import type { DownloadLimit, RequestBudget } from './sources/download-limit.ts'

export type Refused = { kind: 'refused'; reason: FileRefusal; position?: number | undefined }
export type BlockResponse =
  | {
      kind: 'block'
      /** In memory of their own. */
      bytes: Uint8Array<ArrayBuffer>
      /** Of the whole file. */
      traits?: FileTraits | undefined
    }
  | Refused
/** `private`: only its owner may read the folder. */
export type ManifestResponse = { kind: 'end'; private?: boolean | undefined } | Refused
export type HaveResponse = { kind: 'have'; bits: Uint8Array; total: number } | Refused

export interface RequestOptions {
  signal: AbortSignal
}

export interface PieceOptions extends RequestOptions {
  onBytes?: ((bytes: number) => void) | undefined
  /** Other downloaders are sources too, so the peer may refuse with `taken`. */
  crowd?: boolean | undefined
  /** The request does not queue behind bulk requests. */
  isPrompt?: boolean | undefined
}

export interface BlockOptions extends PieceOptions {
  length?: number | undefined
}

export interface WatchOptions extends RequestOptions {
  /** Pieces of the file or folder. */
  total: number
  /** First with what the peer has, possibly nothing; then with each addition. */
  onPieces(runs: readonly PieceRun[]): void
}

/** `ended`: the peer does not report its pieces, or has stopped. */
export type WatchResponse = { kind: 'complete' } | { kind: 'ended'; cause?: unknown } | Refused

/**
 * Requests to one peer. Every one of them fails with SourceError when the peer is silent for long, breaks the
 * protocol or goes away, and with the reason of `signal` when that aborts.
 */
export interface BlockSession {
  /**
   * Inner nodes of `root` breadth first, each handed to `onNode` as it comes. When that throws, the peer is hung up
   * on and the promise rejects with the same.
   *
   * @param options.slots - asks for only the shard of a folder at this path. The peer may send all nodes instead.
   */
  manifest(
    root: string,
    onNode: (bytes: Uint8Array) => void,
    options: RequestOptions & { slots?: readonly number[] | undefined }
  ): Promise<ManifestResponse>
  /** Flags of the blocks from `first` (a multiple of HAVE_WINDOW_BLOCKS) on. `total`: bytes of the file, as it claims. */
  have(root: string, first: number, options: RequestOptions): Promise<HaveResponse>
  /**
   * One block: of the right length, not yet verified.
   *
   * @param options.length - bytes that it must have; undefined when unknown
   * @param options.onBytes - told how many bytes came since it was told last
   */
  block(root: string, block: number, options: BlockOptions): Promise<BlockResponse>
  /**
   * Files of one block each, not yet verified: an answer for every one of `roots`. Many take little more than one.
   *
   * @param expected - bytes that they have together if somebody else is right: so much of the stream's room is taken
   */
  leaves(roots: readonly string[], expected: number, options: PieceOptions): Promise<BlockResponse[]>
  /** Follows which pieces of `root` the peer has. Rejects only when it breaks the protocol, or when `signal` aborts. */
  watch(root: string, options: WatchOptions): Promise<WatchResponse>
  /** Tells the source that these blocks were wrong, within a fixed time. Also works after `close`. */
  reject?(blocks: readonly RejectedBlock[]): Promise<void>
  /** Bytes of all answers from this peer so far. */
  bytesRead(): number
  /** Other peers that may have `root`. */
  sources(root: string, options: RequestOptions): Promise<KnownSource[]>
  /** Gives up what is still open. Never rejects. */
  close(): Promise<void>
}

export interface BlockClient {
  /**
   * Reaches a peer. Sessions with one peer share its streams.
   *
   * @throws SourceError `closed` or `timeout`
   */
  open(peer: PeerKey, options: BlockSessionOptions): Promise<BlockSession>
}

export interface BlockSessionOptions extends RequestOptions, SessionEvents {}

export interface SessionEvents {
  /** Told now and then while anything comes from the peer, also for other sessions. */
  onAlive?: (() => void) | undefined
  /** Told with each thing that comes and that the peer offers to some only, before it is handed over. */
  onRestricted?: (() => void) | undefined
}

/** Finds peers that may have a cid. */
export interface FindProviders {
  /** Those of whom it is known already: a link, a search or the catalog names them. Nobody is asked. */
  known(cid: string): Promise<readonly PeerKey[]>
  /** Those that list it publicly in the catalog. */
  announced?(cid: string): readonly PeerKey[]
  /**
   * Asks strangers, who learn the cid and the name. Ends when these know no more for now; is then asked again later.
   *
   * @param name - of the file or folder, where it is known: words are found where a cid is not
   */
  find(cid: string, signal: AbortSignal, name?: string): AsyncIterable<PeerKey>
}

/** Where a file is now. `placed` is false when something was there and stays: the file is gone then. */
export interface PlaceResult {
  path: string
  placed: boolean
  /** For an update: the file's stamp when it got its name. */
  stamp?: string | undefined
}

/** A file as it was examined. It is replaced, moved or removed only if it still is that file. */
export interface ExpectedFile extends Pick<TargetStats, 'stamp' | 'size'> {
  /** Of its blocks, packed. */
  digests?: Uint8Array | undefined
}

export interface OldFile extends ExpectedFile {
  /** From `Trash.prepare`. */
  trashed: string
}

/** An update replaces only the file that it names, and is saved beside any other. */
export type PlacePolicy = OnExists | { replaces: OldFile | undefined }

export interface MoveOptions {
  expected?: ExpectedFile | undefined
  replaces?: OldFile | undefined
}

/** A file on its way, on disk. Faults of the disk are thrown as NodeError `disk`. */
export interface PartFile {
  /**
   * Writes a block when its sha2-256 is `digest`, and says whether it is. Takes over the memory of `bytes`.
   */
  write(block: number, bytes: Uint8Array<ArrayBuffer>, digest: Uint8Array): Promise<boolean>
  /** Denies other users access from now on. */
  makePrivate(): Promise<void>
  /** What was written at a block's place; shorter than the block, or empty, when the file is. */
  read(block: number): Promise<Uint8Array>
  /**
   * Flushes, closes and gives the file its final name, which `syncFolder` makes durable.
   *
   * @throws NodeError `conflict` with policy `fail`, when the name is taken
   */
  finish(size: number, onExists: PlacePolicy, traits?: FileTraits): Promise<PlaceResult>
  /** Safe to call twice. */
  close(): Promise<void>
}

/** A file that came whole. */
export interface SmallFile {
  /** Of the download. */
  id: string
  target: string
  onExists: PlacePolicy
  bytes: Uint8Array
  traits?: FileTraits | undefined
}

export interface StrayParts {
  folder: string
  self: PeerKey
  /** Ids of the downloads that may have a part file now. */
  ids(): string[]
}

export interface TargetStats {
  /** Bytes. */
  size: number
  /** ms since the epoch. */
  mtimeMs: number
  isFolder: boolean
  kind: 'file' | 'folder' | 'other'
  traits?: FileTraits
  /**
   * Inode, size, and the times of the last modification and status change. Any write changes it. An inode number or ctime
   * that does not last from one mount to the next is 0.
   */
  stamp: string
}

/** Holds the files that updates of the folder `root` replace or remove. Faults are thrown as NodeError. */
export interface Trash {
  /**
   * Makes a place for a file that is about to be replaced or removed.
   *
   * @param file.at - start of the update, ms since the epoch
   * @returns a free path in the trash
   */
  prepare(root: string, path: string, file: { at: number; size: number }): Promise<string>
  /** Also removes folders that become empty. @returns false if the file was edited, and stays */
  add(root: string, path: string, old: OldFile): Promise<boolean>
  /** Gives a file its name back. @returns the numbered name of the file that had taken it, or else `path` */
  restore(trashed: string, path: string): Promise<string>
  /** Deletes what has expired, except the files of the update that started at `currentAt`. @returns bytes left */
  prune(root: string, now: number, currentAt: number): Promise<number>
}

export interface Disk {
  id: number
  /** Bytes that downloads may still take of it. */
  freeBytes: number
}

export interface PartFiles {
  /**
   * Opens the part file of a download, or makes it.
   *
   * @param options.key - blocks are encrypted with it; the file holds their plaintext
   * @throws NodeError `disk` when there is no room for it or the folder cannot be written
   */
  open(options: {
    id: string
    target: string
    size?: number
    key?: Uint8Array | undefined
  }): Promise<PartFile>
  /** Small files are to come: what placing them needs begins now, since that takes as long as placing a hundred. */
  expectSmall(): void
  /**
   * Puts files that have come whole in their places; their names are made durable with `syncFolder`, later. Many take little more
   * than one.
   *
   * @returns for each where it is, or why not: `disk`, also when there is no room for it, or `conflict`
   */
  place(files: readonly SmallFile[]): Promise<Array<PlaceResult | NodeError>>
  /** Deletes the part file of a download that is not open; it may be gone already. */
  remove(options: { id: string; target: string }): Promise<void>
  /** The same for all part files that the download of a folder has in it. */
  removeIn(options: { id: string; folder: string }): Promise<void>
  /** Deletes the part files of this node in a folder that no download knows any more. Never rejects. */
  removeStrays(options: StrayParts): Promise<void>
  /** What is at a path; undefined when nothing is. */
  stat(path: string): Promise<TargetStats | undefined>
  /** Without following a symlink, which is `other`. */
  lstat(path: string): Promise<TargetStats | undefined>
  /** As `lstat`, at a fraction of its cost per file. It uses the thread that writes. */
  lstatAll(paths: string[]): Promise<Array<TargetStats | undefined>>
  /** The names in a folder; none if it is missing. */
  list(folder: string): Promise<Array<{ name: string; isFolder: boolean }>>
  /**
   * Renames a file on one disk, and creates the folders that it needs.
   *
   * @returns undefined if it was not moved, because one of the two files was edited
   * @throws NodeError `conflict` when `to` exists, and is not to be replaced
   */
  move(from: string, to: string, options?: MoveOptions): Promise<PlaceResult | undefined>
  /** @returns false if the file was edited, and stays */
  unlink(path: string, expected: ExpectedFile): Promise<boolean>
  /** Does nothing if it is missing or not empty. */
  removeEmptyFolder(path: string): Promise<void>
  trash: Trash
  /** @throws NodeError `disk` with `isAway` when the path belongs on a disk that is not mounted, or not responding */
  checkMounted(path: string): Promise<void>
  /** The disk on which a path is, or would be. */
  diskOf(path: string): Promise<Disk>
  /** A name from a stranger as a file name that is safe on every system. */
  safeName(name: string): string
  /** `name.ext` as `name (2).ext`. */
  numberedName(name: string, number: number): string
  /**
   * Makes a folder, or takes the one that is there. Where a file has the name, the folder gets a number.
   *
   * @param isPrivate - a new folder is accessible to its owner only
   * @returns its path, and whether it was made just now
   */
  openFolder(path: string, isPrivate?: boolean): Promise<{ path: string; isNew: boolean }>
  /** Makes the names in a folder durable, as far as the system can. Rejects only if the disk is not responding. */
  syncFolder(path: string): Promise<void>
  /** Hashes of a file that is there and has `size` bytes; with `key`, of its ciphertext. Rejects with the reason of `signal`, when that aborts. */
  manifestOf(path: string, size: number, signal: AbortSignal, key?: Uint8Array): Promise<Manifest | undefined>
  /** The bytes at a block's place in a file that is there; fewer where it ends, or where `into` does. */
  readBlock(path: string, block: number, into?: Uint8Array): Promise<Uint8Array>
}

export interface DownloadedFile extends Pick<PlaceResult, 'path' | 'stamp'> {
  manifest: Manifest
  /** `found`: the same content was already there. `skipped`: something else is there, and was kept. */
  outcome: 'written' | 'found' | 'skipped'
  updated?: UpdateReport | undefined
}

export interface DownloadedFolder {
  path: string
  /** Of a difference: only those that it has changed. */
  files: FolderFile[]
  /** Verified directory nodes of the folders that were read whole. */
  nodes: FolderNodes
  renamed: RenamedFile[]
  skipped: string[]
  updated?: UpdateReport | undefined
  /** Every file was at its destination before the run. */
  isAllFound: boolean
  /** Holds the files that a newer version has replaced during the download. */
  trash?: string | undefined
  /** Why some files of an update are not there. The others are. */
  failure?: NodeError | undefined
}

export type DownloadResult = DownloadedFile | DownloadedFolder

/**
 * What is kept of a download beside its record.
 *
 * - `have`: flags of its verified blocks, as Bitset.toBytes makes them
 * - `hashes`: those of all blocks, packed: the manifest, for later runs
 * - the others: lists of released versions, which are read once, for the index of placed files
 */
export type DownloadData = 'have' | 'hashes' | 'files' | 'fetched' | 'inherited' | 'nodes'

export interface SavedDownload {
  record: DownloadRecord
  /** Verified blocks, as they were saved last. */
  have: Uint8Array | undefined
}

export interface DownloadStore {
  load(): Promise<SavedDownload[]>
  save(record: DownloadRecord): Promise<void>
  /** Not durable at once: what is read again must be checked. */
  saveData(id: string, kind: DownloadData, bytes: Uint8Array): Promise<void>
  removeData(id: string, kinds: readonly DownloadData[]): Promise<void>
  loadData(id: string, kind: DownloadData): Promise<Uint8Array | undefined>
  remove(id: string): Promise<void>
}

/** What each download needs. */
export interface TransferPorts {
  isBlocked?: ((cid: string) => boolean) | undefined
  client: BlockClient
  files: PartFiles
  store: DownloadStore
  placed: PlacedIndex
  finder: FindProviders
  self: PeerKey
  clock: Clock
  random: Random
  limit?: RequestBudget | undefined
  /** Receives errors that do not fail a download. */
  onError?(error: unknown): void
  /** When the newest open connection to a peer was made, ms since the epoch. */
  connectedAt?(peer: PeerKey): number | undefined
  neighbours?(): readonly PeerKey[]
  /** As a peer calls itself. */
  nicknameOf?(peer: PeerKey): string | undefined
  /** `from`, a source, says where another is that has the file. */
  introduce?(peer: PeerKey, addresses: string[], from: PeerKey): Promise<void>
  /**
   * For a log that explains a download that stands still.
   *
   * @param state - `joined`, or as the list of sources says it: `left: <why>` or `banned: <why>`
   */
  onSource?(cid: string, peer: PeerKey, state: string): void
}

/** What the sources of one run need. */
export interface SourcePorts extends TransferPorts {
  /** Local content that this download may copy. */
  own(root: string): Promise<ServedFile | undefined>
  /** A source offers what it gives to some peers only: it is not to be offered to others from here. */
  onRestricted(): void
  /** Aborts when it is known that only some may have it: strangers are not asked for it, and nobody who else has it. */
  secret: AbortSignal
  /** Connects a swarm of the download to the request gate. */
  requester(wake: () => void): Requester
  /** Something that people see has changed. */
  onChange(): void
}

/** A listed download has placed files that may be served. */
export interface Reshared {
  path: string
  /** The author's. */
  name: string
  /** See `DownloadRecord.tree`. */
  tree?: string | undefined
  copy: LocalCopy
  /** Those that are new or changed. */
  files: readonly PlacedFile[]
  /** Absolute paths that no longer hold a file of this version. */
  withdrawn: string[]
  isUpdate: boolean
}

export interface DownloadsOptions extends TransferPorts {
  /** Whether a stored download resumes at the start, or waits until it is requested again. Default: all resume. */
  resumes?(record: Readonly<DownloadRecord>): boolean
  /** Local content is copied instead of fetched. */
  holdings: Pick<Holdings, 'find' | 'findPublic'> & Partial<Pick<Holdings, 'publicBlock' | 'isPublic'>>
  destinations: Destinations
  /** Both ask the owner of the path. @throws NodeError `unreachable`, `not-found` */
  remotePaths?: {
    resolve(place: RemotePath, signal: AbortSignal): Promise<DownloadTarget>
    /** The folder of an offline member, from its kept list: its nodes, and the cids and size of its files. It asks nobody. */
    keptFolder?(
      place: RemotePath
    ): Promise<{ tree: Pick<FolderTree, 'cid' | 'find'>; files: string[]; size: number } | undefined>
    /** The files below it, with their paths inside it. */
    filesAt(
      place: RemotePath,
      signal: AbortSignal
    ): AsyncIterable<{ path: string; cid: string; size: number }>
  }
  /** Whether a file is a private download, or a copy of one. */
  isPrivate?(path: string, cid: string): Promise<boolean>
  ledger?: Pick<PrivateLedger, 'begin' | 'finish'>
  /** Serve the user's downloads while they run. Default: true. */
  reshare?: boolean
  limit?: DownloadLimit | undefined
  /** Folder for results without a path of their own. */
  folder: string
  /** Downloads also pause while its disk is full. */
  dataFolder?: string
  reshares?: {
    add(download: Reshared, signal: AbortSignal): Promise<void>
    uses(copy: LocalCopy): boolean
    isPublic(copy: LocalCopy): boolean
    isUnshared(copy: string): boolean
  }
  emit?(event: NodeEvent): void
}
