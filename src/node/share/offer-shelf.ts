/**
 * A share or reshare as the library knows it.
 */
import type { ListingState } from '../../wire/listing.ts'
import type { HoldTerms } from '../holdings/holdings.ts'
import type { ListedShare } from '../library/folder-pages.ts'
import type { Shelf } from '../library/viewers.ts'
import type { Offer } from './offer.ts'
import { announcedName } from './share-name.ts'

export class OfferShelf implements Shelf {
  readonly id: string
  readonly terms: HoldTerms
  readonly #offer: Offer

  constructor(offer: Offer, terms: HoldTerms) {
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
