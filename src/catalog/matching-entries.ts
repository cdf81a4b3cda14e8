/**
 * Reads the matches of a query from a store.
 */
import { folderOf } from '../base/hit-folders.ts'
import type { PeerKey } from '../base/ports.ts'
import type { EntryKey } from '../wire/entry.ts'
import type { TaggedEntry } from '../wire/tags.ts'
import { nameTermsByRelevance } from './name-terms.ts'
import type { EntryStore, FoundEntries, ProviderEntry, SearchRange } from './ports.ts'
import type { ParsedQuery } from './query-text.ts'
import { promoteExactFolderMatch, rank } from './ranking.ts'

/** Candidates read per lookup, so that there are enough to rank. */
const CANDIDATES = 200
/**
 * When a response is truncated, each folder gets at least this many matches ahead of other folders' surplus
 * matches: enough for a long album.
 */
const FOLDER_MATCHES = 25

/**
 * Calls `store.search` repeatedly until `range.limit` entries have matched. Stops early, and returns a
 * cursor, when `hasTime` returns false; the first call is always made.
 */
export function matchingEntries(
  store: Pick<EntryStore, 'search'>,
  query: ParsedQuery,
  range: SearchRange,
  hasTime: () => boolean = () => true
): FoundEntries {
  const entries: ProviderEntry[] = []
  let { cursor } = range
  for (;;) {
    const step = store.search(query, { ...range, cursor, limit: range.limit - entries.length })
    entries.push(...step.matches)
    cursor = step.cursor
    // A step inside documents has the best matches already, and its size must not depend on a clock.
    const isDone = query.inside !== undefined || entries.length >= range.limit || !hasTime()
    if (cursor === undefined || step.isFailed || isDone) return { ...step, matches: entries }
  }
}

/**
 * Runs the first step of a search. If more matches remain, adds the best ones that the index can find by
 * name; later steps return those again.
 *
 * @param providers - returns the providers that are also searched individually, so that a provider with many
 *   matches cannot crowd out the rest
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
  const entries = new Map<string, ProviderEntry>()
  const add = (found: FoundEntries): void => {
    for (const match of found.matches) entries.set(`${match.provider} ${entryId(match.entry)}`, match)
  }
  const addPerProvider = (narrowed: ParsedQuery): void => {
    const all = providers()
    const limit = Math.ceil(CANDIDATES / all.length)
    if (all.length > 1) for (const provider of all) add(store.search(narrowed, { ...range, provider, limit }))
  }
  let truncatedQuery: ParsedQuery | undefined
  for (const marks of nameTermsByRelevance(query)) {
    if (entries.size >= 3 * CANDIDATES) break
    const found = store.search({ ...query, marks }, { ...range, limit: CANDIDATES })
    if (found.cursor !== undefined) truncatedQuery ??= { ...query, marks }
    add(found)
  }
  addPerProvider(truncatedQuery ?? query)
  add(first)
  return { ...first, matches: [...entries.values()] }
}

/**
 * Sorts entries best first, for a response that is truncated at `limit`. One folder cannot fill the response
 * while other folders have matches.
 */
export function rankEntries<Found extends TaggedEntry>(
  query: ParsedQuery,
  entries: ReadonlyArray<{ entry: Found }>,
  limit: number
): Found[] {
  const counts = new Map<string, number>()
  const { leading = [], rest = [] } = Object.groupBy(
    promoteExactFolderMatch(rank(query, entries)),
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
