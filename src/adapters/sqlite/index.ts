/**
 * What is kept in SQLite: the entries of the catalog, and what files were hashed to.
 */
export { SqliteEntryStore, type SqliteEntryStoreOptions } from './entry-store.ts'
export { SqliteHashCache } from './hash-cache.ts'
export { SqliteLedgerStore } from './ledger-store.ts'
export { SqlitePlacedIndex } from './placed-index.ts'
export { SqlitePublishedStore } from './published-store.ts'
export { SqliteTagStore } from './tag-store.ts'
