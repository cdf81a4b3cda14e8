/**
 * The visibility of rows in the file index. Every read of the library passes through `filterFor`. Pure.
 */
import type { ListingState } from '../../wire/listing.ts'
import { type HoldOptions, mayRead } from '../holdings/holdings.ts'
import type { Viewer } from '../holdings/ports.ts'
import type { ListedShare } from './folder-pages.ts'

/** A share, a reshare or the replicas, as the library knows it. Its properties are read for every request. */
export interface Collection {
  /** The section of its files. `entriesSection` gives that of its other entries. */
  readonly id: string
  readonly terms: HoldOptions
  /** False while its rows from an earlier run are in doubt, or its disk has been away for too long. */
  readonly isShown: boolean
  /** It is about to decide whether those rows are shown. */
  readonly isUndecided?: boolean
  /** Its files are served, but only its top folder is announced. */
  readonly isUnlisted?: boolean | undefined
  readonly hasTags?: boolean | undefined
  readonly listing: ListingState
  listed(viewer: Viewer): ListedShare[]
}

/** `announced` rows are in the catalog. `unlisted` ones are public too, but not announced. */
export type Visibility = 'announced' | 'unlisted' | 'restricted'

/** Undefined: the viewer must not learn of the shelf. @param isFile - false for the shelf itself and its folder entries */
export type VisibilityFilter = (shelf: Collection, isFile: boolean) => Visibility | undefined

const ENTRIES = '+'

export function entriesSection(shelf: string): string {
  return shelf + ENTRIES
}

export function collectionOf(section: string): [shelf: string, isFile: boolean] {
  return section.endsWith(ENTRIES) ? [section.slice(0, -1), false] : [section, true]
}

/**
 * A lookup by cid allows slightly more than one by name: anyone gets unlisted files, and an account gets restricted ones.
 *
 * @param by - `name` for a search or a listing
 */
export function filterFor(viewer: Viewer, by: 'name' | 'cid'): VisibilityFilter {
  const isLocal = viewer === 'owner' || viewer === 'account'
  const reader = viewer === 'account' && by === 'name' ? 'public' : viewer
  return ({ terms, isUnlisted }, isFile) => {
    const isHidden = isFile && isUnlisted === true
    if (!mayRead(reader, terms) || (isHidden && by === 'name' && !isLocal)) return undefined
    return terms.audience !== 'all' ? 'restricted' : isHidden ? 'unlisted' : 'announced'
  }
}
