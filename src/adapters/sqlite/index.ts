/**
 * The SQLite stores: the index of this node's files, the entries of peers, and the records of downloaded and
 * published files.
 */

export { SqliteDownloadedFileIndex } from './downloaded-file-index.ts'
export { SqliteEntryStore, type SqliteEntryStoreOptions } from './entry-store.ts'
export { SqliteFileIndex } from './files/file-index.ts'
export { SqliteFolderRecordStore } from './folder-record-store.ts'
export { SqlitePrivacyLedgerStore } from './privacy-ledger-store.ts'
export { SqlitePublishedPathStore } from './published-path-store.ts'
export { SqliteTextStore } from './text/text-store.ts'
