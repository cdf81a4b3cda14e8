/**
 * Searches own entries by path and tags: first those whose path alone matches, then those that need their tags. Pure.
 */
import type { Entry } from '../wire/entry.ts'
import type { TaggedEntry } from '../wire/tags.ts'
import type { EntryStore, FoundOffers, SearchRange } from './ports.ts'
import { matches, type ParsedQuery, requiredTags } from './query-text.ts'

/** Begins the cursors of the second part. */
const BY_TAGS = 'tags.'

/** The tags of the public shares. */
export interface TagSearch {
  tagged(entry: Entry): TaggedEntry
  /** Like `EntryStore.search`, for the entries that match only with their tags. */
  search(query: ParsedQuery, range: SearchRange): FoundOffers
}

export function searchWithTags(
  store: Pick<EntryStore, 'search'>,
  tags: TagSearch | undefined,
  query: ParsedQuery,
  range: SearchRange
): FoundOffers {
  if (requiredTags(query).size > 0 || range.cursor?.startsWith(BY_TAGS)) {
    const found = tags?.search(query, { ...range, cursor: range.cursor?.slice(BY_TAGS.length) }) ?? {
      offers: []
    }
    return found.cursor === undefined ? found : { ...found, cursor: BY_TAGS + found.cursor }
  }
  const found = store.search(query, range)
  if (tags === undefined || found.isFailed) return found
  const offers = found.offers
    .map(({ provider, entry }) => ({ provider, entry: tags.tagged(entry) }))
    .filter(({ entry }) => matches(query, entry))
  if (found.cursor !== undefined || query.words.length === 0) return { ...found, offers }
  const rest = searchWithTags(store, tags, query, { limit: range.limit - offers.length, cursor: BY_TAGS })
  return { ...rest, offers: [...offers, ...rest.offers] }
}
