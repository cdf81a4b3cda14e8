/**
 * The file index in `files.db`, which the first write creates. Adds the writes and the hash cache to the
 * queries of `IndexReader`.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { PageSet } from '../../../catalog/index.ts'
import { parseCid } from '../../../content/index.ts'
import type {
  CachedHash,
  FileIndex,
  HashedFile,
  NewRow,
  PageBuildRequest,
  SectionKey
} from '../../../node/network/library/ports.ts'
import { fileStampOf } from '../../../node/network/local-content/file-stamp.ts'
import type { BlockLocation, FileMetadata } from '../../../node/network/local-content/ports.ts'
import type { Entry, EntryKey } from '../../../wire/entry.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import type { MusicMetadata } from '../../../wire/tags.ts'
import { batchPerTick } from '../../os/batch-per-tick.ts'
import { type HashCacheRecord, inodeKey, toHashCacheRecord } from './hash-cache.ts'
import { IndexReader } from './index-reader.ts'
import type { StorageOptions } from './index-storage.ts'
import type { IndexTask, IndexTaskResult } from './index-tasks.ts'
import { first48Bits, sectionOf } from './schema.ts'
import { type FileRowColumns, parseStoredTags, SELECT_ROWS, StoredRow } from './stored-row.ts'

/**
 * A task that changes at most this many rows runs inline: it takes a few ms, whereas starting the worker
 * thread takes 100 ms.
 */
const INLINE_ROWS = 200
/**
 * The maximum number of changed key ranges (buckets) for which catalog pages are built on the main thread.
 * Each bucket may require rebuilding a page, which takes about 3 ms.
 */
const INLINE_BUCKETS = 16
/**
 * The maximum number of index rows of unannounced files with which catalog pages are still built on the main
 * thread. Building a page reads all keys in the page's range, announced or not.
 */
const INLINE_HIDDEN_ROWS = 10_000
/** How long the hash of a file that has no row in the index stays cached. */
const HASH_RETENTION_MS = 24 * 60 * 60_000
const GROUP_ROWS = 1_000
const MAX_LOCATIONS = 8

const SELECT_HASHED = 'select absolute, status, cid, was_shared, since, tags from hashed'
type HashRecord = [
  absolute: string,
  status: string | null,
  cid: string,
  wasShared: number,
  since: number | null,
  tags: string | null
]

export interface FileIndexOptions extends StorageOptions {
  /** Returns the current time, in ms since the epoch. */
  now(): number
}

export class SqliteFileIndex extends IndexReader implements FileIndex {
  readonly #options: FileIndexOptions
  readonly #listeners: Array<(section: string, count: number) => void> = []
  /**
   * The number of rows changed per index section since this process last computed the section's folder cids.
   */
  readonly #unbuilt = new Map<string, number>()
  #purging: Promise<void> | undefined
  #isStopped = false

  /** @param path - the database file, or undefined for an in-memory index */
  constructor(path: string | undefined, options: FileIndexOptions) {
    super(path, options)
    this.#options = options
    this.storage.open()
    this.storage.read(undefined, database => this.known.readAll(database))
  }

  /** The error that made the index fall back to memory, if any. */
  get problem(): Error | undefined {
    return this.storage.problem
  }

  /** Flushes all changes to disk. @returns false if they are only in memory */
  sync(): Promise<boolean> {
    return this.storage.sync()
  }

  async close(): Promise<void> {
    this.#isStopped = true
    await this.storage.close()
  }

  onChanged(listener: (section: string, count: number) => void): void {
    this.#listeners.push(listener)
  }

  async write(section: SectionKey, added: readonly NewRow[], removed: readonly string[]): Promise<number> {
    const task: IndexTask = {
      kind: 'rows',
      section: keyOnly(section),
      added,
      removed,
      now: this.#options.now()
    }
    const count = added.length + removed.length
    const size = added.reduce((sum, { digests }) => sum + (digests?.length ?? 0) / HASH_BYTES / 4, count)
    const unbuilt = this.#unbuilt.get(section.id) ?? this.#unbuiltAtStart(section.id)
    this.#unbuilt.set(section.id, unbuilt + count)
    return (await this.#runSectionTask(task, () => size <= INLINE_ROWS, count)) as number
  }

  async changeEntries(id: string, added: readonly Entry[], removed: readonly EntryKey[]): Promise<void> {
    const count = added.length + removed.length
    const section = { id, name: '', root: '' }
    await this.#runSectionTask(
      { kind: 'entries', section, added, removed },
      () => count <= INLINE_ROWS,
      count
    )
  }

  async setTags(id: string, tags: ReadonlyArray<[id: number, tags: MusicMetadata]>): Promise<void> {
    const section = this.known.get(id)
    if (section === undefined || tags.length === 0) return
    await this.#runSectionTask(
      { kind: 'tags', section: keyOnly(section), tags },
      () => tags.length <= INLINE_ROWS / 4
    )
  }

  async setMemo(section: SectionKey, memo: string): Promise<void> {
    if (this.known.get(section.id)?.memo !== memo)
      await this.#runSectionTask({ kind: 'memo', section: keyOnly(section), memo }, () => true)
  }

  async buildFolders(section: SectionKey): Promise<void> {
    const unbuilt = this.#unbuilt.get(section.id) ?? this.#unbuiltAtStart(section.id)
    if (unbuilt === 0 && this.known.get(section.id)?.cid !== undefined) return
    this.#unbuilt.set(section.id, 0)
    await this.#runSectionTask({ kind: 'folders', section: keyOnly(section) }, () => unbuilt <= INLINE_ROWS)
  }

  async drop(id: string): Promise<void> {
    this.#unbuilt.delete(id)
    if (this.known.get(id) !== undefined) await this.#dropTogether(id)
  }

  /** The shares that are removed together share a transaction. */
  readonly #dropTogether = batchPerTick<string, void>(async ids => {
    const counts = ids.map(id => this.known.get(id)?.files ?? 0)
    await this.#runSectionsTask({ kind: 'drop', ids }, ids, () => true)

    this.#purge()
    return (id, i) => this.#report(id, counts[i] ?? 0)
  })

  async updatePages(order: PageBuildRequest): Promise<PageSet> {
    const announced = new Set(order.sections)
    const rowsOf = (isAnnounced: boolean): number =>
      this.known
        .all()
        .reduce(
          (sum, { id, files, withheld }) =>
            sum + (announced.has(id) === isAnnounced ? files : 0) + (isAnnounced ? 0 : withheld),
          0
        )
    const isSmall = (): boolean => rowsOf(true) + rowsOf(false) <= 5 * INLINE_ROWS
    const isSmallOrderChange = (): boolean =>
      this.select<[number]>(
        'select total(files + withheld) from section where is_paged <> coalesce(id in (select value from json_each(?)), 0)',
        JSON.stringify(order.sections)
      ).every(([rows]) => rows <= INLINE_HIDDEN_ROWS)
    const hasFewChanges = (): boolean =>
      rowsOf(false) <= INLINE_HIDDEN_ROWS &&
      this.select(`select 1 from dirty limit 1 offset ${INLINE_BUCKETS}`).length === 0
    await this.storage.run({ kind: 'order', order }, isSmallOrderChange)
    for (let from: IndexTaskResult = 0; from !== undefined;)
      from = await this.storage.run({ kind: 'pages', from }, () => isSmall() || hasFewChanges())
    const pages = this.select<[string, number, number, number]>(
      'select hash, files, size, folders from page where prefix is not null order by prefix'
    )
    return pages.map(([hash, files, bytes, folders]) => ({ hash, files, bytes, folders }))
  }

  page(hash: string): Uint8Array | undefined {
    return this.select<[Uint8Array]>('select bytes from page where hash = ?', hash)[0]?.[0]
  }

  lookup(file: FileMetadata): CachedHash | undefined {
    const all = this.#hashRecordsOf(file)
    const isSamePath = ([absolute]: HashRecord): boolean => absolute === file.absolute
    const isUntouched = ([, status]: HashRecord): boolean => status !== null && status === file.status
    const found = all.find(isUntouched) ?? all.find(isSamePath) ?? all[0]
    if (found === undefined || (isSamePath(found) && mayBeRewritten(found[1], file.status))) return undefined
    const [, , cid, wasShared, since, tags] = found
    const isCertain = isUntouched(found) || isSamePath(found)
    return { cid, since: wasShared ? since : undefined, tags: parseStoredTags(tags), isCertain }
  }

  cidOf(file: FileMetadata): string | undefined {
    const recalled = this.lookup(file)
    return recalled?.isCertain ? recalled.cid : undefined
  }

  digests(file: FileMetadata): Uint8Array | undefined {
    const cid = this.cidOf(file)
    return cid && file.size <= BLOCK_BYTES ? parseCid(cid).digest : cid ? this.digestsOf(cid) : undefined
  }

  digestsOf(cid: string): Uint8Array | undefined {
    return this.select<[Uint8Array]>('select digests from content where cid = ?', cid)[0]?.[0]
  }

  locate(digest: Uint8Array): BlockLocation[] {
    const sql = `select cid, number from block cross join content on content.id = content where block.key = ?
      order by content desc limit ${MAX_LOCATIONS}`
    return this.select<[string, number]>(sql, first48Bits(digest)).map(([cid, block]) => ({ cid, block }))
  }

  async put(files: readonly HashedFile[]): Promise<void> {
    await this.storeHashRecords(files.map(file => toHashCacheRecord(file, this.#options.now()))).catch(
      this.#options.onError
    )
  }

  *importedFiles(below: string): Generator<{ absolute: string; cid: string }> {
    const sql = `select absolute, cid from hashed where absolute > ? and absolute < ? and at is null order by absolute limit ${GROUP_ROWS}`
    for (let after: string | undefined = below; after !== undefined;) {
      const rows: Array<[string, string]> = this.select(sql, after, `${below}\u{10ffff}`)
      yield* rows.map(([absolute, cid]) => ({ absolute, cid }))
      after = rows[GROUP_ROWS - 1]?.[0]
    }
  }

  lastCidAt(absolute: string): string | undefined {
    return this.select<[string]>(
      'select cid from hashed where absolute = ? order by at desc nulls first',
      absolute
    )[0]?.[0]
  }

  async prune(isKept: (absolute: string) => boolean): Promise<void> {
    const before = this.#options.now() - HASH_RETENTION_MS
    const sql = `select absolute, stamp, at from hashed where (absolute, stamp) > (?, ?) order by absolute, stamp limit ${GROUP_ROWS}`
    let isMissingFromHistory = false
    this.#purge()
    for (
      let after: [string, string] | undefined = ['', ''];
      after && !this.#isStopped;
      await yieldToOthers()
    ) {
      const rows: Array<[string, string, number | null]> = this.select(sql, ...after)
      const files = rows
        .filter(([absolute, , at]) => (at ?? 0) < before && !isKept(absolute))
        .map(([absolute, stamp]): [string, string] => [absolute, stamp])
      if (files.length > 0) await this.storage.run({ kind: 'forget', files }, () => true)
      isMissingFromHistory ||= files.length > 0
      const last = rows[GROUP_ROWS - 1]
      after = last && [last[0], last[1]]
    }
    const hasContent = this.select('select 1 from content limit 1').length > 0
    if (isMissingFromHistory && hasContent) await this.storage.run({ kind: 'forget-content' }, () => false)
  }

  /** @param count - the number of changed entries */
  async #runSectionTask(
    task: IndexTask & { section: SectionKey },
    isSmall: () => boolean,
    count = 0
  ): Promise<IndexTaskResult> {
    const result = await this.#runSectionsTask(task, [task.section.id], isSmall)
    this.#report(task.section.id, count)
    return result
  }

  #runSectionsTask(
    task: IndexTask,
    ids: readonly string[],
    isSmall: () => boolean
  ): Promise<IndexTaskResult> {
    return this.storage.run(task, isSmall, () => {
      this.clearScanCache()
      this.storage.read(undefined, database => {
        for (const id of ids) this.known.read(database, id)
      })
    })
  }

  #report(id: string, count: number): void {
    if (count > 0) for (const listener of this.#listeners) listener(id, count)
  }

  async storeHashRecords(files: readonly HashCacheRecord[]): Promise<void> {
    const size = files.reduce(
      (sum, { digests }) => sum + (digests?.length ?? 0) / HASH_BYTES / 4,
      files.length / 4
    )
    if (files.length > 0) await this.storage.run({ kind: 'remember', files }, () => size <= INLINE_ROWS)
  }

  #unbuiltAtStart(id: string): number {
    const { cid, files = 0 } = this.known.get(id) ?? {}
    return cid === undefined ? files : 0
  }

  #purge(): void {
    this.#purging ??= this.#purgeAll()
      .catch(this.#options.onError)
      .finally(() => {
        this.#purging = undefined
      })
  }

  async #purgeAll(): Promise<void> {
    for (;;) {
      const dropped = this.known.all().filter(({ isDropped }) => isDropped)
      if (dropped.length === 0 || this.#isStopped) return

      // Small sections share a transaction.
      let rows = 0
      const small = dropped.filter(({ files, withheld }) => {
        rows += files + withheld + 1
        return rows <= INLINE_ROWS
      })
      const numbers = (small.length > 0 ? small : dropped.slice(0, 1)).map(({ number }) => number)
      await this.storage.run(
        { kind: 'purge', numbers, now: this.#options.now() },
        () => small.length > 0,
        () =>
          this.storage.read(undefined, database => {
            for (const number of numbers) this.known.read(database, number)
          })
      )
      await yieldToOthers()
    }
  }

  /**
   * Returns the hash records for this version of a file under any path, or only under its own path if inode
   * numbers are not stable.
   */
  #hashRecordsOf(file: FileMetadata): HashRecord[] {
    const [stamp, inode] = [fileStampOf(file), inodeKey(file)]
    const hashed =
      inode === null
        ? this.select<HashRecord>(`${SELECT_HASHED} where absolute = ? and stamp = ?`, file.absolute, stamp)
        : this.select<HashRecord>(
            `${SELECT_HASHED} indexed by hashed_by_inode where inode = ? and stamp = ? limit ${MAX_LOCATIONS}`,
            inode,
            stamp
          )
    const rows =
      inode === null
        ? this.known.containing(file.absolute).flatMap(([section, path]) => this.rowIn(section, path) ?? [])
        : this.select<FileRowColumns>(
            `${SELECT_ROWS} where f.inode = ? and f.stamp = ? limit ${MAX_LOCATIONS}`,
            inode,
            stamp
          ).flatMap(columns => {
            const section = this.known.getByNumber(sectionOf(columns[0]))
            return section === undefined ? [] : new StoredRow(section, columns)
          })
    const current = rows
      .filter(
        ({ columns, absolute }) =>
          columns[7] === stamp && columns[9] === null && (inode !== null || absolute === file.absolute)
      )
      .map(
        ({ absolute, cid, withheld, since, columns }): HashRecord => [
          absolute,
          columns[8],
          cid,
          Number(!withheld),
          since,
          columns[12]
        ]
      )
    return [...current, ...hashed]
  }
}

/** Whether the ctime has changed without a chmod, chown or hard link that explains it. */
function mayBeRewritten(before: string | null, now: string | undefined): boolean {
  return before !== null && now !== undefined && before !== now && before.split(' ')[1] === now.split(' ')[1]
}

/** Copies only the key fields, because a task must be structured-cloneable. */
function keyOnly({ id, name, root }: SectionKey): SectionKey {
  return { id, name, root }
}
