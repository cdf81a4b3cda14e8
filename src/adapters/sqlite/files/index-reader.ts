/**
 * Read queries for the rows and folders of the file index. No statement stays open while a caller awaits or
 * writes.
 */
import { randomBytes } from 'node:crypto'
import type { SQLInputValue } from 'node:sqlite'
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import {
  buildDirectory,
  commonFolderOf,
  isShardedLegacy,
  shardAt,
  shardPath,
  shardsLeadingTo
} from '../../../content/index.ts'
import type {
  FileIndex,
  FileRow,
  FolderMatch,
  FolderRow,
  IndexSection,
  RowSearch
} from '../../../node/network/library/ports.ts'
import { entriesIn } from './folder-nodes.ts'
import { IndexStorage, type StorageOptions } from './index-storage.ts'
import { searchRows } from './row-search.ts'
import {
  cidKeyOf,
  escapeName,
  rowIdRangeOf,
  sectionOf,
  splitPath,
  TAGS_UNREAD,
  unescapeName,
  WITHHELD_ENTRY_RANK
} from './schema.ts'
import { IndexSections, type LoadedSection } from './sections.ts'
import { type FileRowColumns, SELECT_ROWS, StoredRow } from './stored-row.ts'

const GROUP_ROWS = 500
/**
 * Maximum rows read per query for one cid. A single index section may have a million files with the same cid.
 */
const CID_BATCH_ROWS = 16
/** A scan reads all rows of a folder in one query, unless the folder has more than this many. */
const MAX_FOLDER_ROWS = 500
const MAX_CACHED_FOLDERS = 32
/**
 * Among folders other than albums and photo folders, those shared this long before a section's latest are no
 * longer new.
 */
const NEW_FOLDERS_MS = 7 * 24 * 3_600_000
/** Prefix of every folder cid. Most lookups are for small files, whose cids have another codec. */
const DAG_PB_PREFIX = 'bafybei'
const FOLDER_ID = '(select id from folder where section = ? and path = ?)'
const KEY_ROWS = `${SELECT_ROWS} where f.key = ? and f.rank > ${WITHHELD_ENTRY_RANK}`
const WITH_KEY = `${KEY_ROWS} limit ${CID_BATCH_ROWS}`
const WITH_KEY_ELSEWHERE = `${KEY_ROWS} and f.id >> 32 not in (select value from json_each(?)) limit ${CID_BATCH_ROWS}`
const NAMES = [
  `select name from file where folder = ?1 and name >= ?2 and name <> '' and withheld is null order by name`,
  `select name from folder where parent = ?1 and name >= ?2 and files > 0 order by name`,
  `select name || '/' from folder where parent = ?1 and name || '/' >= ?2 and files > 0 order by name || '/'`
]
  .map(each => `select * from (${each} limit ${GROUP_ROWS})`)
  .join(' union ')

export class IndexReader {
  protected readonly storage: IndexStorage
  protected readonly known = new IndexSections()
  readonly #lostListeners: Array<() => void> = []
  /**
   * The rows of recently scanned folders by path, cached until the next write. Undefined for a folder that
   * has more than `MAX_FOLDER_ROWS`.
   */
  readonly #scanned = new Map<string, Map<string, StoredRow> | undefined>()
  #run = randomBytes(4).toString('hex')

  /** @param path - the database file, or undefined for an in-memory index */
  constructor(path: string | undefined, options: StorageOptions) {
    this.storage = new IndexStorage(path, {
      ...options,
      onCorrupt: (aside, error) => {
        this.known.clear()
        this.#scanned.clear()
        this.#run = randomBytes(4).toString('hex')
        options.onCorrupt(aside, error)
        for (const listener of this.#lostListeners) listener()
      }
    })
  }

  onDatabaseReset(listener: () => void): void {
    this.#lostListeners.push(listener)
  }

  section(id: string): IndexSection | undefined {
    return this.known.get(id)
  }

  sections(): IndexSection[] {
    return this.known.all().filter(({ isDropped }) => !isDropped)
  }

  row(id: string, path: string): FileRow | undefined {
    return this.rowIn(this.known.get(id), path)
  }

  rowInScan(id: string, path: string): FileRow | undefined {
    const section = this.known.get(id)
    if (section === undefined) return undefined
    const [folder] = splitPath(path)
    const key = `${id}/${folder}`
    if (!this.#scanned.has(key)) {
      if (this.#scanned.size >= MAX_CACHED_FOLDERS) this.#scanned.clear()
      const rows = this.#selectRows(
        section,
        `f.folder = ${FOLDER_ID} limit ${MAX_FOLDER_ROWS + 1}`,
        section.number,
        folder
      )
      this.#scanned.set(
        key,
        rows.length > MAX_FOLDER_ROWS ? undefined : new Map(rows.map(row => [row.path, row]))
      )
    }
    const rows = this.#scanned.get(key)
    return rows === undefined ? this.rowIn(section, path) : rows.get(path)
  }

  *rowsBelow(id: string, path: string, skips: (id: number) => boolean = () => false): Generator<FileRow[]> {
    const section = this.known.get(id)
    if (section === undefined) return
    for (const ids of this.#idsBelow(section, path)) {
      const wanted = ids.filter(each => !skips(each))
      yield wanted.length === 0
        ? []
        : this.#selectRows(section, 'f.id in (select value from json_each(?))', JSON.stringify(wanted))
    }
  }

  *withheldRows(id: string): Generator<FileRow> {
    const section = this.known.get(id)
    if (!section?.withheld) return
    const [first, last] = rowIdRangeOf(section.number)
    for (let after: number | undefined = first; after !== undefined;) {
      const where = `f.withheld is not null and f.id > ? and f.id <= ? order by f.id limit 100`
      const rows = this.#selectRows(section, where, after, last)
      yield* rows
      after = rows.at(-1)?.id
    }
  }

  untaggedRows(id: string, afterId: number, limit: number): FileRow[] {
    const section = this.known.get(id)
    if (section === undefined) return []
    const [first, last] = rowIdRangeOf(section.number)
    const where = `f.tags = '${TAGS_UNREAD}' and f.id > ? and f.id <= ? order by f.id limit +?`
    return this.#selectRows(section, where, Math.max(first, afterId), last, limit)
  }

  links(id: string): Array<{ path: string; place: string }> {
    const section = this.known.get(id)
    if (section === undefined) return []
    const rows = this.select<[string, string, string]>(
      `select iif(d.path = '', '', d.path || '/'), f.name, f.place from file f cross join folder d on d.id = f.folder
        where f.place is not null and f.id between ? and ?`,
      ...rowIdRangeOf(section.number)
    )
    return rows.map(([folder, name, place]) => ({ path: folder + unescapeName(name), place }))
  }

  rowsAt(absolute: string): FileRow[] {
    return this.known
      .containing(absolute)
      .flatMap(([section, path]) => (!section.isDropped && this.rowIn(section, path)) || [])
  }

  *rowsWithCid(cid: string): Generator<FileRow> {
    const key = cidKeyOf(cid)
    for (const visited = new Set<number>(); ;) {
      const rows =
        visited.size === 0
          ? this.select<FileRowColumns>(WITH_KEY, key)
          : this.select<FileRowColumns>(WITH_KEY_ELSEWHERE, key, JSON.stringify([...visited]))
      for (const columns of rows) {
        visited.add(sectionOf(columns[0]))
        const section = this.known.getByNumber(sectionOf(columns[0]))
        if (section?.isDropped === false && columns[3] === cid) yield new StoredRow(section, columns)
      }
      if (rows.length < CID_BATCH_ROWS) return
    }
  }

  search(search: RowSearch): string | undefined {
    const run = this.#run
    const cursor = this.storage.read(undefined, database => searchRows(database, this.known, run, search))
    if (run !== this.#run) throw new Error('the file index was damaged, and is being rebuilt')
    return cursor
  }

  folder(id: string, path: string): FolderRow | undefined {
    const [row] = this.select<[string | null, number, number, number, number | null]>(
      "select cid, files, size, modified, has_audio from folder where section = ? and path = ? and (files > 0 or path = '')",
      this.#getSectionNumber(id),
      path
    )
    if (row === undefined) return undefined

    const [cid, files, size, modified, audio] = row
    const isSummarised = cid !== null && audio !== null
    return { cid: cid || undefined, files, size, modified, ...(isSummarised && { hasAudio: audio === 1 }) }
  }

  *folders(id: string): Generator<string[]> {
    const sql = `select path from folder where section = ? and path > ? order by path limit ${GROUP_ROWS}`
    yield ['']
    for (let after: string | undefined = ''; after !== undefined;) {
      const paths: string[] = this.select<[string]>(sql, this.#getSectionNumber(id), after).flat()
      yield paths
      after = paths[GROUP_ROWS - 1]
    }
  }

  newestFolders(id: string, limit: number): Array<[path: string, since: number]> {
    const section = this.#getSectionNumber(id)
    const dated = 'from folder where section = ? and is_media = ? and since is not null and files > 0'
    const newest = `select path, since ${dated} order by since desc limit +?`
    const media = this.select<[string, number]>(newest, section, 1, limit)
    const [[, latest] = []] = this.select<[string, number]>(newest, section, 0, 1)
    if (latest === undefined) return media

    // A folder that contains the first and the last path contains all paths between them.
    const [[first, last] = []] = this.select<[string | null, string | null]>(
      `select min(path || '/'), max(path || '/') ${dated} and since > ?`,
      section,
      0,
      latest - NEW_FOLDERS_MS
    )
    if (!first || !last) return media

    const common = commonFolderOf(first.slice(0, -1), last.slice(0, -1))
    const folders = new Map(media)
    folders.set(common, Math.max(latest, folders.get(common) ?? 0))
    return [...folders].sort(([, a], [, b]) => b - a).slice(0, limit)
  }

  hasFolderNamed(id: string, name: string): boolean {
    const sql = "select 1 from folder where name = ? and section = ? and files > 0 and path <> '' limit 1"
    return this.select(sql, escapeName(name), this.#getSectionNumber(id)).length > 0
  }

  *names(id: string, folder: string, from: string): Generator<string> {
    const [[folderId] = []] = this.select<[number]>(
      FOLDER_ID.slice(1, -1),
      this.#getSectionNumber(id),
      folder
    )
    for (let next: string | undefined = escapeName(from); folderId !== undefined && next !== undefined;) {
      const names: string[] = this.select<[string]>(
        `${NAMES} order by 1 limit ${GROUP_ROWS}`,
        folderId,
        next
      ).flat()
      next = names.length === GROUP_ROWS ? names.pop() : undefined
      yield* names.map(unescapeName)
    }
  }

  *foldersWithCid(cid: string): Generator<FolderMatch> {
    if (!cid.startsWith(DAG_PB_PREFIX)) return
    const rows = this.select<[number, string, number]>(
      `select section, path, dag_size from folder where id in (select min(id) from folder where cid = ?1 group by section)
        union all select section, path, earlier_dag_size from folder where earlier = ?1 and cid is not null`,
      cid
    )
    for (const [number, path, dagSize] of rows) {
      const section = this.known.getByNumber(number)
      if (section?.isDropped === false) yield { section: section.id, path, dagSize }
    }
  }

  async directoryNodes(
    { section, path }: FolderMatch,
    cid: string,
    slots?: readonly number[]
  ): Promise<Uint8Array[] | undefined> {
    const current = (): [id: number, isEarlier: number, isSharded: number] | undefined =>
      this.select<[number, number, number]>(
        'select id, cid <> ?3, is_sharded from folder where section = ?1 and path = ?2 and cid is not null and ?3 in (cid, earlier)',
        this.#getSectionNumber(section),
        path,
        cid
      )[0]
    const [id, isLegacy, isSharded] = current() ?? []
    if (id === undefined) return undefined
    if (isSharded && !isLegacy) {
      const nodes = await this.#readShards(id, slots)
      return current() && nodes
    }
    // Another thread may commit between two statements, so the rebuilt cid is checked below.
    const entries = this.storage.read([], database =>
      current() ? entriesIn(database, id, Boolean(isLegacy)) : []
    )
    const built = buildDirectory(entries, isLegacy ? isShardedLegacy : undefined)
    if (built.cid !== cid) return undefined
    return slots === undefined ? built.nodes : shardAt(built.nodes, slots)
  }

  builtNodes(section: string, path: string, names: Iterable<string>): ReturnType<FileIndex['builtNodes']> {
    const [id, cid, dagSize, isSharded] =
      this.select<[number, string | null, number, number]>(
        'select id, cid, dag_size, is_sharded from folder where section = ? and path = ?',
        this.#getSectionNumber(section),
        path
      )[0] ?? []
    if (id === undefined || !(cid || isSharded)) return { nodes: [], dagSize: undefined }

    const nodes = isSharded
      ? shardsLeadingTo(names, slots => this.builtShard(section, path, slots))
      : buildDirectory(this.storage.read([], database => entriesIn(database, id, false))).nodes
    return { nodes, dagSize: cid ? dagSize : undefined }
  }

  builtShard(section: string, path: string, slots: readonly number[]): Uint8Array | undefined {
    const sql = `select bytes from shard where folder = ${FOLDER_ID} and slots = ?`
    return this.select<[Uint8Array]>(sql, this.#getSectionNumber(section), path, shardPath(slots))[0]?.[0]
  }

  /** Clears the cached rows of scanned folders. Must be called after each write. */
  protected clearScanCache(): void {
    this.#scanned.clear()
  }

  protected select<Row>(sql: string, ...values: SQLInputValue[]): Row[] {
    return this.storage.read(
      [],
      database => database.arrayRowStatement(sql).all(...values) as unknown as Row[]
    )
  }

  protected rowIn(section: LoadedSection | undefined, path: string): StoredRow | undefined {
    const [folder, name] = splitPath(path)
    const where = `f.folder = ${FOLDER_ID} and f.name = ?`
    return section && this.#selectRows(section, where, section.number, folder, escapeName(name))[0]
  }

  #selectRows(section: LoadedSection, where: string, ...values: SQLInputValue[]): StoredRow[] {
    return this.select<FileRowColumns>(`${SELECT_ROWS} where ${where}`, ...values).map(
      columns => new StoredRow(section, columns)
    )
  }

  #getSectionNumber(id: string): number {
    return this.known.get(id)?.number ?? 0
  }

  *#idsBelow(section: LoadedSection, path: string): Generator<number[]> {
    const { number } = section
    if (path === '') {
      const [first, last] = rowIdRangeOf(number)
      for (let after: number | undefined = first; after !== undefined;) {
        const sql = `select id from file where id > ? and id <= ? order by id limit ${GROUP_ROWS}`
        const ids: number[] = this.select<[number]>(sql, after, last).flat()
        yield ids
        after = ids[GROUP_ROWS - 1]
      }
      return
    }
    const row = this.rowIn(section, path)
    if (row !== undefined) yield [row.id]
    // The range from `path/` to `path0` selects all subfolders, because `0` follows `/` in ASCII.
    const folders = this.select<[number]>(
      `select id from folder where section = ?1 and path = ?2
        union all select id from folder where section = ?1 and path > ?2 || '/' and path < ?2 || '0'`,
      number,
      path
    )
    for (const [folder] of folders)
      for (let after: string | undefined = ''; after !== undefined;) {
        const sql = `select id, name from file where folder = ? and name > ? order by name limit ${GROUP_ROWS}`
        const files: Array<[number, string]> = this.select(sql, folder, after)
        yield files.map(([id]) => id)
        after = files[GROUP_ROWS - 1]?.[1]
      }
  }

  /** Returns the directory shard at `slots`, or else all shards of the folder in breadth-first order. */
  async #readShards(folder: number, slots: readonly number[] | undefined): Promise<Uint8Array[]> {
    if (slots !== undefined)
      return this.select<[Uint8Array]>(
        'select bytes from shard where folder = ? and slots = ?',
        folder,
        shardPath(slots)
      ).flat()
    const sql = `select slots, bytes from shard where folder = ? and slots >= ? order by slots limit ${GROUP_ROWS}`
    const shards: Array<[string, Uint8Array]> = []
    for (let from: string | undefined = ''; from !== undefined; await yieldToOthers()) {
      const batch: Array<[string, Uint8Array]> = this.select(sql, folder, from)
      from = batch.length === GROUP_ROWS ? batch.pop()?.[0] : undefined
      shards.push(...batch)
    }
    return shards.sort(([a], [b]) => a.length - b.length).map(([, bytes]) => bytes)
  }
}
