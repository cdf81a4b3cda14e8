/**
 * Converts the download records:
 *
 * - Format 2 had a separate queue for replicas.
 * - Up to 0.2.0, a record had no local copy in `placed.db`, but its own file lists.
 * - Up to 0.4.0, some records had the suffix `.json2`, and an Internet code had its own field.
 * - Early records had no position in the queue.
 */
import { existsSync } from 'node:fs'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { decodeRecord } from '../adapters/files/download/saved-record.ts'
import { DiskDownloadStore } from '../adapters/files/index.ts'
import { quarantineFile } from '../adapters/os/atomic-write.ts'
import { renameFile } from '../adapters/os/rename.ts'
import { SqliteDownloadedFileIndex } from '../adapters/sqlite/index.ts'
import type { DownloadRecord } from '../node/files/download/download-record.ts'
import { dataPath } from '../node/stored-state.ts'
import { FILE_LISTS, indexFileLists } from './download-file-lists.ts'
import type { Migration, MigrationContext } from './migration.ts'

const REPLICA_QUEUE = 'replicas/downloads'

interface OldRecord {
  record: DownloadRecord
  /** The fields as they are stored. */
  stored: { copy?: string; position?: number; internetCode?: string }
}

export const DOWNLOADS: Migration = {
  reads: ['downloads', REPLICA_QUEUE],
  async run(context) {
    const { data, onCorrupt } = context
    const folder = dataPath(data, 'downloads')
    const store = new DiskDownloadStore(folder, onCorrupt)
    const [own, replicas] = [
      await readRecords(folder, context),
      await readRecords(join(data, REPLICA_QUEUE), context)
    ]

    const adopted = replicas
      .filter(({ record }) => record.state !== 'done')
      .map(({ record }): OldRecord => ({ record: { ...record, owner: 'replica' }, stored: {} }))
    for (const { record } of adopted) {
      const have = await new DiskDownloadStore(join(data, REPLICA_QUEUE)).loadData(record.id, 'have')
      if (have !== undefined) await store.saveData(record.id, 'have', have)
    }

    using placed = new SqliteDownloadedFileIndex(dataPath(data, 'placed.db'), onCorrupt)

    let lastPosition = 0
    for (const { record, stored } of [...own, ...adopted].sort(
      (a, b) => a.record.createdAt - b.record.createdAt
    )) {
      const { copy, position = lastPosition + 1, internetCode } = stored
      lastPosition = Math.max(lastPosition, position)

      if (copy === undefined) await indexFileLists(record, folder, placed, context)
      if (copy === undefined || stored.position === undefined || internetCode !== undefined)
        await store.save({ ...record, position, code: internetCode ?? record.code })
      for (const kind of FILE_LISTS) await rm(join(folder, `${record.id}.${kind}`), { force: true })
    }

    await rm(join(data, REPLICA_QUEUE), { recursive: true, force: true })
  }
}

/** Returns the readable records in a folder, and sets the others aside. */
async function readRecords(folder: string, { onCorrupt }: MigrationContext): Promise<OldRecord[]> {
  if (!existsSync(folder)) return []

  for (const name of await readdir(folder))
    if (name.endsWith('.json2')) await renameFile(join(folder, name), join(folder, name.slice(0, -1)))

  const records: OldRecord[] = []
  for (const name of (await readdir(folder)).filter(each => each.endsWith('.json'))) {
    const text = await readFile(join(folder, name), 'utf8')
    try {
      const stored = JSON.parse(text)
      const current = { copy: stored.id, position: 0, ...stored, internetCode: undefined }
      records.push({ record: decodeRecord(JSON.stringify(current), name), stored })
    } catch (error) {
      onCorrupt(quarantineFile(join(folder, name)), error)
    }
  }
  return records
}
