/**
 * The list of shares as it is kept over a restart.
 */
import type { SavedShare, ShareStore } from './share-ports.ts'

export class ShareList {
  readonly #store: ShareStore
  /** A scan may still report changes of these. Saving them would bring them back. */
  readonly #removed = new WeakSet<SavedShare>()

  constructor(store: ShareStore) {
    this.#store = store
  }

  /** Applies both lists or neither. @throws NodeError `disk` */
  async save(changed: readonly SavedShare[], removed: readonly SavedShare[] = []): Promise<void> {
    for (const share of removed) this.#removed.add(share)
    try {
      await this.#store.update(
        changed.filter(share => !this.#removed.has(share)),
        removed.map(({ id }) => id)
      )
    } catch (error) {
      for (const share of removed) this.#removed.delete(share)
      throw error
    }
  }
}
