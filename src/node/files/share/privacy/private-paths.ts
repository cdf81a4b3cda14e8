/**
 * Recognises private downloads by where they are saved, whether or not a share contains that path yet.
 */
import { dirname } from 'node:path'
import { MultiMap } from '../../../../base/multi-map.ts'
import { containsRealPath } from '../../../paths.ts'
import type { PrivacyLedgerStore, PrivateContentArrival, PrivatePath } from './ports.ts'

/** The suffix of a download that is saved beside an existing name. */
const NUMBER_SUFFIX = / \(\d+\)/g

/**
 * The privacy ledger's path records. The records of follows and unfinished downloads are few, so they are
 * also indexed in memory.
 */
export class PrivatePaths {
  readonly byDownload = new MultiMap<string, PrivatePath>()
  /** The records of unfinished downloads, by destination path without number suffixes. */
  readonly #byDestination = new MultiMap<string, PrivatePath>()
  readonly #follows = new MultiMap<string, PrivatePath>()
  readonly #writers = new Map<string, PrivatePath>()
  readonly #store: PrivacyLedgerStore

  constructor(store: PrivacyLedgerStore) {
    this.#store = store
  }

  /** Indexes the stored records. Call it again after an import into the store. */
  load(): void {
    for (const record of this.#store.activeDownloadPaths())
      if (this.get(record) === undefined) this.#index('add', record)
  }

  get(key: PathKey): PrivatePath | undefined {
    return key.kind === 'file' ? this.#store.pathRecordAt(key.path) : this.#writers.get(privatePathKey(key))
  }

  /** Returns the records of the unfinished downloads that are fetching a cid. */
  downloadsFetching(cid: string): PrivateContentArrival[] {
    if (this.byDownload.size === 0) return []
    return this.#store.downloadsOf(cid).flatMap(download => this.byDownload.get(download))
  }

  /** The follows and unfinished downloads that may write at a real path. */
  downloadsWritingTo(path: string): PrivatePath[] {
    const writers: PrivatePath[] = []
    if (this.#follows.size + this.#byDestination.size === 0) return writers
    for (let at = path.normalize(); ; at = dirname(at)) {
      // A follow updates its folder in place, and never writes to a numbered name beside it.
      const downloads = this.#byDestination
        .get(at.replace(NUMBER_SUFFIX, ''))
        .filter(each => !this.#follows.has(each.path.normalize()))
      writers.push(...this.#follows.get(at), ...downloads)
      if (dirname(at) === at) return writers
    }
  }

  /** The records at and below a real path. */
  within(folder: string): PrivatePath[] {
    const writers = this.#writers.values().filter(({ path }) => containsRealPath(folder, path))
    return [...writers, ...this.#store.pathRecordsWithin(folder)]
  }

  put(record: PrivatePath): void {
    this.#store.putPath(record)
    this.#unindex(record)
    if (record.kind !== 'file') this.#index('add', record)
  }

  delete(record: PrivatePath): void {
    const { kind, download = '' } = record
    this.#store.deletePath(record)
    this.#unindex(record)
    if (kind === 'download' && !this.byDownload.has(download)) this.#store.forgetExpectedCids(download)
  }

  addMissing(records: readonly PrivatePath[]): void {
    this.#store.importRecords({ files: [], paths: records })
    for (const record of records)
      if (record.kind !== 'file' && this.get(record) === undefined) this.#index('add', record)
  }

  #unindex(key: PathKey): void {
    const record = this.#writers.get(privatePathKey(key))
    if (record !== undefined) this.#index('delete', record)
  }

  #index(operation: 'add' | 'delete', record: PrivatePath): void {
    const { kind, path, download = '' } = record
    if (operation === 'add') this.#writers.set(privatePathKey(record), record)
    else this.#writers.delete(privatePathKey(record))
    if (kind === 'follow') this.#follows[operation](path.normalize(), record)
    if (kind !== 'download') return
    this.byDownload[operation](download, record)
    this.#byDestination[operation](path.normalize().replace(NUMBER_SUFFIX, ''), record)
  }
}

type PathKey = Pick<PrivatePath, 'kind' | 'path' | 'download'>

export function privatePathKey({ kind, path, download }: PathKey): string {
  return `${download ?? kind} ${path.normalize()}`
}
