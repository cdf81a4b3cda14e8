/**
 * Replaces the databases of releases up to 0.4.0. Only their hashes are imported: entries follow from a scan, and tags are read again.
 */
import { existsSync } from 'node:fs'
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { inData } from '../../../node/stored-state.ts'
import { deleteDatabase } from '../database.ts'
import { DatabaseFile } from '../database-file.ts'
import type { Hashed } from './hash-cache.ts'

const GROUP_ROWS = 2_000
/** Size, mtime, inode and birth time. Each but the first may be negative. */
const INODE = /^\d+--?\d+-(-?\d+)--?\d+$/

type ReleasedRow = [
  path: string,
  stamp: string,
  cid: string,
  digests: Uint8Array | null,
  goneAt: number | null,
  status: string | null
]

export interface ImportTarget {
  now: number
  remember(files: readonly Hashed[]): Promise<void>
  /** @returns whether everything is safely on the disk */
  sync(): Promise<boolean>
}

/** It can be interrupted at any point, and repeated. The old files stay unless the import is durable. */
export async function importLegacyIndex(dataFolder: string, target: ImportTarget): Promise<void> {
  const paths = [inData(dataFolder, 'tags.db'), inData(dataFolder, 'hashes.db')]
  if (!paths.some(existsSync)) return
  {
    using released = new DatabaseFile(inData(dataFolder, 'hashes.db'), {
      migrations: [],
      synchronous: 'normal'
    })
    try {
      if (released.exists) await copyHashes(released, target)
    } catch (error) {
      // The files whose hashes are missing are hashed again.
      if (!released.isDamage(error)) throw error
      released.setAside(error)
    }
  }
  if (await target.sync()) for (const path of paths) deleteDatabase(path)
}

async function copyHashes(released: DatabaseFile, { remember, now }: ImportTarget): Promise<void> {
  const tables = released.rows('select name from sqlite_schema').all().flat() as unknown as string[]
  if (!tables.includes('file')) return
  const status = tables.includes('file_status')
    ? '(select status from file_status s where s.path = file.path)'
    : 'null'
  const select = released.rows(
    `select path, stamp, root, digests, gone_at, ${status} from file where path > ? order by path limit ${GROUP_ROWS}`
  )
  for (let after: string | undefined = ''; after !== undefined; await yieldToOthers()) {
    const rows = select.all(after) as unknown as ReleasedRow[]
    await remember(
      rows.map(([absolute, stamp, cid, digests, goneAt, status]): Hashed => {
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
