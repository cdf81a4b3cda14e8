/**
 * The part of the privacy ledger that all nodes of a process have in common. It stays open while they restart.
 * Each node uses it through its own `PrivacyLedger`.
 *
 * A gap means that the ledger may lack records. It is recorded for every node, and each node clears only its
 * own. A group node also has a gap if the ledger does not list it, if a damaged ledger was set aside, or if
 * the node's own data folder is a copy.
 */
import { FileLocations, type FileLocationsPorts } from './file-locations.ts'
import { PrivatePaths } from './private-paths.ts'

/** The times of a copied data folder: the ledger's last commit, the copy's first start, and this start. */
export interface UnrecordedPeriod {
  sinceMs: number
  untilMs: number
  beforeMs: number
}

export class SharedLedger {
  readonly store: FileLocationsPorts['store']
  readonly paths: PrivatePaths
  readonly locations: FileLocations
  /**
   * Destinations of the follows and downloads that have run since the ledger was opened. They stay private
   * even while they are missing.
   */
  readonly active = new Set<string>()
  /** See `PrivacyLedger.onReclassifyNeeded`. */
  readonly listeners = new Set<(path: string | undefined) => void>()
  /** Set while the main node's data folder is an unconfirmed copy. */
  unrecorded: UnrecordedPeriod | undefined
  readonly #ports: FileLocationsPorts
  readonly #stopping = new AbortController()
  #opened: Promise<void> | undefined
  #adopting: Promise<void> = Promise.resolve()

  constructor(ports: FileLocationsPorts) {
    this.#ports = ports
    this.store = ports.store
    this.paths = new PrivatePaths(ports.store)
    this.locations = new FileLocations(ports, this.paths, this.#stopping.signal)
  }

  /** Safe to call twice. @throws NodeError `disk` */
  open(): Promise<void> {
    this.#opened ??= this.#open()
    return this.#opened
  }

  async #open(): Promise<void> {
    const { store, clock, onError } = this.#ports
    const copy = await store.detectDataFolderCopy().catch(error => void onError(error))
    const now = clock.now()
    this.unrecorded = copy && { sinceMs: copy.markedAt, untilMs: copy.foundAt ?? now, beforeMs: now }

    await store.open()
    if (copy?.isInPlace) store.setGap('restored')
    else if (copy !== undefined && copy.foundAt === undefined)
      await store.recordDataFolderCopy({ ...copy, foundAt: clock.now() }).catch(onError)

    this.paths.load()
    await this.importOutsideRecords()
    this.locations.start()
  }

  async close(): Promise<void> {
    this.#stopping.abort()
    await this.#adopting
    await this.store.close().catch(this.#ports.onError)
  }

  /** Imports the downloads of `get --outside`. Never rejects. */
  importOutsideRecords(): Promise<void> {
    const { signal } = this.#stopping
    const importAll = (): Promise<void> => this.store.importOutsideRecords(signal)
    this.#adopting = this.#adopting.then(importAll).catch(this.#ports.onError)
    return this.#adopting
  }
}
