import type { DatabaseSync, DatabaseSyncOptions } from 'node:sqlite'

/**
 * Opens a database. Loads `node:sqlite` lazily, because on an old Node an import would fail before the
 * library can report the version it needs.
 */
export function connect(path: string, options: DatabaseSyncOptions = {}): DatabaseSync {
  const database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, options)
  // On macOS, a plain fsync leaves the data in the drive's cache. Other systems ignore this.
  database.exec('pragma fullfsync = on')
  // A container may have no writable temporary folder.
  database.exec('pragma temp_store = memory')
  return database
}
