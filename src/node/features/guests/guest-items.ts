/**
 * Records which account started a download or uploaded a file.
 */

import { MAX_BATCH_ITEMS } from '../../../base/batch-limit.ts'
import type { StoredList } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'

/** The maximum number of upload records. The oldest is evicted first. */
const MAX_UPLOADS = 2_000
/**
 * The maximum number of download records: enough for a full batch, plus finished downloads and other
 * accounts' queues.
 */
const MAX_DOWNLOADS = 2 * MAX_BATCH_ITEMS

export interface GuestItem {
  /** The id of a download, or the path of an upload. */
  id: string
  account: string
  /** Whether the account supplied the code or key of the download. */
  hasSecret?: boolean | undefined
  /** Whether the account created the download, rather than joining an existing one. */
  isStarter?: boolean | undefined
  isUpload?: boolean | undefined
}

export class GuestItems {
  readonly #store: StoredList<GuestItem>
  readonly #items = new Map<string, GuestItem>()
  /** The upload records, by path. */
  readonly #uploads = new Map<string, GuestItem>()

  constructor(store: StoredList<GuestItem>) {
    this.#store = store
  }

  async start(): Promise<void> {
    for (const item of await this.#store.load())
      if (item.isUpload) this.#uploads.set(item.id, item)
      else this.#items.set(keyOf(item), item)
  }

  find(account: string, id: string): GuestItem | undefined {
    return this.#items.get(keyOf({ account, id }))
  }

  /**
   * Adds and saves a download record. An existing record is left unchanged.
   *
   * @throws NodeError `disk`
   */
  async add(item: GuestItem): Promise<void> {
    if (this.addUnsaved(item)) await this.save()
  }

  /**
   * Adds a download record in memory only, until the next `save`.
   *
   * @returns whether the record is new
   */
  addUnsaved(item: GuestItem): boolean {
    if (this.#items.has(keyOf(item))) return false
    setMostRecent(this.#items, keyOf(item), item, MAX_DOWNLOADS)
    return true
  }

  /** @throws NodeError `disk` */
  async addUploads(account: string, paths: readonly string[]): Promise<void> {
    for (const id of paths) setMostRecent(this.#uploads, id, { id, account, isUpload: true }, MAX_UPLOADS)
    await this.save()
  }

  uploadsOf(account: string): string[] {
    return [...this.#uploads.values()].flatMap(item => (item.account === account ? item.id : []))
  }

  /** @throws NodeError `disk` */
  async save(): Promise<void> {
    await this.#store.save([...this.#items.values(), ...this.#uploads.values()])
  }
}

function keyOf({ id, account }: GuestItem): string {
  return `${id} ${account}`
}
