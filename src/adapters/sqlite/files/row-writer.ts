/**
 * Changes the rows of one section of the file index inside a transaction, and keeps all derived data
 * consistent with them.
 */
import { sep } from 'node:path'
import { fitsPage } from '../../../catalog/index.ts'
import { encodedLinkSize, fileDagSize, rootSlotOf } from '../../../content/index.ts'
import type { NewRow, SectionKey } from '../../../node/network/library/ports.ts'
import { fileStampOf } from '../../../node/network/local-content/file-stamp.ts'
import type { Entry, EntryKey } from '../../../wire/entry.ts'
import type { MusicMetadata } from '../../../wire/tags.ts'
import type { DatabaseFile } from '../database-file.ts'
import { cacheRowHash, inodeKey, storeBlockDigests } from './hash-cache.ts'
import { indexTermsOf } from './index-words.ts'
import {
  cidKeyOf,
  escapeName,
  joinPath,
  NO_FOLDER,
  pathHashRank,
  rowIdRangeOf,
  splitPath,
  TAGS_UNREAD,
  TOO_LONG_ENTRY_RANK,
  WITHHELD_ENTRY_RANK
} from './schema.ts'
import { absolutePathOf, type FileRowColumns, SELECT_ROWS, StoredRow } from './stored-row.ts'

const INSERT = `insert into file values (${'?, '.repeat(17)}?)`
const KEYS_PER_BUCKET = 2 ** 32

export interface StoredSection extends SectionKey {
  number: number
  added: number
  files: number
  bytes: number
  withheld: number
  music: number
  is_paged: number
}

/** A folder affected by this transaction, with the deltas of its totals. */
interface AffectedFolder {
  id: number
  name: string
  parent: AffectedFolder | undefined
  isNew: boolean
  isSharded: boolean
  isDirty: boolean
  rows: number
  files: number
  size: number
  modified: number
  linkBytes: number
}

/** Returns the stored section, creating it if necessary. */
export function openSection(database: DatabaseFile, { id, name, root }: SectionKey): StoredSection {
  const found =
    database.sql('select * from section where id = ?').get(id) ??
    database.sql('insert into section (id, name, root) values (?, ?, ?) returning *').get(id, name, root)
  return found as unknown as StoredSection
}

export class RowWriter {
  readonly #database: DatabaseFile
  readonly #section: StoredSection
  readonly #now: number
  /** The affected folders by path, each inserted after its parent. */
  readonly #folders = new Map<string, AffectedFolder>()
  readonly #buckets = new Set<number>()

  constructor(database: DatabaseFile, section: StoredSection, now: number) {
    this.#database = database
    this.#section = section
    this.#now = now
  }

  /** Adds and removes rows. Each path may occur only once. @returns the id of the first added row */
  write(added: readonly NewRow[], removed: readonly string[]): number {
    const firstId = rowIdRangeOf(this.#section.number)[0] + this.#section.added + 1
    for (const path of removed) this.#removeAt(path)
    // FTS5 flushes its buffer whenever an id is lower than the previous one, so all deletions come first.
    const replaced = added.map(row => this.#removeAt(row.path, row))
    const hasHashed = this.#database.sql('select 1 from hashed limit 1').get() !== undefined
    for (const [i, row] of added.entries()) {
      this.#add(row, replaced[i])
      if (hasHashed)
        this.#database
          .sql('delete from hashed where absolute = ? and (stamp = ? or at is null)')
          .run(row.file.absolute, fileStampOf(row.file))
    }
    this.#finish()
    return firstId
  }

  changeEntries(added: readonly Entry[], removed: readonly EntryKey[]): void {
    const find = this.#database.arrayRowStatement(
      `${SELECT_ROWS} where f.key = ? and f.rank in (?, ${TOO_LONG_ENTRY_RANK}) and f.name = ? and +f.id between ? and ?`
    )
    for (const { cid, path } of [...removed, ...added])
      for (const columns of find.all(
        cidKeyOf(cid),
        pathHashRank(path),
        escapeName(path),
        ...rowIdRangeOf(this.#section.number)
      ))
        this.#delete(new StoredRow(this.#section, columns as unknown as FileRowColumns))
    for (const entry of added) {
      this.#insert(
        NO_FOLDER,
        entry.path,
        entry,
        fitsPage(entry) ? pathHashRank(entry.path) : TOO_LONG_ENTRY_RANK,
        []
      )
      this.#updateSectionTotals(entry.size, 1, false, false)
    }
    this.#finish()
  }

  setTags(all: ReadonlyArray<[id: number, tags: MusicMetadata]>): void {
    const rows = all.flatMap(([id, tags]) => {
      const columns = this.#database.arrayRowStatement(`${SELECT_ROWS} where f.id = ?`).get(id) as
        | FileRowColumns
        | undefined
      return columns === undefined ? [] : { row: new StoredRow(this.#section, columns), tags }
    })
    for (const { row } of rows) this.#database.sql('delete from words where rowid = ?').run(BigInt(row.id))
    for (const { row, tags } of rows) {
      this.#database.sql('update file set tags = ? where id = ?').run(JSON.stringify(tags), row.id)
      this.#addWords(row.id, row.entry, tags)
    }
  }

  /** Deletes up to `limit` rows of a dropped section, and the section itself once no rows remain. */
  purge(limit: number): void {
    const { number } = this.#section
    const rows = this.#database
      .arrayRowStatement(`${SELECT_ROWS} where f.id between ? and ? limit +?`)
      .all(...rowIdRangeOf(number), limit)
    for (const columns of rows) {
      const row = new StoredRow(this.#section, columns as unknown as FileRowColumns)
      cacheRowHash(this.#database, row, this.#now)
      this.#delete(row)
    }
    this.#finish()
    if (rows.length === limit) return
    for (const table of ['shard', 'stale'])
      this.#database
        .sql(`delete from ${table} where folder in (select id from folder where section = ?)`)
        .run(number)
    this.#database.sql('delete from folder where section = ?').run(number)
    this.#database.sql('delete from section where number = ?').run(number)
  }

  #removeAt(path: string, successor?: NewRow): StoredRow | undefined {
    const [folderPath, name] = splitPath(path)
    const folder = this.#ensureFolder(folderPath)
    if (folder.isNew) return undefined
    const columns = this.#database
      .arrayRowStatement(`${SELECT_ROWS} where f.folder = ? and f.name = ?`)
      .get(folder.id, escapeName(name)) as FileRowColumns | undefined
    if (columns === undefined) return undefined
    const row = new StoredRow(this.#section, columns)
    // Unless the new row has the same inode, the old file may reappear under another name, so its hash is
    // cached.
    if (successor === undefined || inodeKey(successor.file) !== inodeKey(row.file))
      cacheRowHash(this.#database, row, this.#now)
    this.#delete(row)
    this.#updateFolderTotals(folder, name, row.entry, -1, row.withheld !== undefined)
    return row
  }

  #delete({ id, size, withheld, columns }: StoredRow): void {
    this.#database.sql('delete from file where id = ?').run(id)
    if (withheld === undefined) this.#database.sql('delete from words where rowid = ?').run(BigInt(id))
    this.#buckets.add(Math.floor(columns[15] / KEYS_PER_BUCKET))
    this.#updateSectionTotals(size, -1, withheld !== undefined, columns[12] !== null)
  }

  #add(row: NewRow, replaced: StoredRow | undefined): void {
    const { path, cid, mime, file, withheld, isMusic } = row
    const [folderPath, name] = splitPath(path)
    const folder = this.#ensureFolder(folderPath)
    const modified = Math.max(0, Number(file.mtimeNs / 1_000_000n))
    const entry = { cid, name, path: joinPath(this.#section.name, path), size: file.size, mime, modified }
    const isTrack = isMusic && withheld === undefined
    const tags = isTrack ? (row.tags ?? (replaced?.cid === cid ? replaced.tags : undefined)) : undefined
    const rank =
      withheld !== undefined
        ? WITHHELD_ENTRY_RANK
        : fitsPage(entry)
          ? pathHashRank(entry.path)
          : TOO_LONG_ENTRY_RANK
    const metadata = [
      fileStampOf(file),
      file.status ?? null,
      inodeKey(file),
      file.written?.stamp ?? null,
      file.absolute === absolutePathOf(this.#section.root, path) ? null : file.absolute,
      row.place ?? null,
      replaced === undefined || replaced.withheld !== undefined ? this.#firstShared(row) : replaced.since,
      isTrack ? (tags ? JSON.stringify(tags) : TAGS_UNREAD) : null,
      withheld ?? null
    ]
    this.#insert(folder.id, name, entry, rank, metadata, tags)
    storeBlockDigests(this.#database, cid, row.digests)
    this.#updateSectionTotals(file.size, 1, withheld !== undefined, isTrack)
    this.#updateFolderTotals(folder, name, entry, 1, withheld !== undefined)
  }

  /**
   * Returns when a file was first shared. A renamed or edited file is recognised by inode and birth time, or
   * by content if inode numbers are not stable.
   */
  #firstShared({ file, cid, since, withheld }: NewRow): number | null {
    if (file.written || since === null) return since
    if (!file.isRenumbered) {
      if (withheld !== undefined || file.birthtimeNs <= 0n) return since
      // Uses `substr`, because with LIKE SQLite would compile the statement again for each pattern.
      const same = this.#database
        .sql(`select since from file where inode = ?1 and substr(stamp, -length(?2)) = ?2 and withheld is null
          union all select since from hashed where inode = ?1 and substr(stamp, -length(?2)) = ?2 and was_shared limit 1`)
        .get(inodeKey(file), `-${file.birthtimeNs}`)
      return same === undefined ? since : (same.since as number | null)
    }
    const { number, root } = this.#section
    const earlier = this.#database
      .sql(`select since from file where key = ?1 and cid = ?2 and +id between ?3 and ?4 and withheld is null
        union all select since from hashed where cid = ?2 and inode is null and was_shared and instr(absolute, ?5) = 1 limit 1`)
      .get(cidKeyOf(cid), cid, ...rowIdRangeOf(number), root + sep)
    return earlier === undefined ? since : (earlier.since as number | null)
  }

  /** @param metadata - the values of the columns from `stamp` onwards */
  #insert(
    folder: number,
    name: string,
    entry: Entry,
    rank: number,
    metadata: Array<string | number | bigint | null>,
    tags?: MusicMetadata
  ): void {
    const id = rowIdRangeOf(this.#section.number)[0] + ++this.#section.added
    const { cid, size, mime, modified } = entry
    const key = cidKeyOf(cid)
    const rest = metadata.length > 0 ? metadata : new Array<null>(9).fill(null)
    this.#database
      .sql(INSERT)
      .run(id, folder, escapeName(name), cid, size, mime, modified, key, rank, ...rest)
    if (rank !== WITHHELD_ENTRY_RANK) this.#addWords(id, entry, tags)
    this.#buckets.add(Math.floor(key / KEYS_PER_BUCKET))
  }

  #addWords(id: number, entry: Entry, tags: MusicMetadata | undefined): void {
    this.#database
      .sql('insert into words (rowid, terms) values (?, ?)')
      .run(BigInt(id), indexTermsOf(entry, tags))
  }

  #updateSectionTotals(size: number, sign: 1 | -1, isWithheld: boolean, isMusic: boolean): void {
    const section = this.#section
    section[isWithheld ? 'withheld' : 'files'] += sign
    if (!isWithheld) section.bytes += sign * size
    if (isMusic) section.music += sign
  }

  #updateFolderTotals(
    folder: AffectedFolder,
    name: string,
    { size, modified }: Entry,
    sign: 1 | -1,
    isWithheld: boolean
  ): void {
    for (let each: AffectedFolder | undefined = folder; each !== undefined; each = each.parent) {
      each.rows += sign
      if (isWithheld) continue
      each.isDirty = true
      each.files += sign
      each.size += sign * size
      if (sign === 1) each.modified = Math.max(each.modified, modified)
    }
    if (isWithheld) return
    folder.linkBytes += sign * encodedLinkSize({ name, dagSize: fileDagSize(size) })
    this.#markStale(folder, name)
  }

  #markStale({ id, isSharded }: AffectedFolder, name: string): void {
    if (isSharded)
      this.#database.sql('insert or ignore into stale values (?, ?, ?)').run(id, rootSlotOf(name), name)
  }

  /** Returns the folder at `path`, creating it if necessary. `#finish` deletes it again if it stays empty. */
  #ensureFolder(path: string): AffectedFolder {
    const known = this.#folders.get(path)
    if (known !== undefined) return known
    const [parentPath, name] = splitPath(path)
    const parent = path === '' ? undefined : this.#ensureFolder(parentPath)
    const { number } = this.#section
    const found = this.#database
      .sql('select id, is_sharded from folder where section = ? and path = ?')
      .get(number, path)
    const id =
      found?.id ??
      this.#database
        .sql('insert into folder (section, parent, path, name) values (?, ?, ?, ?)')
        .run(number, parent?.id ?? null, path, escapeName(name)).lastInsertRowid
    const folder: AffectedFolder = {
      id: Number(id),
      name,
      parent,
      isNew: found === undefined,
      isSharded: found?.is_sharded === 1,
      isDirty: false,
      rows: 0,
      files: 0,
      size: 0,
      modified: 0,
      linkBytes: 0
    }
    this.#folders.set(path, folder)
    return folder
  }

  #finish(): void {
    const database = this.#database
    for (const folder of [...this.#folders.values()].reverse()) {
      const { id, name, parent, isDirty, rows, files, size, modified } = folder
      const left = database
        .sql(`update folder set rows = rows + ?, files = files + ?, size = size + ?, modified = max(modified, ?),
          link_bytes = link_bytes + ?, cid = iif(?, null, cid) where id = ? returning rows`)
        .get(rows, files, size, modified, folder.linkBytes, Number(isDirty), id)
      if (parent === undefined) continue
      if (isDirty) this.#markStale(parent, name)
      if (left?.rows !== 0) continue
      for (const from of ['folder where id', 'shard where folder', 'stale where folder'])
        database.sql(`delete from ${from} = ?`).run(id)
    }
    const { number, added, files, bytes, withheld, music, is_paged: isPaged } = this.#section
    database
      .sql('update section set added = ?, files = ?, bytes = ?, withheld = ?, music = ? where number = ?')
      .run(added, files, files === 0 ? 0 : bytes, withheld, music, number)
    if (isPaged)
      database
        .sql('insert or ignore into dirty select value from json_each(?)')
        .run(JSON.stringify([...this.#buckets]))
  }
}
