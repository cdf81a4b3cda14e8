/**
 * Helpers that generate many entries and run searches by following the store's cursor.
 */
import { matchingEntries } from '../../src/catalog/matching-entries.ts'
import type { EntryStore, ProviderEntry, SearchRange } from '../../src/catalog/ports.ts'
import { parseQuery } from '../../src/catalog/query-text.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { entry } from '../unit/catalog/fixtures.ts'

const NOW = 1_750_000_000_000

type Searchable = Pick<EntryStore, 'search'>

/** Returns a full page of entries whose paths contain `word`. */
export function fullPageOf(word: string, page: number, fields: Partial<Entry> = {}): Entry[] {
  return Array.from({ length: 256 }, (_, i) => entry(`${word} ${page} ${i}`, fields))
}

/** Returns every match of a query. */
export function allMatches(store: Searchable, text: string): ProviderEntry[] {
  return matchingEntries(store, parseQuery(text, NOW), { limit: Infinity }).matches
}

/** Yields the paths that each step of a search returns. Steps run lazily. */
export function* searchSteps(store: Searchable, text: string, range: SearchRange): Generator<string[]> {
  let { cursor } = range
  do {
    const found = store.search(parseQuery(text, NOW), { ...range, cursor })
    cursor = found.cursor
    yield found.matches.map(({ entry }) => entry.path)
  } while (cursor !== undefined)
}
