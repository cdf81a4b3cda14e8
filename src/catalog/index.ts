export { AllEntries } from './all-entries.ts'
export { AnnounceBudget } from './announce-budget.ts'
export { CACHE_LIMITS, type CacheLimits, estimateEntryBytes, PAGE_OVERHEAD_BYTES } from './cache-size.ts'
export { QueryError } from './errors.ts'
export { KEPT_LIMITS, KeptCatalog, type KeptCatalogInit, type KeptListState } from './kept-catalog.ts'
export {
  type HeadVerdict,
  KnownCatalog,
  type KnownProvider,
  markUncachedIfTagged,
  type PendingPull
} from './known-catalog.ts'
export { bestMatches, entryId, matchingEntries, rankEntries } from './matching-entries.ts'
export { loosePathWords, looseWordsOf, splitIntoTokens } from './name-pieces.ts'
export { folderNameTerms, nameTermsOf } from './name-terms.ts'
export { fitsPage, OwnCatalog, type PageList, type PublishedHead } from './own-catalog.ts'
export type {
  AnnounceTopic,
  CachedFolder,
  CatalogLinks,
  CatalogServer,
  EntryStore,
  FoundEntries,
  HeadSigner,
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
  entryWords,
  folderMatches,
  hasWords,
  looseEntryWords,
  MATCH_ALL_QUERY,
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
export { promoteExactFolderMatch, rank } from './ranking.ts'
export { type IdRange, stepSearch } from './search-cursor.ts'
export { HeadOpener } from './signed-head.ts'
export { canSuggest, similarEntries, suggestionsFrom } from './suggestions.ts'
export { foldText, wireWordsOf } from './wire-words.ts'
export { ENTRIES_PER_FILTER, type WordFilter, wordFilterOf, wordFilterPredicate } from './word-filter.ts'
export { normaliseCharacters, queryWordsOf, wordsOf } from './words.ts'
