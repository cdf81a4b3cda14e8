/**
 * The entries of one share: of each file that is hashed, and of the folder as one thing. They leave in batches, for the catalog
 * and the transfer.
 */

import type { RefusedEntry } from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { Holdings, HoldTerms } from '../../holdings/holdings.ts'
import type { KnownFile, ShareState } from '../share-files.ts'
import { announcedName } from '../share-name.ts'
import type { FileFacts } from '../share-ports.ts'
import type { EntryBatches, SharedEntry } from './entry-batches.ts'
import { FolderTree } from './folder-tree.ts'
import { ShareFolder } from './share-folder.ts'

/** Media type of an entry that is a folder. */
export const FOLDER_MIME = 'inode/directory'

export interface EntriesPorts {
  batches: EntryBatches
  holdings: Holdings
  terms: HoldTerms
  /** Something else lies there than was fetched, and is not offered. */
  onWithheld(absolute: string): void
  /** `saved` changed. */
  onSaved(): void
  onError(error: unknown): void
}

export class ShareEntries {
  readonly #share: ShareState
  readonly #ports: EntriesPorts
  /** The folder, and the folders in it. */
  readonly folder: ShareFolder
  /** Of the folder itself, as it was announced. */
  #folderEntry: Entry | undefined

  constructor(share: ShareState, ports: EntriesPorts) {
    this.#share = share
    this.#ports = ports
    const tree = new FolderTree(folders => ports.holdings.hold({ folders }, ports.terms))
    this.folder = new ShareFolder(tree, cid => this.#onFolder(cid), ports.onError)
  }

  /** Those of the files, and last that of the folder, when it is one. */
  all(): Entry[] {
    const files = [...this.#share.files.values()].flatMap(({ entry }) => entry ?? [])
    return this.#folderEntry == null ? files : [...files, this.#folderEntry]
  }

  /** The share as one thing, once it is announced. */
  get root(): Entry | undefined {
    return this.#share.files.get('')?.entry ?? this.#folderEntry
  }

  /** Whether an entry with this cid is announced for a path inside. */
  has(path: string, cid: string): boolean {
    return (path === '' ? this.root : this.#share.files.get(path)?.entry)?.cid === cid
  }

  /** What lies at a path inside, as far as it is hashed. */
  at(path: string): Pick<Entry, 'cid' | 'name' | 'size'> | undefined {
    const { files, saved } = this.#share
    const inside = path.normalize('NFC')
    const entry = files.get(inside)?.entry
    if (entry != null) return entry
    const cid = this.folder.tree.cidAt(inside)
    if (cid == null) return undefined
    const name = path === '' ? announcedName(saved) : path.slice(path.lastIndexOf('/') + 1)
    return { cid, name, size: files.bytesBelow(inside) }
  }

  /** A file was hashed, in state `file`. */
  add(known: KnownFile, file: FileFacts, cid: string): void {
    const { files, onChange } = this.#share
    const news = files.finished?.onHashed(known.path, cid) ?? 'same'
    if (news !== 'same') this.#ports.onSaved()
    if (news === 'changed') {
      files.delete(known)
      files.addChanged(known.path)
      this.#ports.onWithheld(file.absolute)
      return
    }
    const entry = files.onHashed(known, file, cid)
    if (entry == null) return
    const onRefused = (reason: RefusedEntry['reason']): void => {
      files.onRefused(known, reason)
      onChange()
    }
    this.#ports.batches.add({ ...this.#shared(entry, file), onRefused })
    if (known.path !== '') this.folder.tree.set(known.path, entry)
  }

  /** @param how - `outdate`: its file has changed and is hashed again */
  remove(known: KnownFile, how: 'remove' | 'outdate' = 'remove'): void {
    this.#share.files.delete(known)
    if (known.entry == null) return
    this.#ports.batches[how](this.#shared(known.entry, known.file))
    if (known.path !== '') this.folder.tree.delete(known.path)
  }

  removeAll(): void {
    for (const known of [...this.#share.files.values()]) this.remove(known)
    this.removeFolder()
    this.#share.onChange()
  }

  /** The entry of the folder itself. */
  removeFolder(): void {
    if (this.#folderEntry == null) return
    this.#ports.batches.remove(this.#shared(this.#folderEntry, undefined))
    this.#folderEntry = undefined
  }

  /** The folder as one thing is complete, or another one than before. */
  #onFolder(cid: string): void {
    const { files, saved, onChange } = this.#share
    const before = this.#folderEntry
    const modified = files.newest()
    const isSame = before?.cid === cid && before.modified === modified
    if (!isSame || files.size === 0) this.removeFolder()
    if (!isSame && files.size > 0) {
      const name = announcedName(saved)
      this.#folderEntry = { cid, name, path: name, size: files.bytes, mime: FOLDER_MIME, modified }
      this.#ports.batches.add(this.#shared(this.#folderEntry, undefined))
    }
    onChange()
    // Who has the cid of a folder asks for its files next: they are served before it is announced.
    this.#ports.batches.flush()
  }

  #shared(entry: Entry, file: FileFacts | undefined): SharedEntry {
    return { entry, file, terms: this.#ports.terms }
  }
}
