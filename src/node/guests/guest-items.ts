/**
 * Records which account started a download.
 */
import { setMostRecent } from '../../base/set-most-recent.ts'

/** Above the number of downloads that a node lists. The oldest record goes. */
const MAX_ITEMS = 2_000

export interface GuestItem {
  /** Of the download. */
  id: string
  account: string
  /** The account supplied the code or key of the download. */
  hasSecret?: boolean | undefined
}

export interface GuestItemStore {
  load(): Promise<GuestItem[]>
  save(items: readonly GuestItem[]): Promise<void>
}

export class GuestItems {
  readonly #store: GuestItemStore
  readonly #items = new Map<string, GuestItem>()

  constructor(store: GuestItemStore) {
    this.#store = store
  }

  async start(): Promise<void> {
    for (const item of await this.#store.load()) this.#items.set(keyOf(item), item)
  }

  find(account: string, id: string): GuestItem | undefined {
    return this.#items.get(keyOf({ account, id }))
  }

  /** Keeps an existing record unchanged. @throws NodeError `disk` */
  async add(item: GuestItem): Promise<void> {
    if (this.#items.has(keyOf(item))) return
    setMostRecent(this.#items, keyOf(item), item, MAX_ITEMS)
    await this.#store.save([...this.#items.values()])
  }
}

export function keyOf({ id, account }: GuestItem): string {
  return `${id} ${account}`
}
