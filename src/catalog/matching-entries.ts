/**
 * Reads the matches of a query from a store.
 */
import { folderOf } from '../base/hit-folders.ts'
import type { PeerKey } from '../base/ports.ts'
import type { EntryKey } from '../wire/entry.ts'
import type { TaggedEntry } from '../wire/tags.ts'
import { bestNameTerms } from './name-terms.ts'
import type { EntryStore, FoundEntries, ProviderEntry, SearchRange } from './ports.ts'
import type { ParsedQuery } from './query-text.ts'
import { rank, withEqualFolderFirst } from './ranking.ts'

/** Read with one lookup, so that there is something to rank. */
const CANDIDATES = 200
/** Enough for a long album. */
const FOLDER_MATCHES = 25

/** Takes steps until it has `limit` matches. Stops earlier, with a cursor, when `hasTime` returns false; the first step is always taken. */
export function matchingEntries(
  store: Pick<EntryStore, 'search'>,
  query: ParsedQuery,
  range: SearchRange,
  hasTime: () => boolean = () => true
): FoundEntries {
  const offers: ProviderEntry[] = []
  let { cursor } = range
  for (;;) {
    const step = store.search(query, { ...range, cursor, limit: range.limit - offers.length })
    offers.push(...step.offers)
    cursor = step.cursor
    if (cursor === undefined || step.isFailed || offers.length >= range.limit || !hasTime())
      return { ...step, offers }
  }
}

/**
 * The first step of a search. If there are more matches than it takes, it adds the best ones that the index can name, which
 * later steps repeat.
 *
 * @param providers - each gets a part of the result, however many matches the others have
 */
export function bestMatches(
  store: Pick<EntryStore, 'search'>,
  query: ParsedQuery,
  range: Omit<SearchRange, 'cursor'>,
  hasTime?: () => boolean,
  providers: () => PeerKey[] = () => []
): FoundEntries {
  if (query.pieces.length === 0) return matchingEntries(store, query, range, hasTime)
  const first = matchingEntries(store, query, { ...range, limit: Math.max(range.limit, CANDIDATES) }, hasTime)
  if (first.cursor === undefined || first.isFailed) return first
  const offers = new Map<string, ProviderEntry>()
  const add = (found: FoundEntries): void => {
    for (const offer of found.offers) offers.set(`${offer.provider} ${entryId(offer.entry)}`, offer)
  }
  const addOfEach = (narrowed: ParsedQuery): void => {
    const all = providers()
    const limit = Math.ceil(CANDIDATES / all.length)
    if (all.length > 1) for (const provider of all) add(store.search(narrowed, { ...range, provider, limit }))
  }
  let crowded: ParsedQuery | undefined
  for (const marks of bestNameTerms(query)) {
    if (offers.size >= 3 * CANDIDATES) break
    const found = store.search({ ...query, marks }, { ...range, limit: CANDIDATES })
    if (found.cursor !== undefined) crowded ??= { ...query, marks }
    add(found)
  }
  addOfEach(crowded ?? query)
  add(first)
  return { ...first, offers: [...offers.values()] }
}

/** Best first, for an answer that is cut at `limit`. One folder does not fill it while others have matches. */
export function leadingEntries<Found extends TaggedEntry>(
  query: ParsedQuery,
  offers: ReadonlyArray<{ entry: Found }>,
  limit: number
): Found[] {
  const counts = new Map<string, number>()
  const { leading = [], rest = [] } = Object.groupBy(
    withEqualFolderFirst(rank(query, offers)),
    ({ entry: { path } }) => {
      const count = (counts.get(folderOf(path)) ?? 0) + 1
      counts.set(folderOf(path), count)
      return count <= Math.max(FOLDER_MATCHES, limit / 4) ? 'leading' : 'rest'
    }
  )
  return [...leading, ...rest].map(({ entry }) => entry)
}

export function entryId({ cid, path }: EntryKey): string {
  return `${cid} ${path}`
}
