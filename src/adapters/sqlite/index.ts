/**
 * What is kept in SQLite: the index of this node's files, the entries of peers, and what was downloaded and published.
 */
export { SqliteEntryStore, type SqliteEntryStoreOptions } from './entry-store.ts'
export { SqliteFileIndex } from './files/file-index.ts'
export { SqliteLedgerStore } from './ledger-store.ts'
export { SqlitePlacedIndex } from './placed-index.ts'
export { SqlitePublishedStore } from './published-store.ts'
