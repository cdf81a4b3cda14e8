/**
 * Summaries of all shares and reshares. The library answers queries about their files.
 */

import type { Holdings } from '../holdings/holdings.ts'
import type { ShareList } from './share-list.ts'
import { ShareSync } from './share-sync.ts'

export class SharedContent {
  readonly #list: ShareList
  readonly #holdings: Holdings

  constructor(list: ShareList, holdings: Holdings) {
    this.#list = list
    this.#holdings = holdings
  }

  /** What is offered to everybody. */
  totals(): { files: number; bytes: number } {
    const totals = { files: 0, bytes: 0 }
    for (const offer of this.#list.all()) {
      if (offer.saved.to !== 'all') continue
      const { files, bytes } = offer.view()
      totals.files += files
      totals.bytes += bytes
    }
    return totals
  }

  /** Whether a share has a file or a folder with this cid. */
  has(cid: string): boolean {
    return this.#holdings.isInShare(cid) || this.#list.all().some(({ entries }) => entries.announces(cid))
  }

  /** The files of the user's share at a real path. */
  filesAt(real: string): ReturnType<ShareSync['files']> | undefined {
    const offer = this.#list.all('share').find(each => each.real === real)
    return offer instanceof ShareSync ? offer.files() : undefined
  }

  /** The cids of the user's public shares. */
  openRoots(): string[] {
    return this.#list
      .all('share')
      .flatMap(({ saved, entries }) => (saved.to === 'all' && entries.root?.cid) || [])
  }
}
