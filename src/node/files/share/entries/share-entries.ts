/**
 * The rows of one share in the index: one for each file that is hashed, and the entries of its folders.
 */

import { isDeepStrictEqual } from 'node:util'
import type { Clock } from '../../../../base/ports.ts'
import { problemOf } from '../../../../base/reasons.ts'
import { tryOrUndefined } from '../../../../base/try-or-undefined.ts'
import { fitsPage } from '../../../../catalog/index.ts'
import { checkEntry, type Entry } from '../../../../wire/entry.ts'
import { WireError } from '../../../../wire/errors.ts'
import type { Share } from '../../../api/api.ts'
import { FOLDER_MIME, type ListedContent } from '../../../network/library/folder-pages.ts'
import type { Library } from '../../../network/library/library.ts'
import type { FileIndex, FileRow, NewRow, SectionKey } from '../../../network/library/ports.ts'
import { entriesSection } from '../../../network/library/viewers.ts'
import type { ScannedFile, ShareState } from '../share-files.ts'
import type { FileMetadata, ShareScanner } from '../share-ports.ts'
import { ALSO_PUBLIC_REMARK } from '../share-summary.ts'
import { isMusic } from '../tags/share-tags.ts'
import { FetchedFolders, type FetchedFoldersPorts, type FolderEntry } from './fetched-folders.ts'
import { RowBatches, type RowBatchPorts, type RowChange } from './row-batches.ts'
import { ShareFolder } from './share-folder.ts'
import { UnconfirmedRows } from './unconfirmed-rows.ts'

/**
 * The maximum time that a changed file's old index row is retained, in ms. It stays until the new row
 * replaces it, so that the file does not disappear for peers.
 */
const OUTDATED_MS = 2_000

export interface EntriesPorts extends FetchedFoldersPorts {
  clock: Clock
  index: FileIndex
  library: Pick<Library, 'refresh'>
  scanner: Pick<ShareScanner, 'ignoreDigests'>
  mimeOf(name: string, size?: number): string
}

export type AnnouncedFolder = Omit<FolderEntry, 'files'>

export interface OriginalFolders {
  root?: AnnouncedFolder | undefined
  others: readonly AnnouncedFolder[]
}

export interface EntriesOwner
  extends Pick<ShareState, 'saved' | 'files' | 'signal' | 'onChange'>,
    Partial<Pick<ShareState, 'published'>> {
  /** See `UnconfirmedRowsPorts`. */
  privacyRevision(): string | undefined
  beforeWrite?: RowBatchPorts['beforeWrite']
  /** Called when a file has left its path, before it is forgotten. */
  onFileRemoved?(path: string, file: FileMetadata): void
  /** Called when the share's folder cids have been computed. */
  onAnnounced?(): void
  /** Called when the row at a path has been written or removed, and as soon as it is known to be stale. */
  onRowChanged?(path: string, isServed: boolean): void
  /**
   * Selects the folders to announce under their author's cid. `root` replaces the cid computed from the local
   * files. Defaults to `fetched`.
   */
  originalFolders?(fetched: readonly FolderEntry[]): OriginalFolders
}

export class ShareEntries implements ListedContent {
  readonly #share: EntriesOwner
  readonly #ports: EntriesPorts
  readonly #section: SectionKey
  readonly rows: RowBatches
  readonly oldRows: UnconfirmedRows
  readonly folder: ShareFolder
  readonly fetched: FetchedFolders
  /** The announced folder entries: the share's own folder first, then the downloaded folders in it. */
  #folderEntries: Entry[] = []
  #announcing: Promise<void> | undefined
  /** Whether the root is announced under its author's cid although some of its files do not exist locally. */
  #lacksFiles = false
  /** Paths whose index rows describe an earlier state of their files. */
  readonly #outdated = new Set<string>()
  #cancelWithdrawal: (() => void) | undefined
  /** Real paths of the files whose index rows are being removed. */
  #removedFiles: string[] = []
  /**
   * The cached index row of a single-file share, valid until the next write. A node may have thousands of
   * such shares.
   */
  #single: { row: FileRow | undefined } | undefined
  /** Whether the index is being refilled with files that were first shared at an unknown earlier time. */
  #isRefilling = false

  constructor(share: EntriesOwner, ports: EntriesPorts) {
    const { index, clock, library, onError } = ports
    this.#share = share
    this.#ports = ports
    this.#section = share.files.section
    this.fetched = new FetchedFolders(share.saved, ports)
    this.rows = new RowBatches(this.#section, {
      index,
      clock,
      beforeWrite: share.beforeWrite,
      onWritten: (...all) => this.#onWritten(...all)
    })
    this.oldRows = new UnconfirmedRows(this.#section, {
      ...ports,
      privacyRevision: share.privacyRevision,
      onChange: () => library.refresh(this.#section.id)
    })
    this.folder = new ShareFolder(this.#section, {
      index,
      clock,
      onError,
      onBuilt: () => this.announceFolders()
    })
  }

  /** Loads the stored entries of a share from an earlier run, or of a share that has moved. */
  async load(): Promise<void> {
    const { index } = this.#ports
    const { id, name, root } = this.#section
    const stored = index.section(id)
    if (stored !== undefined && (stored.name !== name || stored.root !== root))
      await Promise.all([index.drop(id), index.drop(entriesSection(id))])
    this.#single = undefined
    this.#isRefilling = !this.oldRows.hasFinishedScan
    this.#folderEntries = [...index.rowsBelow(entriesSection(id), '')].flat().map(({ entry }) => entry)
    await this.fetched.load()
  }

  /** Whether a change has not been written to the index yet. */
  get isBusy(): boolean {
    return this.rows.isBusy || this.#outdated.size > 0
  }

  /** Whether the folder entries are still being written to the index. */
  get isAnnouncing(): boolean {
    return this.#announcing !== undefined
  }

  async waitUntilAnnounced(): Promise<void> {
    await this.#announcing
  }

  /** The `since` time for the row of a newly found file. Null while the index is being refilled. */
  get newRowTimestamp(): number | null {
    return this.#isRefilling ? null : this.#ports.clock.now()
  }

  get folders(): ReadonlyMap<string, Entry[]> {
    return Map.groupBy(this.#folderEntries, ({ path }) => path)
  }

  /** The entry for the whole share, once it is announced. */
  get root(): Entry | undefined {
    return this.oldRows.isShown ? (this.fileAt('') ?? this.#folderEntries[0]) : undefined
  }

  /** Returns the index row at a path, even if its file is withheld from peers. */
  row(path: string): FileRow | undefined {
    const { index } = this.#ports
    if (path !== '') return index.row(this.#section.id, path)
    this.#single ??= { row: index.row(this.#section.id, '') }
    return this.#single.row
  }

  /** Like `row`, but returns undefined while a change to the row is queued or being written. */
  rowInScan(path: string): FileRow | undefined {
    return this.rows.has(path) ? undefined : this.#ports.index.rowInScan(this.#section.id, path)
  }

  rowsBelow(path: string, skips?: (id: number) => boolean): Iterable<FileRow[]> {
    return this.#ports.index.rowsBelow(this.#section.id, path, skips)
  }

  fileAt = (path: string): Entry | undefined => {
    const row = this.row(path)
    return row?.withheld === undefined ? row?.entry : undefined
  }

  folderAt: ListedContent['folderAt'] = path => this.#ports.index.folder(this.#section.id, path)

  namesIn: ListedContent['namesIn'] = (path, from) => this.#ports.index.names(this.#section.id, path, from)

  newestFolders: ListedContent['newestFolders'] = limit =>
    this.#ports.index.newestFolders(this.#section.id, limit)

  /** Whether there are files below a path. */
  hasFolder(path: string): boolean {
    return path === '' || this.folderAt(path) !== undefined
  }

  /** Returns the path of a folder that currently has this cid. */
  pathOf(cid: string): string | undefined {
    return [...this.#ports.index.foldersWithCid(cid)].find(({ section }) => section === this.#section.id)
      ?.path
  }

  /** Whether one of the share's folder entries has this cid. */
  announces(cid: string): boolean {
    return this.#folderEntries.some(entry => entry.cid === cid)
  }

  /** Returns the file or folder at a path, or undefined if it is not hashed yet. */
  entryAt(path: string): Pick<Entry, 'cid' | 'name' | 'size'> | undefined {
    const inside = path.normalize('NFC')
    if (!this.oldRows.isShown || this.#share.files.get(inside) !== undefined) return undefined
    const entry = this.fileAt(inside)
    if (entry !== undefined) return entry
    const { cid, size = 0 } = this.folderAt(inside) ?? {}
    if (cid === undefined) return undefined
    if (path === '' && this.root !== undefined && this.folder.isCurrent && !this.#lacksFiles) return this.root
    return { cid, name: path === '' ? this.#section.name : path.slice(path.lastIndexOf('/') + 1), size }
  }

  /**
   * Queues the index row of a file that was hashed with the metadata `file`, and classified by the privacy
   * ledger. The file stays pending until its row is written.
   */
  add(
    known: ScannedFile,
    file: FileMetadata,
    cid: string,
    more: Pick<NewRow, 'digests' | 'withheld'> = {}
  ): void {
    const { files, published } = this.#share
    const { path, place, since, earlier } = known
    const entryPath = path === '' ? this.#section.name : `${this.#section.name}/${path}`
    const name = entryPath.slice(entryPath.lastIndexOf('/') + 1)
    const mime = this.#ports.mimeOf(name, file.size)
    try {
      checkEntry({ cid, name, path: entryPath, size: file.size, mime, modified: 0 })
    } catch (error) {
      this.onHashFailed(known, error)
      files.onRefused(known.path)
      return
    }
    files.onHashed(known, file, cid)
    this.#outdated.delete(path)
    const tags = earlier?.cid === cid ? earlier.tags : undefined
    this.rows.set(path, {
      row: { path, cid, mime, file, place, since, tags, isMusic: isMusic(mime), ...more },
      done: (id, error) => {
        if (!files.isCurrent(known)) return
        if (id === undefined) return files.onFailed(known, error)
        files.delete(known)
        known.merge?.markRowSeen({ id })
        if (more.withheld !== undefined) return

        // A rescan clears this record, and restores it only for files that already have a row.
        this.recordIfTooLong({ path: entryPath, mime }, path)
        published?.onAdded(path, cid)
      }
    })
  }

  /** Rewrites the row of an unchanged file if another release gave its name a different type. */
  correctType(
    row: FileRow,
    file: FileMetadata,
    merge: { markRowSeen(row: { id: number }): void },
    place?: string
  ): void {
    const { name, mime: stored } = row.entry
    const mime = this.#ports.mimeOf(name, file.size)
    if (mime === stored) return

    const { path, cid, since, withheld } = row
    this.rows.set(path, {
      row: { path, cid, mime, file, place, since, withheld, isMusic: isMusic(mime) },
      done: id => void (id !== undefined && merge.markRowSeen({ id }))
    })
  }

  /** Records a public entry that is too long for a catalog page. */
  recordIfTooLong(entry: Pick<Entry, 'path' | 'mime'>, path: string): void {
    if (this.#share.saved.to === 'all' && !fitsPage(entry)) this.#share.files.onEntryTooLong(path)
  }

  /** Records that a file could not be hashed, and removes its index row. */
  onHashFailed(known: ScannedFile, error: unknown): void {
    this.#share.files.onFailed(known, error)
    this.#removeAt(known.path)
  }

  /** Removes a pending file, and the index row that it would have replaced. */
  remove(known: ScannedFile): void {
    this.#share.onFileRemoved?.(known.path, known.file)
    this.#share.files.delete(known)
    this.#removeAt(known.path, known.file)
  }

  removeRow(row: FileRow): void {
    if (row.file !== undefined) this.#share.onFileRemoved?.(row.path, row.file)
    this.#onRowStale(row)
    this.#removeAt(row.path, row.file)
  }

  /**
   * Marks an index row as outdated, because its file has changed and will get a new row. Removes the row
   * immediately if the share is not serving its stored rows yet.
   */
  markRowOutdated(row: FileRow): void {
    if (!this.oldRows.isShown) {
      this.removeRow(row)
      return
    }
    this.#onRowStale(row)
    this.#outdated.add(row.path)
    this.#cancelWithdrawal ??= this.#ports.clock.timers.after(OUTDATED_MS, () => this.#withdrawOutdated())
  }

  /** Removes the index row of a path now, if it is outdated. */
  withdraw(path: string): void {
    if (this.#outdated.has(path) || this.rows.has(path)) this.#removeAt(path)
  }

  /** Extends a share's API view with the fields that depend on its root cid. */
  withRootCidFields(view: Share): Share {
    const cid = this.root?.cid ?? this.folder.cid ?? null
    const isAlsoPublic =
      view.to !== 'all' && view.bytes > 0 && cid !== null && this.#ports.localContent.isPublic(cid)
    const remarks = isAlsoPublic ? [...view.remarks, ALSO_PUBLIC_REMARK] : view.remarks
    return { ...view, cid, remarks, ...(this.oldRows.isOffline && { files: 0, bytes: 0, hashed: 0 }) }
  }

  /**
   * Called when a scan has confirmed or replaced every index row.
   * @param rules - see `UnconfirmedRows.onScanned`
   */
  async onScanned(rules: Map<string, string>): Promise<void> {
    this.#isRefilling = false
    await this.oldRows.onScanned(rules)
  }

  /** Called when the index was damaged and is now empty. */
  onIndexLost(): void {
    this.#isRefilling = true
    this.#single = undefined
    this.#folderEntries = []
  }

  /** Writes the queued changes. The index rows are retained for the node's next start. */
  async close(): Promise<void> {
    this.folder.close()
    this.#withdrawOutdated()
    await this.rows.whenFlushed()
    await Promise.all([this.#announcing, this.folder.whenIdle()])
    await this.oldRows.save()
  }

  /** Removes the folder entries. */
  removeFolder(): void {
    this.fetched.release()
    this.#setFolders([])
  }

  /** Updates the folder entries, unless the folders are being rebuilt. */
  announceFolders(): void {
    const { signal, onChange, originalFolders } = this.#share
    const { cid, isCurrent } = this.folder
    const { files = 0, size = 0, modified = 0 } = this.folderAt('') ?? {}
    if (cid === undefined || !isCurrent || signal.aborted) return
    const fetched = this.fetched.refresh({
      folderAt: this.folderAt,
      sizeOf: cid =>
        Iterator.from(this.#ports.index.rowsWithCid(cid)).find(row => row.section === this.#section.id)?.size
    })
    const { root, others } = originalFolders?.(fetched) ?? { others: fetched }
    this.#lacksFiles = root !== undefined && !fetched.some(complete => complete === root)
    const folders = new Set([root ?? { cid, path: '', size }, ...others])
    const entries = [...folders].map(({ cid, path: inside, size }): Entry => {
      const path = inside === '' ? this.#section.name : `${this.#section.name}/${inside}`
      return { cid, name: path.slice(path.lastIndexOf('/') + 1), path, size, mime: FOLDER_MIME, modified }
    })
    this.#setFolders(files > 0 ? entries.filter(isAnnounceable) : [])
    onChange()
    this.#share.onAnnounced?.()
  }

  #setFolders(entries: Entry[]): void {
    if (isDeepStrictEqual(entries, this.#folderEntries)) return
    const { index, onError } = this.#ports
    const announcing: Promise<void> = index
      .changeEntries(entriesSection(this.#section.id), entries, this.#folderEntries)
      .catch(onError)
      .then(() => {
        if (this.#announcing === announcing) this.#announcing = undefined
        if (!this.#share.signal.aborted) this.#share.onChange()
      })
    this.#announcing = announcing
    this.#folderEntries = entries
  }

  #onRowStale(row: FileRow): void {
    const { files, published } = this.#share
    if (row.file !== undefined) this.#removedFiles.push(row.file.absolute)
    if (row.withheld !== undefined) return
    files.markRowStale(row)
    this.#share.onRowChanged?.(row.path, false)
    published?.onRemoved(row.path, row.cid)
  }

  #removeAt(path: string, file?: FileMetadata): void {
    this.#outdated.delete(path)
    this.rows.set(path, { row: undefined, removedFile: file?.absolute })
  }

  #withdrawOutdated(): void {
    this.#cancelWithdrawal?.()
    this.#cancelWithdrawal = undefined
    for (const path of [...this.#outdated]) this.#removeAt(path)
  }

  #onWritten(changes: ReadonlyMap<string, RowChange>, error: unknown): void {
    const { files, signal, onChange } = this.#share
    const removed = this.#removedFiles.splice(0)
    const added = changes.values().flatMap(({ row }) => (row === undefined ? [] : [row.file.absolute]))
    this.#single = undefined
    files.onRowsWritten(changes.keys())
    for (const [path, { row }] of changes)
      this.#share.onRowChanged?.(path, row !== undefined && !row.withheld)
    // An error on the whole share prevents a folder version from being signed while index rows may be wrong.
    if (error !== undefined) files.addError({ path: '', ...problemOf(error) })
    this.#ports.localContent.onRowsChanged([...removed, ...added], removed.length > 0)
    if (!signal.aborted) onChange()
  }
}

/**
 * Whether an entry passes the catalog's validation, which rejects e.g. a name that is too long or malformed.
 */
export function isAnnounceable(entry: Entry): boolean {
  return tryOrUndefined(WireError, () => checkEntry(entry) ?? true) === true
}
