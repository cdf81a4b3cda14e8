/**
 * Recognises private downloads under any name: by inode, which survives moves and edits, and by cid, which
 * survives copying.
 */

import { storedInode } from '../../../network/local-content/file-stamp.ts'
import type { FileMetadata } from '../../../network/local-content/ports.ts'
import { type FileLocations, mayBeRecordedFile } from './file-locations.ts'
import type { PrivacyLedgerStore, PrivateContentArrival, PrivateFile } from './ports.ts'

/**
 * The maximum number of records for a file that is edited in place. The received content and the latest edits
 * are retained.
 */
const MAX_RECORDS_PER_FILE = 16

export interface FileWithCid {
  file: FileMetadata
  cid: string
}

/** Whether a file's inode number and creation time identify it permanently. */
export function hasStableIdentity({ birthtimeNs, isRenumbered }: FileMetadata): boolean {
  return Boolean(birthtimeNs) && !isRenumbered
}

export class PrivateFiles {
  readonly #store: PrivacyLedgerStore
  readonly #locations: FileLocations
  readonly #isPublic: (cid: string) => boolean

  constructor(store: PrivacyLedgerStore, locations: FileLocations, isPublic: (cid: string) => boolean) {
    this.#store = store
    this.#locations = locations
    this.#isPublic = isPublic
  }

  /**
   * Returns the records of a file. Inode numbers are reused, so without a creation time they may belong to an
   * earlier file.
   */
  recordsOf(file: FileMetadata): PrivateFile[] {
    const { birthtimeNs, mtimeNs } = file
    const location = this.#locations.find(file)
    if (location !== undefined) return this.#store.filesWithInode(location.id)
    // On a disk that renumbers its inodes, only records from earlier releases contain the actual inode
    // number.
    return this.#store.filesWithInode(storedInode(file.inode)).filter(({ born, isUndated, at }) => {
      if (!isUndated) return born === String(birthtimeNs || mtimeNs)
      return !birthtimeNs && (!file.isRenumbered || mayBeRecordedFile(file, { modified: born, at }))
    })
  }

  hasContent(cid: string): boolean {
    return this.#store.earliestArrivalsOf(cid).length > 0
  }

  /** Whether `add` would record any new information. */
  needsRecording({ file, cid }: FileWithCid): boolean {
    if (file.isRenumbered && this.#locations.find(file) === undefined) return true
    const records = this.recordsOf(file).filter(
      ({ isUndated = false }) => isUndated !== hasStableIdentity(file)
    )
    if (records.length === 0) return true
    // Content that was public when it was received does not become private when it is later unshared.
    const modifiedAt = Number(file.mtimeNs / 1_000_000n)
    const wasPublic = records.some(record => record.cid === undefined && modifiedAt <= record.at)
    return !wasPublic && this.#isSecret({ file, cid }) && !this.hasContent(cid)
  }

  /**
   * @param areNew - the files were just created, so they inherit nothing from an earlier file with their
   * inode number
   */
  add(files: readonly FileWithCid[], { at, allowedIn = [] }: PrivateContentArrival, areNew = false): void {
    const store = this.#store
    for (const { file, cid } of files) {
      // A location that is recorded at another path may belong to a file that still exists.
      if (areNew && file.isRenumbered) this.#locations.record(file, at, true)
      const unrelated =
        areNew && !hasStableIdentity(file) ? this.recordsOf(file).filter(each => each.cid !== cid) : []
      for (const record of unrelated) {
        store.deleteFile(record)
        if (record.cid !== undefined) store.putFile({ ...record, inode: '' })
      }
      const earlier = this.recordsOf(file)
      const repeated = earlier.find(each => each.cid === cid)
      const allowed = new Set([...allowedIn, ...earlier.flatMap(each => each.allowedIn ?? [])])
      const record: PrivateFile = {
        // The device number is omitted, because it may change with each mount of a network disk.
        inode: file.isRenumbered ? this.#locations.record(file, at) : storedInode(file.inode),
        born: String(hasStableIdentity(file) ? file.birthtimeNs : file.mtimeNs),
        ...(!hasStableIdentity(file) && { isUndated: true }),
        cid: this.hasContent(cid) || this.#isSecret({ file, cid }) ? cid : undefined,
        at: repeated?.at ?? at,
        ...(allowed.size > 0 && { allowedIn: [...allowed] })
      }
      // Records without a cid are dropped, because the new record gives the same protection.
      const others = earlier.filter(each => each !== repeated && each.cid !== undefined)
      const retained = new Set([others[0], ...others.slice(2 - MAX_RECORDS_PER_FILE)])
      for (const each of earlier) if (!retained.has(each)) store.deleteFile(each)
      store.putFile(record)
    }
  }

  #isSecret({ file, cid }: FileWithCid): boolean {
    return file.size > 0 && !this.#isPublic(cid)
  }
}
