/**
 * A share or reshare as the library knows it.
 */
import type { ListingState } from '../../wire/listing.ts'
import type { HoldOptions } from '../holdings/holdings.ts'
import type { ListedShare } from '../library/folder-pages.ts'
import type { Collection } from '../library/viewers.ts'
import type { ActiveShare } from './active-share.ts'
import { announcedName } from './share-name.ts'

export class ShareCollection implements Collection {
  readonly id: string
  readonly terms: HoldOptions
  readonly #offer: ActiveShare

  constructor(offer: ActiveShare, terms: HoldOptions) {
    this.id = offer.saved.id
    this.terms = terms
    this.#offer = offer
  }

  get isShown(): boolean {
    return this.#offer.entries.oldRows.isShown
  }

  get isUndecided(): boolean {
    return this.#offer.entries.oldRows.isUndecided
  }

  get isUnlisted(): boolean | undefined {
    return this.#offer.isUnlisted
  }

  get hasTags(): boolean | undefined {
    return this.#offer.saved.tags
  }

  get listing(): ListingState {
    return this.#offer.listing
  }

  listed(): ListedShare[] {
    const { saved, entries, listing, marksIn } = this.#offer
    const { folders, fileAt, folderAt, namesIn, newestFolders } = entries
    const isCopy = marksIn === undefined || undefined
    const musicAt = saved.tags ? (inside: string) => entries.row(inside)?.tags : undefined
    return [
      {
        id: this.id,
        name: announcedName(saved),
        listing,
        isCopy,
        folders,
        fileAt,
        musicAt,
        folderAt,
        namesIn,
        newestFolders
      }
    ]
  }
}
