export { AllEntries } from './all-entries.ts'
export { AnnounceBudget } from './announce-budget.ts'
export { bytesOf, CACHE_LIMITS, type CacheLimits, PAGE_BYTES } from './cache-size.ts'
export { QueryError } from './errors.ts'
export {
  type HeadVerdict,
  KnownCatalog,
  type KnownProvider,
  type Wanted,
  withTaggedUncached
} from './known-catalog.ts'
export { matchingOffers } from './matching-offers.ts'
export { fitsPage, OwnCatalog, type PageList, type Published } from './own-catalog.ts'
export type {
  AnnounceTopic,
  CatalogLinks,
  CatalogServer,
  EntryStore,
  FoundOffers,
  HeadSeal,
  Offer,
  OwnPages,
  PageFacts,
  PageSet,
  SearchRange,
  TopicVerdict
} from './ports.ts'
export {
  beginningOf,
  certainWord,
  dependsOnTags,
  entryWords,
  matches,
  matchesFilters,
  matchesWords,
  matchingFolderOf,
  type ParsedQuery,
  parseQuery,
  requiredTags,
  wordCount
} from './query-text.ts'
export { rank } from './ranking.ts'
export { type IdRange, stepSearch } from './search-cursor.ts'
export { HeadOpener } from './signed-head.ts'
export { wireWordsOf } from './wire-words.ts'
export { BLOCK_ENTRIES, filterOf, filterTest, type WordFilter } from './word-filter.ts'
export { plainText, queryWordsOf, wordsOf } from './words.ts'
