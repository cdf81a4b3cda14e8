/**
 * `placed.db`: the index of local copies (what downloads and updates of followed folders have written to
 * disk) and their files. It is created by the first write, and set aside when it is damaged.
 *
 * Before the node replaces, removes, reuses or reshares a file, it must know that it wrote the file, and that
 * the file is unchanged. The cost is that a first download writes each file's row up to three times.
 */

import type { DatabaseSync, SQLInputValue, SQLOutputValue } from 'node:sqlite'
import { cidText, sha256 } from '../../content/index.ts'
import { conflictError, NodeError, stoppingError } from '../../node/api/errors.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  type FileAudience,
  type IndexChange,
  isFolderRow,
  type LocalCopy,
  pathKey,
  type RowRange,
  type RowStamp,
  type RowState,
  savedPathOf
} from '../../node/files/downloaded-files/downloaded-file-index.ts'
import type { Placement, PlacementStore } from '../../node/files/placement/placements.ts'
import type { FolderNodes } from '../../node/network/local-content/ports.ts'
import { batchPerTick } from '../os/batch-per-tick.ts'
import { inTransaction, isCorruptionError, isDiskFull } from './database.ts'
import { DatabaseFile } from './database-file.ts'
import { RowRanges } from './row-ranges.ts'

/** The number of rows read per query. No statement stays open while a caller waits or writes. */
const PAGE_ROWS = 500
const PAGE_STAMPS = 2_000
/** The highest code point, which sorts after every other character. */
const LAST = '\u{10ffff}'

const SETTINGS = 'pragma journal_size_limit = 0; pragma cache_size = -4000'

const counting = (row: 'old' | 'new', sign: '+' | '-'): string => `
  update copies set
    files = files ${sign} (${row}.wanted is not null),
    bytes = bytes ${sign} coalesce(${row}.wanted_size, 0),
    written = written ${sign} (${row}.cid is not null)
  where number = ${row}.copy and not ${row}.is_folder;`

const SCHEMA = `
  create table copies (
    number integer primary key,
    json text not null,
    files integer not null default 0,
    bytes real not null default 0,
    written integer not null default 0
  ) strict;
  create table files (
    copy integer not null, source text not null, path text, key text not null, is_folder integer not null,
    is_renamed integer not null, saved_as text, wanted text, wanted_size real,
    cid text, size real, stamp text, digests blob, placing text,
    origin text not null, is_users integer not null, state text, note text,
    unique (copy, source)
  ) strict;
  create index files_by_key on files (copy, key);
  create index files_by_cid on files (copy, substr(cid, 9, 12)) where cid is not null;
  create index files_by_state on files (copy, state) where state is not null;
  create index files_renamed on files (copy) where is_renamed;
  create trigger file_added after insert on files begin ${counting('new', '+')} end;
  create trigger file_changed after update on files begin ${counting('old', '-')} ${counting('new', '+')} end;
  create trigger file_dropped after delete on files begin ${counting('old', '-')} end;
  create table nodes (
    copy integer not null, folder text not null, slots text not null, bytes blob not null,
    unique (copy, folder, slots)
  ) strict;
`

const COUNT_ONLY_CONTENT = `
  drop trigger file_changed;
  create trigger file_changed after update of wanted, wanted_size, cid on files
    begin ${counting('old', '-')} ${counting('new', '+')} end;
`

const PLACEMENTS =
  'create table placements (number integer primary key, copy text not null unique, json text not null) strict'

const MIGRATIONS = [SCHEMA, COUNT_ONLY_CONTENT, PLACEMENTS]

const COLUMNS = `path, key, is_folder, is_renamed, saved_as, wanted, wanted_size, cid, size, stamp, digests, placing, origin,
  is_users, state, note`
/** The values of `is_users` for adopted files. Other files have 0 or 1. */
const ADOPTED = { copy: 2, original: 3 } as const
const PUT = `insert into files (copy, source, ${COLUMNS}) values (${'?, '.repeat(17)}?)
  on conflict (copy, source) do update set (${COLUMNS}) = (${COLUMNS.replace(/\w+/g, 'excluded.$&')})`

const PUT_PLACEMENT =
  'insert into placements (copy, json) values (?, ?) on conflict (copy) do update set json = excluded.json'

type StoredRow = Record<string, SQLOutputValue>
type CopyChange = [id: string, change: IndexChange]

interface OpenState {
  copies: Map<string, { number: number; copy: LocalCopy }>
  blocks?: RowRanges
  /** The local copies by target and by share; built on demand. */
  groups?: Map<string, LocalCopy[]> | undefined
}

export class SqliteDownloadedFileIndex implements DownloadedFileIndex, PlacementStore {
  readonly #file: DatabaseFile
  #open: OpenState | undefined
  #isClosed = false

  /** @param onCorrupt - receives the path to which a damaged file was moved */
  constructor(path: string, onCorrupt?: (path: string, error: unknown) => void) {
    this.#file = new DatabaseFile(path, {
      migrations: MIGRATIONS,
      synchronous: 'normal',
      onOpen: connection => {
        connection.exec(SETTINGS)
        this.#open = { copies: readCopies(connection) }
      },
      onCorrupt: (aside, error) => {
        if (!this.#file.isOpen) this.#open = undefined
        onCorrupt?.(aside, error)
      }
    })
  }

  close(): void {
    this.#isClosed = true
    this.#file.close()
    this.#open = undefined
  }

  [Symbol.dispose](): void {
    this.close()
  }

  localCopy(id: string): LocalCopy | undefined {
    return this.#openIfExists()?.copies.get(id)?.copy
  }

  copies(of?: { target: string } | { share: string }): LocalCopy[] {
    const open = this.#openIfExists()
    if (open === undefined) return []
    if (of === undefined) return [...open.copies.values()].map(({ copy }) => copy)
    if (open.groups === undefined) {
      open.groups = new Map()
      for (const { copy } of open.copies.values()) addToGroups(open.groups, copy)
    }
    return [...(open.groups.get('target' in of ? `at ${of.target}` : `in ${of.share}`) ?? [])]
  }

  create(copy: LocalCopy): void {
    using _writing = this.#file.guardWrite()
    const open = this.#ensureOpen()
    const { lastInsertRowid } = this.#withErrorHandling(() =>
      this.#file.sql('insert into copies (json) values (?)').run(JSON.stringify(copy))
    )
    open.copies.set(copy.id, { number: Number(lastInsertRowid), copy })
    if (open.groups !== undefined) addToGroups(open.groups, copy)
  }

  write(id: string, change: IndexChange): void {
    this.#writeAll([[id, change]])
  }

  writeBatched(id: string, change: IndexChange): Promise<void> {
    return this.#joinBatch([id, change])
  }

  readonly #joinBatch = batchPerTick<CopyChange, void>(async changes => {
    try {
      this.#writeAll(changes)
      return () => undefined
    } catch (error) {
      if (changes.length === 1) throw error
      // The error may belong to only one of the changes, which reports it again.
      return change => this.write(...change)
    }
  })

  #writeAll(changes: readonly CopyChange[]): void {
    using _writing = this.#file.guardWrite()
    const open = this.#ensureOpen()
    const updated = new Map<LocalCopy, LocalCopy>()

    this.#withErrorHandling(() => {
      using _durable = changes.some(([, { isDurable }]) => isDurable) ? this.#withFullSync() : undefined
      inTransaction(this.#file.connection, () => {
        for (const [id, change] of changes) {
          const { number, copy } = open.copies.get(id) ?? {}
          if (number === undefined || copy === undefined)
            throw conflictError('the record of the downloaded files was lost; try again')

          const next = { ...(updated.get(copy) ?? copy), ...change.copy }
          updated.set(copy, next)
          this.#apply(number, next, change)
        }
      })
    })

    for (const [copy, next] of updated) updateCopy(open, copy, next)
  }

  #apply(number: number, next: LocalCopy, change: IndexChange): void {
    const run = (sql: string, ...values: SQLInputValue[]): unknown =>
      this.#file.sql(sql).run(number, ...values)

    if (change.copy || change.isDurable)
      run('update copies set json = ?2 where number = ?1', JSON.stringify(next))
    for (const source of change.dropped ?? []) run('delete from files where copy = ? and source = ?', source)
    for (const row of change.rows ?? []) run(PUT, ...valuesOf(row))
    for (const { source, placing } of change.placing ?? [])
      run('update files set placing = ?3 where copy = ?1 and source = ?2', source, placing)

    for (const folder of change.cleared ?? []) run('delete from nodes where copy = ? and folder = ?', folder)
    for (const { folder, slots, bytes } of change.nodes ?? [])
      if (bytes === null) run('delete from nodes where copy = ? and folder = ? and slots = ?', folder, slots)
      else run('insert or replace into nodes values (?, ?, ?, ?)', folder, slots, bytes)
  }

  readonly sync = batchPerTick<void, void>(async () => {
    using _writing = this.#file.guardWrite()
    this.#ensureOpen()
    this.#withErrorHandling(() => {
      using _durable = this.#withFullSync()
      // Rewrites `user_version` to force a sync, because SQLite syncs its log only for a commit that writes a
      // page.
      this.#file.connection.exec(`pragma user_version = ${MIGRATIONS.length}`)
    })
    return () => undefined
  })

  #withFullSync(): Disposable {
    const { connection } = this.#file
    connection.exec('pragma synchronous = full')
    return { [Symbol.dispose]: () => connection.exec('pragma synchronous = normal') }
  }

  drop(id: string): void {
    using _writing = this.#file.guardWrite()
    const open = this.#openIfExists()
    const { number, copy } = open?.copies.get(id) ?? {}
    if (open === undefined || number === undefined || copy === undefined) return
    this.#withErrorHandling(() =>
      inTransaction(this.#file.connection, () => {
        for (const from of ['copies where number', 'files where copy', 'nodes where copy'])
          this.#file.sql(`delete from ${from} = ?`).run(number)
      })
    )
    open.copies.delete(id)
    open.blocks?.forget(number)
    if (open.groups !== undefined) removeFromGroups(open.groups, copy)
  }

  placements(): Placement[] {
    if (this.#openIfExists() === undefined) return []
    const rows = this.#withErrorHandling(() =>
      this.#file.sql('select json(json) as json from placements order by number').all()
    )
    return rows.map(({ json }) => JSON.parse(json as string))
  }

  savePlacement(placement: Placement): void {
    using _writing = this.#file.guardWrite()
    this.#ensureOpen()
    this.#withErrorHandling(() =>
      this.#file.sql(PUT_PLACEMENT).run(placement.copy, JSON.stringify(placement))
    )
  }

  deletePlacement(copy: string): void {
    using _writing = this.#file.guardWrite()
    if (this.#openIfExists() === undefined) return
    this.#withErrorHandling(() => this.#file.sql('delete from placements where copy = ?').run(copy))
  }

  totals(id: string): { files: number; bytes: number; written: number } {
    const [found] = this.#select(id, 'select files, bytes, written from copies where number = ?')
    return { files: 0, bytes: 0, written: 0, ...found }
  }

  row(id: string, source: string): DownloadedFileRow | undefined {
    return this.#where(id, 'source = ?', source)[0]
  }

  rowsAt(id: string, path: string): DownloadedFileRow[] {
    return this.#where(id, 'key = ?', pathKey(path))
  }

  *rowsBelow(id: string, path: string): Iterable<DownloadedFileRow> {
    const prefix = path === '' ? '' : `${pathKey(path)}/`
    const sql = `select rowid, * from files indexed by files_by_key where copy = ? and (key, rowid) > (?, ?) and key < ?
      order by key, rowid limit ${PAGE_ROWS}`
    for (let after: SQLInputValue[] = [prefix, 0]; ;) {
      const page = this.#select(id, sql, ...after, prefix + LAST)
      yield* page.map(rowOf)
      const last = page[PAGE_ROWS - 1]
      if (last === undefined) return
      after = [last.key as string, last.rowid as number]
    }
  }

  *rows(id: string, prefix = ''): Iterable<DownloadedFileRow> {
    for (let [from, operator] = [prefix, '>=']; ;) {
      const rest = `source ${operator} ? and source < ? order by source limit ${PAGE_ROWS}`
      const page = this.#where(id, rest, from, prefix + LAST)
      yield* page
      const last = page[PAGE_ROWS - 1]
      if (last === undefined) return
      ;[from, operator] = [last.source, '>']
    }
  }

  *stamps(id: string): Iterable<RowStamp[]> {
    for (let [from, operator] = ['', '>=']; ;) {
      const sql = `select source, coalesce(path, source), iif(state is null and saved_as is null and cid = wanted, stamp, null)
        from files where copy = ? and source ${operator} ? order by source limit ${PAGE_STAMPS}`
      const page = this.#query(
        id,
        number => this.#file.arrayRowStatement(sql).all(number, from) as unknown as RowStamp[]
      )
      yield page

      const last = page[PAGE_STAMPS - 1]
      if (last === undefined) return
      ;[from, operator] = [last[0], '>']
    }
  }

  rowRanges(id: string): Iterable<RowRange> {
    const open = this.#openIfExists()
    const { number } = open?.copies.get(id) ?? {}
    if (open === undefined || number === undefined) return []
    return this.#withErrorHandling(() => {
      open.blocks ??= new RowRanges(this.#file.connection)
      return open.blocks.rangesOf(number)
    })
  }

  rowsIn(id: string, { first, last }: RowRange): DownloadedFileRow[] {
    const sql = 'select * from files not indexed where copy = ? and rowid between ? and ?'
    return this.#select(id, sql, first, last).map(rowOf)
  }

  rowsWithCid(id: string, cid: string): DownloadedFileRow[] {
    // A few rows are enough, however many files have this content.
    return this.#where(id, 'substr(cid, 9, 12) = substr(?, 9, 12) and cid = ? limit 8', cid, cid)
  }

  findCids(ids: readonly string[], cids: readonly string[]): ReturnType<DownloadedFileIndex['findCids']> {
    const open = this.#openIfExists()
    const copies = new Map(
      ids.flatMap(id => open?.copies.get(id) ?? []).map(({ number, copy }) => [number, copy])
    )
    if (copies.size === 0) return []
    // The unary plus makes SQLite scan each local copy's index once, instead of probing it for every cid.
    const sql = `select * from files indexed by files_by_cid where cid is not null and copy in (select value from json_each(?1))
      and +substr(cid, 9, 12) in (select substr(value, 9, 12) from json_each(?2)) and cid in (select value from json_each(?2))
      group by copy, cid`
    const found = this.#withErrorHandling(() =>
      this.#file.sql(sql).all(JSON.stringify([...copies.keys()]), JSON.stringify(cids))
    )
    return found.map(stored => ({ copy: copies.get(stored.copy as number) as LocalCopy, row: rowOf(stored) }))
  }

  rowsWithState(id: string, states: readonly RowState[], limit = -1): DownloadedFileRow[] {
    return states.flatMap(state => this.#where(id, 'state = ? limit ?', state, limit))
  }

  renamedRows(id: string, limit = -1): DownloadedFileRow[] {
    const sql = 'select * from files indexed by files_renamed where copy = ? and is_renamed limit ?'
    return this.#select(id, sql, limit).map(rowOf)
  }

  folders(id: string): DownloadedFileRow[] {
    const sql =
      "select files.* from nodes cross join files using (copy) where copy = ? and slots = '' and source = folder"
    return this.#select(id, sql).map(rowOf)
  }

  node(id: string, folder: string, slots: string): Uint8Array | undefined {
    const sql = 'select bytes from nodes where copy = ? and folder = ? and slots = ?'
    return this.#select(id, sql, folder, slots)[0]?.bytes as Uint8Array | undefined
  }

  nodes(id: string, folder: string): Uint8Array[] {
    const sql = 'select bytes from nodes where copy = ? and folder = ? order by length(slots), slots'
    return this.#select(id, sql, folder).map(({ bytes }) => bytes as Uint8Array)
  }

  allNodes(id: string): FolderNodes {
    const folders = this.#select(id, 'select distinct folder from nodes where copy = ? order by folder')
    const all = folders.map(({ folder }) => this.nodes(id, folder as string))
    return new Map(all.map(nodes => [cidText('dag-pb', sha256(nodes[0] as Uint8Array)), nodes]))
  }

  #where(id: string, condition: string, ...values: SQLInputValue[]): DownloadedFileRow[] {
    return this.#select(id, `select * from files where copy = ? and ${condition}`, ...values).map(rowOf)
  }

  #select(id: string, sql: string, ...values: SQLInputValue[]): StoredRow[] {
    return this.#query(id, number => this.#file.sql(sql).all(number, ...values))
  }

  /** @param read - receives the number of the local copy */
  #query<Row>(id: string, read: (number: number) => Row[]): Row[] {
    const { number } = this.#openIfExists()?.copies.get(id) ?? {}
    return number === undefined ? [] : this.#withErrorHandling(() => read(number))
  }

  #openIfExists(): OpenState | undefined {
    this.#file.verify()
    return this.#open ?? (this.#file.exists ? this.#ensureOpen() : undefined)
  }

  #ensureOpen(): OpenState {
    if (this.#isClosed) throw stoppingError()
    if (this.#open === undefined)
      this.#withErrorHandling(() => this.#file.runWithRecovery(() => this.#file.connection))
    return this.#open as OpenState
  }

  #withErrorHandling<T>(work: () => T): T {
    try {
      return work()
    } catch (cause) {
      if (cause instanceof NodeError) throw cause
      const isLost = isCorruptionError(cause) && this.#open !== undefined
      if (isLost) this.#file.quarantine(cause)
      const message = `cannot use ${this.#file.path}: ${(cause as Error).message}`
      const why = isLost
        ? { isLasting: true as const }
        : isDiskFull(cause) && { reason: 'disk-full' as const }
      throw new NodeError({ code: 'disk', message, ...why }, { cause })
    }
  }
}

function readCopies(connection: DatabaseSync): OpenState['copies'] {
  const copies: OpenState['copies'] = new Map()
  // SQLite's `json()` turns malformed text into an SQLite error, which counts as damage.
  for (const { number, json } of connection
    .prepare('select number, json(json) as json from copies order by number')
    .all()) {
    const copy: LocalCopy = JSON.parse(json as string)
    copies.set(copy.id, { number: number as number, copy })
  }
  return copies
}

function updateCopy(open: OpenState, copy: LocalCopy, next: LocalCopy): void {
  const { target, share } = copy
  Object.assign(copy, next)

  if (next.target !== target || (share !== undefined && next.share?.id !== share.id)) open.groups = undefined
  else if (open.groups !== undefined && share === undefined && next.share !== undefined)
    addToGroup(open.groups, `in ${next.share.id}`, copy)
}

function groupKeysOf({ target, share }: LocalCopy): string[] {
  return share === undefined ? [`at ${target}`] : [`at ${target}`, `in ${share.id}`]
}

function addToGroups(groups: Map<string, LocalCopy[]>, copy: LocalCopy): void {
  for (const key of groupKeysOf(copy)) addToGroup(groups, key, copy)
}

function removeFromGroups(groups: Map<string, LocalCopy[]>, copy: LocalCopy): void {
  for (const key of groupKeysOf(copy)) {
    const rest = groups.get(key)?.filter(each => each !== copy) ?? []
    if (rest.length > 0) groups.set(key, rest)
    else groups.delete(key)
  }
}

function addToGroup(groups: Map<string, LocalCopy[]>, key: string, copy: LocalCopy): void {
  if (groups.get(key)?.push(copy) === undefined) groups.set(key, [copy])
}

function valuesOf(row: DownloadedFileRow): SQLInputValue[] {
  const { source, path, wanted, written } = row
  return [
    source,
    path === source ? null : path,
    pathKey(savedPathOf(row)),
    Number(isFolderRow(row)),
    Number(row.isRenamed),
    row.savedAs,
    wanted?.cid ?? null,
    wanted?.size ?? null,
    written?.cid ?? null,
    written?.size ?? null,
    written?.stamp ?? null,
    written?.digests ?? null,
    row.placing,
    row.origin,
    row.isUsers || row.adoption === undefined ? Number(row.isUsers) : ADOPTED[row.adoption],
    row.state,
    row.note
  ]
}

function rowOf(stored: StoredRow): DownloadedFileRow {
  const { source, path, wanted, cid } = stored
  return {
    source: source as string,
    path: (path ?? source) as string,
    isRenamed: stored.is_renamed === 1,
    savedAs: stored.saved_as as string | null,
    wanted: wanted === null ? null : { cid: wanted as string, size: stored.wanted_size as number },
    written:
      cid === null
        ? null
        : {
            cid: cid as string,
            size: stored.size as number,
            stamp: stored.stamp as string | null,
            digests: stored.digests as Uint8Array | null
          },
    placing: stored.placing as string | null,
    origin: stored.origin as FileAudience,
    isUsers: stored.is_users === 1,
    ...(stored.is_users === ADOPTED.copy && { adoption: 'copy' }),
    ...(stored.is_users === ADOPTED.original && { adoption: 'original' }),
    state: stored.state as RowState | null,
    note: stored.note as string | null
  }
}
