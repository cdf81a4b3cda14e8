/**
 * Recognises private downloads under any name: by inode, which survives moves and edits, and by cid, which survives copying.
 */

import { MultiMap } from '../../../base/multi-map.ts'
import type { FileFacts } from '../../holdings/ports.ts'
import { storedInode } from '../../holdings/stamp.ts'
import type { PrivateFile, Receipt, RecordList } from './ports.ts'

/** Of a file that is edited in place, the received content and the latest edits are kept. */
const MAX_RECORDS_PER_FILE = 16

export interface HashedAs {
  file: FileFacts
  cid: string
}

export class PrivateFiles {
  readonly byCid = new MultiMap<string, PrivateFile>()
  readonly #byIdentity = new MultiMap<string, PrivateFile>()
  readonly #store: RecordList<PrivateFile>
  readonly #isPublic: (cid: string) => boolean

  constructor(store: RecordList<PrivateFile>, isPublic: (cid: string) => boolean) {
    this.#store = store
    this.#isPublic = isPublic
  }

  /** @throws NodeError `disk` */
  async load(): Promise<void> {
    for (const record of await this.#store.load()) this.#index('add', record)
  }

  /** Inode numbers are reused, so without a creation time these may be the records of an earlier file. */
  of({ inode: number, birthtimeNs, mtimeNs }: FileFacts): PrivateFile[] {
    const inode = storedInode(number)
    if (birthtimeNs) return this.#byIdentity.get(`${inode}:${birthtimeNs}`)
    // Earlier versions did not mark such records.
    return [...this.#byIdentity.get(`${inode}:${mtimeNs}`), ...this.#byIdentity.get(inode)]
  }

  /** Whether `add` would learn anything. */
  isNews({ file, cid }: HashedAs): boolean {
    const records = this.#byIdentity.get(identityKey(identityOf(file)))
    if (records.length === 0) return true
    // Content that was public when it arrived does not become a secret when its share ends.
    const modifiedAt = Number(file.mtimeNs / 1_000_000n)
    const wasPublic = records.some(record => record.cid === undefined && modifiedAt <= record.at)
    return !wasPublic && this.#isSecret({ file, cid }) && !this.byCid.has(cid)
  }

  /**
   * Effective at once, and durable when it resolves.
   *
   * @param areNew - the files were just created, so they inherit nothing from an earlier file with their inode number
   * @throws NodeError `disk`
   */
  async add(files: readonly HashedAs[], { at, allowedIn = [] }: Receipt, areNew = false): Promise<void> {
    const added = new Set<PrivateFile>()
    const removed: PrivateFile[] = []
    const add = (record: PrivateFile): void => {
      this.#index('add', record)
      added.add(record)
    }
    const remove = (record: PrivateFile): void => {
      this.#index('delete', record)
      if (!added.delete(record)) removed.push(record)
    }
    for (const { file, cid } of files) {
      const unrelated = areNew && !file.birthtimeNs ? this.of(file).filter(each => each.cid !== cid) : []
      for (const record of unrelated) {
        remove(record)
        if (record.cid !== undefined) add({ ...record, inode: '' })
      }
      const earlier = this.of(file)
      const repeated = earlier.find(each => each.cid === cid)
      const allowed = new Set([...allowedIn, ...earlier.flatMap(each => each.allowedIn ?? [])])
      const record: PrivateFile = {
        ...identityOf(file),
        cid: this.byCid.has(cid) || this.#isSecret({ file, cid }) ? cid : undefined,
        at: repeated?.at ?? at,
        ...(allowed.size > 0 && { allowedIn: [...allowed] })
      }
      // A record without a cid protects nothing that the new one does not.
      const others = earlier.filter(each => each !== repeated && each.cid !== undefined)
      const kept = new Set([others[0], ...others.slice(2 - MAX_RECORDS_PER_FILE)])
      for (const each of earlier) if (!kept.has(each)) remove(each)
      add(record)
    }
    await this.#store.change([...added], removed)
  }

  /** For content whose file is unknown. @throws NodeError `disk` */
  addContent(cids: readonly string[], receipt: Receipt): Promise<void> {
    return this.adopt(cids.map(cid => ({ inode: '', born: '0', cid, ...receipt })))
  }

  /** Adds those of another ledger's records that are missing here. @throws NodeError `disk` */
  async adopt(records: readonly PrivateFile[]): Promise<void> {
    const missing = records.filter(record =>
      record.cid === undefined
        ? !this.#byIdentity.has(identityKey(record))
        : !this.byCid.some(record.cid, known => identityKey(known) === identityKey(record))
    )
    for (const record of missing) this.#index('add', record)
    await this.#store.change(missing, [])
  }

  #isSecret({ file, cid }: HashedAs): boolean {
    return file.size > 0 && !this.#isPublic(cid)
  }

  #index(how: 'add' | 'delete', record: PrivateFile): void {
    this.#byIdentity[how](identityKey(record), record)
    if (record.cid !== undefined) this.byCid[how](record.cid, record)
  }
}

type Identity = Pick<PrivateFile, 'inode' | 'born' | 'isUndated'>

/** Without the device number, which may change with each mount of a network disk. */
function identityOf({ inode, birthtimeNs, mtimeNs }: FileFacts): Identity {
  return {
    inode: storedInode(inode),
    born: String(birthtimeNs || mtimeNs),
    ...(!birthtimeNs && { isUndated: true })
  }
}

function identityKey({ inode, born, isUndated }: Identity): string {
  return isUndated ? inode : `${inode}:${born}`
}
