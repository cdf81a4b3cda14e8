/**
 * Follows the cursor of a store.
 */
import type { EntryStore, FoundOffers, Offer, SearchRange } from './ports.ts'
import type { ParsedQuery } from './query-text.ts'

/** Takes steps until it has `limit` matches. Stops earlier, with a cursor, when `hasTime` returns false; the first step is always taken. */
export function matchingOffers(
  store: Pick<EntryStore, 'search'>,
  query: ParsedQuery,
  range: SearchRange,
  hasTime: () => boolean = () => true
): FoundOffers {
  const offers: Offer[] = []
  let { cursor } = range
  for (;;) {
    const step = store.search(query, { ...range, cursor, limit: range.limit - offers.length })
    offers.push(...step.offers)
    cursor = step.cursor
    if (cursor === undefined || step.isFailed || offers.length >= range.limit || !hasTime())
      return { ...step, offers }
  }
}
