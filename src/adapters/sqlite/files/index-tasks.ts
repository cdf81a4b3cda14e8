/**
 * The tasks that modify the file index. A task is one transaction, and runs in the worker thread or inline.
 */
import type { NewRow, PageBuildRequest, SectionKey } from '../../../node/network/library/ports.ts'
import type { Entry, EntryKey } from '../../../wire/entry.ts'
import type { MusicMetadata } from '../../../wire/tags.ts'
import type { DatabaseFile } from '../database-file.ts'
import { computeFolderCids } from './folder-nodes.ts'
import { deleteHashRecords, deleteUnusedDigests, type HashCacheRecord, putHashRecords } from './hash-cache.ts'
import { applyBuildRequest, buildPages } from './page-builder.ts'
import { openSection, RowWriter, type StoredSection } from './row-writer.ts'

const PURGE_BATCH_ROWS = 5_000

export type IndexTask =
  | { kind: 'rows'; section: SectionKey; added: readonly NewRow[]; removed: readonly string[]; now: number }
  | { kind: 'entries'; section: SectionKey; added: readonly Entry[]; removed: readonly EntryKey[] }
  | { kind: 'tags'; section: SectionKey; tags: ReadonlyArray<[id: number, tags: MusicMetadata]> }
  | { kind: 'memo'; section: SectionKey; memo: string }
  | { kind: 'folders'; section: SectionKey }
  | { kind: 'drop'; ids: readonly string[] }
  | { kind: 'purge'; numbers: readonly number[]; now: number }
  | { kind: 'remember'; files: readonly HashCacheRecord[] }
  | { kind: 'forget'; files: ReadonlyArray<[absolute: string, stamp: string]> }
  | { kind: 'forget-content' }
  | { kind: 'order'; order: PageBuildRequest }
  | { kind: 'pages'; from: number }

/**
 * The id of the first row that a task added or, for work that is split across several tasks, the position at
 * which the next continues.
 */
export type IndexTaskResult = number | undefined

/** Runs a task step by step. The transaction stays open between the steps. */
export function* runIndexTask(database: DatabaseFile, task: IndexTask): Generator<void, IndexTaskResult> {
  const { connection } = database
  connection.exec('begin immediate')
  try {
    const result = yield* stepsOf(database, task)
    connection.exec('commit')
    return result
  } finally {
    if (connection.isOpen && connection.isTransaction) connection.exec('rollback')
  }
}

function* stepsOf(database: DatabaseFile, task: IndexTask): Generator<void, IndexTaskResult> {
  const writer = (section: SectionKey, now = 0): RowWriter =>
    new RowWriter(database, openSection(database, section), now)
  switch (task.kind) {
    case 'rows':
      return writer(task.section, task.now).write(task.added, task.removed)
    case 'entries':
      return void writer(task.section).changeEntries(task.added, task.removed)
    case 'tags':
      return void writer(task.section).setTags(task.tags)
    case 'memo': {
      const { number } = openSection(database, task.section)
      return void database.sql('update section set memo = ? where number = ?').run(task.memo, number)
    }
    case 'folders':
      return void (yield* computeFolderCids(database, openSection(database, task.section).number))
    case 'drop':
      for (const id of task.ids) database.sql('update section set id = null where id = ?').run(id)
      return undefined
    case 'purge':
      for (const number of task.numbers) {
        const dropped = database.sql('select * from section where number = ?').get(number)
        if (dropped)
          new RowWriter(database, dropped as unknown as StoredSection, task.now).purge(PURGE_BATCH_ROWS)
      }
      return undefined
    case 'remember':
      return void putHashRecords(database, task.files)
    case 'forget':
      return void deleteHashRecords(database, task.files)
    case 'forget-content':
      return void (yield* deleteUnusedDigests(database))
    case 'order':
      return void applyBuildRequest(database, task.order)
    case 'pages':
      return yield* buildPages(database, task.from)
  }
}
