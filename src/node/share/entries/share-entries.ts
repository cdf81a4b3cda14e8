/**
 * The entries of one share: of each file that is hashed, and of the folder as one thing. They leave in batches, for the catalog
 * and the transfer.
 */

import { isDeepStrictEqual } from 'node:util'
import type { Clock } from '../../../base/ports.ts'
import type { RefusedEntry } from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { Share } from '../../api/api.ts'
import type { KnownFile, ShareState } from '../share-files.ts'
import { announcedName } from '../share-name.ts'
import type { FileFacts } from '../share-ports.ts'
import { ALSO_PUBLIC } from '../share-summary.ts'
import type { EntryBatches, SharedEntry } from './entry-batches.ts'
import { FetchedFolders, type FetchedPorts, type WholeFolder } from './fetched-folders.ts'
import type { ListedContent } from './folder-pages.ts'
import { FolderTree } from './folder-tree.ts'
import { ShareFolder } from './share-folder.ts'

/** Media type of an entry that is a folder. */
export const FOLDER_MIME = 'inode/directory'

export interface EntriesPorts extends FetchedPorts {
  clock: Clock
  batches: EntryBatches
  /** Folders to announce under their author's cid, in place of the cid that the files yield. The root comes first. */
  originals?(fetched: readonly WholeFolder[]): AnnouncedFolder[]
  onAnnounced?(): void
}

export type AnnouncedFolder = Omit<WholeFolder, 'files'>

type Owner = Pick<ShareState, 'saved' | 'files' | 'signal' | 'onChange'> &
  Partial<Pick<ShareState, 'published'>>

export class ShareEntries {
  readonly #share: Owner
  readonly #ports: EntriesPorts
  /** The folder, and the folders in it. */
  readonly folder: ShareFolder
  readonly fetched: FetchedFolders
  readonly listed: ListedContent
  /** As announced: the share's own folder first, then downloaded folders in it. */
  #folderEntries: Entry[] = []
  /** The root is announced under its author's cid, although some of its files are not here. */
  #lacksFiles = false

  constructor(share: Owner, ports: EntriesPorts) {
    this.#share = share
    this.#ports = ports
    this.fetched = new FetchedFolders(share, ports)
    const tree = new FolderTree(folders => ports.holdings.hold({ folders }, ports.terms))
    this.listed = { tree, folders: new Map(), fileAt: inside => share.files.get(inside)?.entry }
    this.folder = new ShareFolder(ports.clock, tree, () => this.announceFolders(), ports.onError)
  }

  /** Those of the files, and last that of the folder, when it is one. */
  all(): Entry[] {
    const files = [...this.#share.files.values()].flatMap(({ entry }) => entry ?? [])
    return [...files, ...this.#folderEntries]
  }

  files(): KnownFile[] {
    return [...this.#share.files.values()]
  }

  /** The share as one thing, once it is announced. */
  get root(): Entry | undefined {
    return this.#share.files.get('')?.entry ?? this.#folderEntries[0]
  }

  /** Whether an entry with this cid is announced for a path inside. */
  has(path: string, cid: string): boolean {
    if (this.#share.files.get(path)?.entry?.cid === cid) return true
    return this.#folderEntries.some(entry => entry.cid === cid && entry.path === this.#pathOf(path))
  }

  /** What lies at a path inside, as far as it is hashed. */
  at(path: string): Pick<Entry, 'cid' | 'name' | 'size'> | undefined {
    const { files, saved } = this.#share
    const inside = path.normalize('NFC')
    const entry = files.get(inside)?.entry
    if (entry != null) return entry
    const cid = this.folder.tree.cidAt(inside)
    if (cid == null) return undefined
    if (path === '' && this.root !== undefined && this.folder.isCurrent && !this.#lacksFiles) return this.root
    const name = path === '' ? announcedName(saved) : path.slice(path.lastIndexOf('/') + 1)
    return { cid, name, size: this.folder.tree.totalsAt(inside)?.size ?? 0 }
  }

  /** A file was hashed, in state `file`. */
  add(known: KnownFile, file: FileFacts, cid: string, isUnlisted = false): void {
    const { files, onChange } = this.#share
    const entry = files.onHashed(known, file, cid)
    if (entry == null) return
    const onRefused = (reason: RefusedEntry['reason']): void => {
      files.onRefused(known, reason)
      onChange()
    }
    this.#ports.batches.add({ ...this.#shared(entry, file), onRefused, isUnlisted })
    this.#share.published?.onAdded(known.path, cid)
    if (known.path !== '') this.folder.tree.set(known.path, entry)
  }

  /** Adds what depends on the cid of the whole. */
  describe(view: Share): Share {
    const cid = this.root?.cid ?? this.folder.cid ?? null
    const isAlsoPublic =
      view.to !== 'all' && view.bytes > 0 && cid !== null && this.#ports.holdings.isPublic(cid)
    return { ...view, cid, remarks: isAlsoPublic ? [...view.remarks, ALSO_PUBLIC] : view.remarks }
  }

  /** @param how - `outdate`: its file has changed and is hashed again */
  remove(known: KnownFile, how: 'remove' | 'outdate' = 'remove'): void {
    this.#share.files.delete(known)
    if (known.entry == null) return
    this.#ports.batches[how](this.#shared(known.entry, known.file))
    this.#share.published?.onRemoved(known.path, known.entry.cid)
    if (known.path !== '') this.folder.tree.delete(known.path)
  }

  removeAll(): void {
    for (const known of [...this.#share.files.values()]) this.remove(known)
    this.removeFolder()
    this.#share.onChange()
  }

  /** The entries of folders. */
  removeFolder(): void {
    this.fetched.release()
    this.#setFolders([])
  }

  /** Brings the entries of folders up to date, unless the tree is being rebuilt. */
  announceFolders(): void {
    const { files, signal, onChange } = this.#share
    const { cid, tree, isCurrent } = this.folder
    if (cid === undefined || !isCurrent || signal.aborted) return
    const fetched = this.fetched.refresh(tree)
    const [root, ...inner] = this.#ports.originals?.(fetched) ?? []
    this.#lacksFiles = root !== undefined && !fetched.some(whole => whole === root)
    const folders = new Set([
      root ?? { cid, path: '', size: files.bytes - files.lateBytes },
      ...inner,
      ...fetched
    ])
    const modified = files.newest()
    const entries = [...folders].map(({ cid, path: inside, size }): Entry => {
      const path = this.#pathOf(inside)
      return { cid, name: path.slice(path.lastIndexOf('/') + 1), path, size, mime: FOLDER_MIME, modified }
    })
    this.#setFolders(files.size > files.late.size ? entries : [])
    onChange()
    this.#ports.onAnnounced?.()
  }

  #setFolders(entries: Entry[]): void {
    if (isDeepStrictEqual(entries, this.#folderEntries)) return
    for (const entry of this.#folderEntries) this.#ports.batches.remove(this.#shared(entry, undefined))
    this.#folderEntries = entries
    this.listed.folders = Map.groupBy(entries, ({ path }) => path)
    for (const entry of entries) this.#ports.batches.add(this.#shared(entry, undefined))
  }

  #pathOf(inside: string): string {
    const name = announcedName(this.#share.saved)
    return inside === '' ? name : `${name}/${inside}`
  }

  #shared(entry: Entry, file: FileFacts | undefined): SharedEntry {
    return { entry, file, terms: this.#ports.terms }
  }
}
