export { AllEntries } from './all-entries.ts'
export { AnnounceBudget } from './announce-budget.ts'
export { bytesOf, CACHE_LIMITS, type CacheLimits, PAGE_BYTES } from './cache-size.ts'
export { QueryError } from './errors.ts'
export { KEPT_LIMITS, KeptCatalog, type KeptCatalogInit, type KeptListState } from './kept-catalog.ts'
export {
  type HeadVerdict,
  KnownCatalog,
  type KnownProvider,
  type PendingPull,
  withTaggedUncached
} from './known-catalog.ts'
export { bestMatches, entryId, leadingEntries, matchingEntries } from './matching-entries.ts'
export { loosePathWords, looseWordsOf, piecesOf } from './name-pieces.ts'
export { folderNameTerms, nameTermsOf } from './name-terms.ts'
export { fitsPage, OwnCatalog, type PageList, type PublishedHead } from './own-catalog.ts'
export type {
  AnnounceTopic,
  CachedFolder,
  CatalogLinks,
  CatalogServer,
  EntryStore,
  FoundEntries,
  HeadSeal,
  KeptStore,
  OwnPages,
  PageSet,
  PageSummary,
  ProviderEntry,
  SearchRange,
  TopicVerdict
} from './ports.ts'
export {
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
  prefixOf,
  requiredTags,
  requiredWord,
  wordCount
} from './query-text.ts'
export { rank, withEqualFolderFirst } from './ranking.ts'
export { type IdRange, stepSearch } from './search-cursor.ts'
export { HeadOpener } from './signed-head.ts'
export { canSuggest, similarEntries, suggestionsFrom } from './suggestions.ts'
export { fold, wireWordsOf } from './wire-words.ts'
export { BLOCK_ENTRIES, type WordFilter, wordFilterOf, wordFilterPredicate } from './word-filter.ts'
export { plainText, queryWordsOf, wordsOf } from './words.ts'
