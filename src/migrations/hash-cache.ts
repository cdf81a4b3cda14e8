/**
 * Up to 0.4.0, hashes and tags had their own databases. Only the hashes are imported: a scan recreates the
 * entries, and tags are read again. The hash of a shared file gets no time, which marks it for its share to
 * record as published.
 */
import { join } from 'node:path'
import { isOnNetworkDisk } from '../adapters/files/index.ts'
import { deleteDatabase } from '../adapters/sqlite/database.ts'
import { DatabaseFile } from '../adapters/sqlite/database-file.ts'
import type { HashCacheRecord } from '../adapters/sqlite/files/hash-cache.ts'
import { SqliteFileIndex } from '../adapters/sqlite/index.ts'
import { dataPath } from '../node/stored-state.ts'
import type { Migration, MigrationContext } from './migration.ts'

const HASHES = 'hashes.db'
const DATABASES = ['tags.db', HASHES]
const GROUP_ROWS = 2_000
/**
 * Captures the inode number in a file stamp, which consists of size, mtime, inode and birth time. All but the
 * size may be negative.
 */
const INODE = /^\d+--?\d+-(-?\d+)--?\d+$/

type LegacyRow = [
  path: string,
  stamp: string,
  cid: string,
  digests: Uint8Array | null,
  goneAt: number | null,
  status: string | null
]

export const HASH_CACHE: Migration = {
  reads: DATABASES,
  async run(context) {
    await importHashes(context)
    for (const name of DATABASES) deleteDatabase(join(context.data, name))
  }
}

export function openFileIndex({ data, onCorrupt, onError }: MigrationContext): SqliteFileIndex {
  const options = { onNetwork: isOnNetworkDisk(data), now: Date.now, onCorrupt, onError }
  return new SqliteFileIndex(dataPath(data, 'files.db'), options)
}

async function importHashes(context: MigrationContext): Promise<void> {
  using legacy = new DatabaseFile(join(context.data, HASHES), { migrations: [], synchronous: 'normal' })
  await using opened = new AsyncDisposableStack()
  const index = opened.adopt(openFileIndex(context), each => each.close())

  try {
    if (legacy.exists) await copyHashes(legacy, index)
  } catch (error) {
    // Damage is tolerated: the files whose hashes were not imported are hashed again.
    if (!legacy.isCorruptionError(error)) throw error
    legacy.quarantine(error)
  }

  if (!(await index.sync())) throw index.problem ?? new Error('the imported hashes cannot be saved')
}

async function copyHashes(legacy: DatabaseFile, index: SqliteFileIndex): Promise<void> {
  const tables = legacy
    .arrayRowStatement('select name from sqlite_schema')
    .all()
    .flat() as unknown as string[]
  if (!tables.includes('file')) return
  const status = tables.includes('file_status')
    ? '(select status from file_status s where s.path = file.path)'
    : 'null'
  const select = legacy.arrayRowStatement(
    `select path, stamp, root, digests, gone_at, ${status} from file where path > ? order by path limit ${GROUP_ROWS}`
  )
  for (let after: string | undefined = ''; after !== undefined;) {
    const rows = select.all(after) as unknown as LegacyRow[]
    await index.storeHashRecords(
      rows.map(([absolute, stamp, cid, digests, goneAt, status]): HashCacheRecord => {
        const inode = INODE.exec(stamp)?.[1]
        return {
          absolute,
          stamp,
          status,
          inode: inode === undefined ? null : BigInt.asIntN(64, BigInt(inode)),
          cid,
          digests: digests ?? undefined,
          at: goneAt === null ? null : Date.now()
        }
      })
    )
    after = rows[GROUP_ROWS - 1]?.[0]
  }
}
