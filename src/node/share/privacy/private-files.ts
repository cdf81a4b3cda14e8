/**
 * Recognises private downloads under any name: by inode, which survives moves and edits, and by cid, which survives copying.
 */

import type { FileFacts } from '../../holdings/ports.ts'
import { storedInode } from '../../holdings/stamp.ts'
import { mayBeSame, type Places } from './places.ts'
import type { LedgerStore, PrivateFile, Receipt } from './ports.ts'

/** Of a file that is edited in place, the received content and the latest edits are kept. */
const MAX_RECORDS_PER_FILE = 16

export interface HashedAs {
  file: FileFacts
  cid: string
}

/** Whether its inode number and creation time identify it for good. */
export function isDated({ birthtimeNs, isRenumbered }: FileFacts): boolean {
  return Boolean(birthtimeNs) && !isRenumbered
}

export class PrivateFiles {
  readonly #store: LedgerStore
  readonly #places: Places
  readonly #isPublic: (cid: string) => boolean

  constructor(store: LedgerStore, places: Places, isPublic: (cid: string) => boolean) {
    this.#store = store
    this.#places = places
    this.#isPublic = isPublic
  }

  /** Inode numbers are reused, so without a creation time these may be the records of an earlier file. */
  of(file: FileFacts): PrivateFile[] {
    const { birthtimeNs, mtimeNs } = file
    const place = this.#places.find(file)
    if (place !== undefined) return this.#store.filesAt(place.id)
    // On a disk that renumbers its files, only earlier versions have recorded the number itself.
    return this.#store.filesAt(storedInode(file.inode)).filter(({ born, isUndated, at }) => {
      if (!isUndated) return born === String(birthtimeNs || mtimeNs)
      return !birthtimeNs && (!file.isRenumbered || mayBeSame(file, { modified: born, at }))
    })
  }

  hasContent(cid: string): boolean {
    return this.#store.receiptsOf(cid).length > 0
  }

  /** Whether `add` would learn anything. */
  isNews({ file, cid }: HashedAs): boolean {
    if (file.isRenumbered && this.#places.find(file) === undefined) return true
    const records = this.of(file).filter(({ isUndated = false }) => isUndated !== isDated(file))
    if (records.length === 0) return true
    // Content that was public when it arrived does not become a secret when its share ends.
    const modifiedAt = Number(file.mtimeNs / 1_000_000n)
    const wasPublic = records.some(record => record.cid === undefined && modifiedAt <= record.at)
    return !wasPublic && this.#isSecret({ file, cid }) && !this.hasContent(cid)
  }

  /** @param areNew - the files were just created, so they inherit nothing from an earlier file with their inode number */
  add(files: readonly HashedAs[], { at, allowedIn = [] }: Receipt, areNew = false): void {
    const store = this.#store
    for (const { file, cid } of files) {
      // A place elsewhere may belong to a file that still exists.
      if (areNew && file.isRenumbered) this.#places.note(file, at, true)
      const unrelated = areNew && !isDated(file) ? this.of(file).filter(each => each.cid !== cid) : []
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
        born: String(isDated(file) ? file.birthtimeNs : file.mtimeNs),
        ...(!isDated(file) && { isUndated: true }),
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

  #isSecret({ file, cid }: HashedAs): boolean {
    return file.size > 0 && !this.#isPublic(cid)
  }
}
