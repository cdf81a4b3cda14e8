/**
 * Builds the catalog pages whose rows have changed. A page is a range of the index on key and rank:
 * src/wire/SPEC.md, "Pages".
 */
import type { PageBuildRequest } from '../../../node/network/library/ports.ts'
import type { Entry } from '../../../wire/entry.ts'
import { MAX_PAGE_ENTRIES } from '../../../wire/limits.ts'
import { encodePage, pageHash } from '../../../wire/page.ts'
import type { DatabaseFile } from '../database-file.ts'
import { cidKeyOf, joinPath, rowIdRangeOf, unescapeName } from './schema.ts'

const KEY_BITS = 48
const BUCKET_BITS = 16
/** Maximum catalog pages built in one transaction, which blocks all other changes to the index. */
const MAX_PAGES_PER_TASK = 200

/**
 * The SQL conditions that select a catalog page's rows: one for a page prefix that ends within the `key`
 * column's bits, and one for a prefix that extends into `rank`.
 */
const RANGES = ['key between ?1 and ?2 and rank >= 0', 'key = ?3 and rank between ?1 and ?2']
const ANNOUNCED = `(select is_paged from section where number = file.id >> 32) and key not in (select key from blocked)`

type EntryColumns = [
  share: string,
  folder: string | null,
  name: string,
  cid: string,
  size: number,
  mime: string,
  modified: number
]

/**
 * Marks as dirty the entry keys that a new `PageBuildRequest` adds to or removes from the catalog pages, and
 * deletes the replaced pages that are not in `keep`.
 */
export function applyBuildRequest(
  database: DatabaseFile,
  { sections, blocked, keep }: PageBuildRequest
): void {
  const switched = database
    .arrayRowStatement(`update section set is_paged = not is_paged
      where is_paged <> coalesce(id in (select value from json_each(?)), 0) returning number`)
    .all(JSON.stringify(sections)) as unknown as Array<[number]>
  for (const [number] of switched)
    database
      .sql('insert or ignore into dirty select key >> 32 from file where id between ? and ?')
      .run(...rowIdRangeOf(number))
  const before = new Set(
    database
      .sql('select key from blocked')
      .all()
      .map(({ key }) => key as number)
  )
  for (const key of before.symmetricDifference(new Set(blocked.map(cidKeyOf)))) {
    database
      .sql(before.has(key) ? 'delete from blocked where key = ?' : 'insert into blocked values (?)')
      .run(key)
    database.sql('insert or ignore into dirty values (cast(? as integer) >> 32)').run(key)
  }
  database
    .sql('delete from page where prefix is null and hash not in (select value from json_each(?))')
    .run(JSON.stringify(keep))
}

/**
 * @param from - the first bucket (range of entry keys) to consider
 * @returns the bucket at which to continue, unless all are done
 */
export function* buildPages(database: DatabaseFile, from: number): Generator<void, number | undefined> {
  const unvisited = ['']
  let built = 0
  let next: number | undefined
  for (let prefix = unvisited.pop(); prefix !== undefined; prefix = unvisited.pop()) {
    const [first, last] = rangeOf(prefix, BUCKET_BITS)
    if (!database.sql('select 1 from dirty where bucket between ? and ?').get(Math.max(first, from), last))
      continue
    if (built >= MAX_PAGES_PER_TASK && prefix.length <= BUCKET_BITS) {
      next = first
      break
    }
    const [range, bounds] = selectionOf(prefix)
    const overflows = database
      .sql(
        `select distinct key, rank from file where ${range} and ${ANNOUNCED} limit 1 offset ${MAX_PAGE_ENTRIES}`
      )
      .get(...bounds)
    if (overflows === undefined) {
      buildPage(database, prefix)
      built++
      yield
      continue
    }
    // When a catalog page splits, all its key buckets become dirty, because its unchanged entries need new
    // pages too.
    if (database.sql('update page set prefix = null where prefix = ?').run(prefix).changes > 0)
      database.sql(`insert or ignore into dirty select key >> 32 from file where ${range}`).run(...bounds)
    unvisited.push(`${prefix}1`, `${prefix}0`)
  }
  database.sql('delete from dirty where bucket >= ? and bucket < ?').run(from, next ?? 2 ** BUCKET_BITS)
  return next
}

function buildPage(database: DatabaseFile, prefix: string): void {
  const [range, bounds] = selectionOf(prefix)
  // Groups by key and rank to drop duplicates, because two shares with the same name may contain identical
  // entries.
  const rows = database
    .arrayRowStatement(`select s.name, d.path, f.name, f.cid, f.size, f.mime, f.modified
      from (select min(id) as id from file where ${range} and ${ANNOUNCED} group by key, rank)
      cross join file f using (id) cross join section s on s.number = f.id >> 32 left join folder d on d.id = f.folder`)
    .all(...bounds) as unknown as EntryColumns[]
  database.sql("update page set prefix = null where prefix >= ?1 and prefix < ?1 || '2'").run(prefix)
  if (rows.length === 0) return
  const entries = rows.map(([share, folder, stored, cid, size, mime, modified]): Entry => {
    const name = unescapeName(stored)
    return { cid, name, path: joinPath(share, joinPath(folder ?? '', name)), size, mime, modified }
  })
  const bytes = encodePage(entries)
  database
    .sql('insert into page values (?, ?, ?, ?, ?, ?) on conflict do update set prefix = excluded.prefix')
    .run(
      pageHash(bytes),
      prefix,
      entries.length,
      entries.reduce((sum, { size }) => sum + size, 0),
      entries.filter(({ mime }) => mime === 'inode/directory').length,
      bytes
    )
}

/** The condition for the rows whose key and rank begin with a prefix, and its parameters. */
function selectionOf(prefix: string): [range: string, bounds: number[]] {
  if (prefix.length <= KEY_BITS) return [RANGES[0] as string, rangeOf(prefix, KEY_BITS)]
  return [RANGES[1] as string, [...rangeOf(prefix.slice(KEY_BITS), KEY_BITS), rangeOf(prefix, KEY_BITS)[0]]]
}

/** Returns the range of `bits`-bit integers that start with a binary prefix. */
function rangeOf(prefix: string, bits: number): [first: number, last: number] {
  const padded = (bit: string): number => Number.parseInt(prefix.slice(0, bits).padEnd(bits, bit), 2)
  return [padded('0'), padded('1')]
}
