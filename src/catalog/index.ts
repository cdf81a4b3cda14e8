export { AllEntries } from './all-entries.ts'
export { AnnounceBudget } from './announce-budget.ts'
export { bytesOf, CACHE_LIMITS, type CacheLimits, PAGE_BYTES } from './cache-size.ts'
export { QueryError } from './errors.ts'
export { KEPT_LIMITS, KeptCatalog, type KeptCatalogInit, type KeptState } from './kept-catalog.ts'
export {
  type HeadVerdict,
  KnownCatalog,
  type KnownProvider,
  type Wanted,
  withTaggedUncached
} from './known-catalog.ts'
export { bestOffers, entryId, leadingEntries, matchingOffers } from './matching-offers.ts'
export { folderNameMarks, marksOf } from './name-marks.ts'
export { loosePathWords, looseWordsOf, piecesOf } from './name-pieces.ts'
export { fitsPage, OwnCatalog, type PageList, type Published } from './own-catalog.ts'
export type {
  AnnounceTopic,
  CachedFolder,
  CatalogLinks,
  CatalogServer,
  EntryStore,
  FoundOffers,
  HeadSeal,
  KeptStore,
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
  EVERYTHING,
  entryWords,
  folderMatches,
  hasWords,
  looseEntryWords,
  matches,
  matchesFilters,
  matchingFolderOf,
  type ParsedQuery,
  parseQuery,
  requiredTags,
  wordCount
} from './query-text.ts'
export { rank, withEqualFolderFirst } from './ranking.ts'
export { type IdRange, stepSearch } from './search-cursor.ts'
export { HeadOpener } from './signed-head.ts'
export { canSuggest, nearEntries, suggestionsFrom } from './suggestions.ts'
export { fold, wireWordsOf } from './wire-words.ts'
export { BLOCK_ENTRIES, filterOf, filterTest, type WordFilter } from './word-filter.ts'
export { plainText, queryWordsOf, wordsOf } from './words.ts'
