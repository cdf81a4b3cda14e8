/**
 * The database of an entry store, as the store and the maintenance thread open it.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import { DatabaseFile, type Migration } from './database-file.ts'
import { rowWords } from './row-words.ts'

const MIGRATIONS = join(import.meta.dirname, 'migrations')
/** The maintenance thread makes most checkpoints. Under constant writes it never catches up, so writers make one at 16 MiB. */
const SETTINGS = 'pragma wal_autocheckpoint = 4096; pragma cache_size = -8000'

export interface OpenOptions {
  /** The file is on a network disk. */
  onNetwork?: boolean | undefined
  /** How long a write waits for another writer, ms. */
  busyMs?: number | undefined
}

export function entryDatabase(
  path: string,
  { onNetwork, busyMs }: OpenOptions,
  onOpen?: (connection: DatabaseSync) => void
): DatabaseFile {
  const names = readdirSync(MIGRATIONS).filter(name => name.endsWith('.sql'))
  return new DatabaseFile(path, {
    migrations: names.sort().map(migration),
    synchronous: 'off',
    isShared: true,
    lacksSharedMemory: onNetwork,
    busyMs,
    onOpen: connection => {
      connection.exec(SETTINGS)
      onOpen?.(connection)
    }
  })
}

function migration(name: string): Migration {
  return connection => {
    // Some migrations fill the full-text index again.
    connection.function('row_words', (path, mime, provider) =>
      rowWords({ path: path as string, mime: mime as string }, provider as number)
    )
    connection.exec(readFileSync(join(MIGRATIONS, name), 'utf8'))
  }
}
