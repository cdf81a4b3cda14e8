/**
 * Migrates the databases of releases up to 0.4.0. Only their hashes are imported: a scan recreates the
 * entries, and tags are read again.
 */
import { existsSync } from 'node:fs'
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { dataPath } from '../../../node/stored-state.ts'
import { deleteDatabase } from '../database.ts'
import { DatabaseFile } from '../database-file.ts'
import type { HashCacheRecord } from './hash-cache.ts'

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

export interface ImportTarget {
  now: number
  storeHashes(files: readonly HashCacheRecord[]): Promise<void>
  /** @returns whether all imported hashes are durable */
  sync(): Promise<boolean>
}

/**
 * Imports the legacy hashes. Safe to interrupt and repeat: the old files are deleted only once the import is
 * durable.
 */
export async function importLegacyIndex(dataFolder: string, target: ImportTarget): Promise<void> {
  const paths = [dataPath(dataFolder, 'tags.db'), dataPath(dataFolder, 'hashes.db')]
  if (!paths.some(existsSync)) return
  {
    using legacy = new DatabaseFile(dataPath(dataFolder, 'hashes.db'), {
      migrations: [],
      synchronous: 'normal'
    })
    try {
      if (legacy.exists) await copyHashes(legacy, target)
    } catch (error) {
      // Damage is tolerated: the files whose hashes were not imported are hashed again.
      if (!legacy.isCorruptionError(error)) throw error
      legacy.quarantine(error)
    }
  }
  if (await target.sync()) for (const path of paths) deleteDatabase(path)
}

async function copyHashes(legacy: DatabaseFile, { storeHashes, now }: ImportTarget): Promise<void> {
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
  for (let after: string | undefined = ''; after !== undefined; await yieldToOthers()) {
    const rows = select.all(after) as unknown as LegacyRow[]
    await storeHashes(
      rows.map(([absolute, stamp, cid, digests, goneAt, status]): HashCacheRecord => {
        const inode = INODE.exec(stamp)?.[1]
        return {
          absolute,
          stamp,
          status,
          inode: inode === undefined ? null : BigInt.asIntN(64, BigInt(inode)),
          cid,
          digests: digests ?? undefined,
          at: goneAt === null ? null : now
        }
      })
    )
    after = rows[GROUP_ROWS - 1]?.[0]
  }
}
