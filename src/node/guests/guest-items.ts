/**
 * Records which account started a download or uploaded a file.
 */
import type { StoredList } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'

/** Of each kind; above the number of downloads that a node lists. The oldest record goes. */
const MAX_ITEMS = 2_000

export interface GuestItem {
  /** The id of a download, or the path of an upload. */
  id: string
  account: string
  /** The account supplied the code or key of the download. */
  hasSecret?: boolean | undefined
  /** The account created the download, and did not just join it. */
  isStarter?: boolean | undefined
  isUpload?: boolean | undefined
}

export class GuestItems {
  readonly #store: StoredList<GuestItem>
  readonly #items = new Map<string, GuestItem>()
  /** By path. */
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

  /** Keeps an existing record unchanged. @throws NodeError `disk` */
  async add(item: GuestItem): Promise<void> {
    if (this.#items.has(keyOf(item))) return
    setMostRecent(this.#items, keyOf(item), item, MAX_ITEMS)
    await this.#save()
  }

  /** @throws NodeError `disk` */
  async addUploads(account: string, paths: readonly string[]): Promise<void> {
    for (const id of paths) setMostRecent(this.#uploads, id, { id, account, isUpload: true }, MAX_ITEMS)
    await this.#save()
  }

  uploadsOf(account: string): string[] {
    return [...this.#uploads.values()].flatMap(item => (item.account === account ? item.id : []))
  }

  async #save(): Promise<void> {
    await this.#store.save([...this.#items.values(), ...this.#uploads.values()])
  }
}

export function keyOf({ id, account }: GuestItem): string {
  return `${id} ${account}`
}
