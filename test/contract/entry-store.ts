/**
 * Many entries, and searches among them that follow the store's cursor.
 */
import { matchingEntries } from '../../src/catalog/matching-entries.ts'
import type { EntryStore, ProviderEntry, SearchRange } from '../../src/catalog/ports.ts'
import { parseQuery } from '../../src/catalog/query-text.ts'
import type { Entry } from '../../src/wire/entry.ts'
import { entry } from '../unit/catalog/fixtures.ts'

const NOW = 1_750_000_000_000

type Searchable = Pick<EntryStore, 'search'>

/** A full page of entries with that word. */
export function manyOf(word: string, page: number, facts: Partial<Entry> = {}): Entry[] {
  return Array.from({ length: 256 }, (_, i) => entry(`${word} ${page} ${i}`, facts))
}

/** Every match of a query. */
export function offersOf(store: Searchable, text: string): ProviderEntry[] {
  return matchingEntries(store, parseQuery(text, NOW), { limit: Infinity }).offers
}

/** The paths that each step of a search returns. The next step is taken when it is asked for. */
export function* stepsOf(store: Searchable, text: string, range: SearchRange): Generator<string[]> {
  let { cursor } = range
  do {
    const found = store.search(parseQuery(text, NOW), { ...range, cursor })
    cursor = found.cursor
    yield found.offers.map(({ entry }) => entry.path)
  } while (cursor !== undefined)
}
