import type { DatabaseSync, DatabaseSyncOptions } from 'node:sqlite'

/** Not imported: on an old Node, a missing module would fail before the library can report the version it needs. */
export function connect(path: string, options: DatabaseSyncOptions = {}): DatabaseSync {
  return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, options)
}
