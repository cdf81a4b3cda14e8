/**
 * Recognises private downloads under any name: by inode, which survives moves and edits, and by cid, which survives copying.
 */

import type { FileMetadata } from '../../holdings/ports.ts'
import { storedInode } from '../../holdings/stamp.ts'
import { type FileLocations, mayBeRecordedFile } from './file-locations.ts'
import type { LedgerStore, PrivateArrival, PrivateFile } from './ports.ts'

/** Of a file that is edited in place, the received content and the latest edits are kept. */
const MAX_RECORDS_PER_FILE = 16

export interface FileWithCid {
  file: FileMetadata
  cid: string
}

/** Whether its inode number and creation time identify it for good. */
export function hasStableIdentity({ birthtimeNs, isRenumbered }: FileMetadata): boolean {
  return Boolean(birthtimeNs) && !isRenumbered
}

export class PrivateFiles {
  readonly #store: LedgerStore
  readonly #places: FileLocations
  readonly #isPublic: (cid: string) => boolean

  constructor(store: LedgerStore, places: FileLocations, isPublic: (cid: string) => boolean) {
    this.#store = store
    this.#places = places
    this.#isPublic = isPublic
  }

  /** Inode numbers are reused, so without a creation time these may be the records of an earlier file. */
  of(file: FileMetadata): PrivateFile[] {
    const { birthtimeNs, mtimeNs } = file
    const place = this.#places.find(file)
    if (place !== undefined) return this.#store.filesAt(place.id)
    // On a disk that renumbers its files, only earlier versions have recorded the number itself.
    return this.#store.filesAt(storedInode(file.inode)).filter(({ born, isUndated, at }) => {
      if (!isUndated) return born === String(birthtimeNs || mtimeNs)
      return !birthtimeNs && (!file.isRenumbered || mayBeRecordedFile(file, { modified: born, at }))
    })
  }

  hasContent(cid: string): boolean {
    return this.#store.receiptsOf(cid).length > 0
  }

  /** Whether `add` would learn anything. */
  isNews({ file, cid }: FileWithCid): boolean {
    if (file.isRenumbered && this.#places.find(file) === undefined) return true
    const records = this.of(file).filter(({ isUndated = false }) => isUndated !== hasStableIdentity(file))
    if (records.length === 0) return true
    // Content that was public when it arrived does not become a secret when its share ends.
    const modifiedAt = Number(file.mtimeNs / 1_000_000n)
    const wasPublic = records.some(record => record.cid === undefined && modifiedAt <= record.at)
    return !wasPublic && this.#isSecret({ file, cid }) && !this.hasContent(cid)
  }

  /** @param areNew - the files were just created, so they inherit nothing from an earlier file with their inode number */
  add(files: readonly FileWithCid[], { at, allowedIn = [] }: PrivateArrival, areNew = false): void {
    const store = this.#store
    for (const { file, cid } of files) {
      // A place elsewhere may belong to a file that still exists.
      if (areNew && file.isRenumbered) this.#places.note(file, at, true)
      const unrelated =
        areNew && !hasStableIdentity(file) ? this.of(file).filter(each => each.cid !== cid) : []
      for (const record of unrelated) {
        store.deleteFile(record)
        if (record.cid !== undefined) store.putFile({ ...record, inode: '' })
      }
      const earlier = this.of(file)
      const repeated = earlier.find(each => each.cid === cid)
      const allowed = new Set([...allowedIn, ...earlier.flatMap(each => each.allowedIn ?? [])])
      const record: PrivateFile = {
        // Without the device number, which may change with each mount of a network disk.
        inode: file.isRenumbered ? this.#places.note(file, at) : storedInode(file.inode),
        born: String(hasStableIdentity(file) ? file.birthtimeNs : file.mtimeNs),
        ...(!hasStableIdentity(file) && { isUndated: true }),
        cid: this.hasContent(cid) || this.#isSecret({ file, cid }) ? cid : undefined,
        at: repeated?.at ?? at,
        ...(allowed.size > 0 && { allowedIn: [...allowed] })
      }
      // A record without a cid protects nothing that the new one does not.
      const others = earlier.filter(each => each !== repeated && each.cid !== undefined)
      const kept = new Set([others[0], ...others.slice(2 - MAX_RECORDS_PER_FILE)])
      for (const each of earlier) if (!kept.has(each)) store.deleteFile(each)
      store.putFile(record)
    }
  }

  #isSecret({ file, cid }: FileWithCid): boolean {
    return file.size > 0 && !this.#isPublic(cid)
  }
}
