/**
 * Runs one step of a search of the file index. A search proceeds in rounds: each reads the index sections
 * from newest to oldest, and the next round reads the rows added meanwhile, so a file that moves during a
 * search is found. A cursor reveals nothing about excluded sections.
 */
import type { IdRange } from '../../../catalog/index.ts'
import type { RowSearch } from '../../../node/network/library/ports.ts'
import type { DatabaseFile } from '../database-file.ts'
import { indexFtsQuery } from './index-words.ts'
import { cidKeyOf, rowIdRangeOf, sectionOf, WITHHELD_ENTRY_RANK } from './schema.ts'
import { addedRowCountAt, type IndexSections, type LoadedSection, monotonicMicros } from './sections.ts'
import { type FileRowColumns, SELECT_ROWS, StoredRow } from './stored-row.ts'

/** Maximum candidates examined in one step, which takes about 10 ms. */
const MAX_CANDIDATES = 1_000
/** Rows read per query. Most steps reach their result limit long before they have examined all candidates. */
const ROWS_PER_QUERY = 100
/** The cost of visiting an index section that has a search candidate, counted in rows. */
const SECTION_COST = 10
const MAX_SECTIONS = 2 ** 21

/**
 * Cursor fields: an id that changes when row ids become invalid, the start and end of the period in which the
 * rows being searched were added, a row position, and its index section.
 */
const CURSOR = /^(\w+):(\w{1,11}):(\w{1,11}):(\w{1,7}):(.+)$/

/** Returns candidate ids in descending order, from `below` (exclusive) to `floor` (inclusive). */
type Candidates = (floor: number, below: number, limit: number) => number[]

/** @param run - an id that changes whenever row ids become invalid */
export function searchRows(
  database: DatabaseFile,
  sections: IndexSections,
  run: string,
  { query, cursor, includes, usesTags, visit }: RowSearch
): string | undefined {
  const candidates = candidatesOf(database, query.cids, indexFtsQuery(database, query, usesTags))
  const isIncluded = (section: LoadedSection | undefined): section is LoadedSection =>
    section !== undefined && !section.isDropped && includes(section.id)

  const nextBelow = (number: number): LoadedSection | undefined => {
    for (let below = rowIdRangeOf(number)[0]; ;) {
      const [id] = candidates(0, below, 1)
      if (id === undefined) return undefined

      const section = sections.getByNumber(sectionOf(id))
      if (isIncluded(section)) return section
      below = rowIdRangeOf(sectionOf(id))[0]
    }
  }

  let budget = MAX_CANDIDATES
  const examine = (section: LoadedSection, { floor, below }: IdRange): number | undefined => {
    const [base] = rowIdRangeOf(section.number)
    const ids = candidates(base + floor, base + below, Math.max(budget, 0) + 1)
    const examined = ids.slice(0, Math.max(budget, 0))
    budget -= examined.length

    for (let at = 0; at < examined.length; at += ROWS_PER_QUERY) {
      const rows = database
        .arrayRowStatement(`${SELECT_ROWS} where f.id in (select value from json_each(?)) and f.size between ? and ? and f.modified >= ?
          order by f.id desc`)
        .all(
          JSON.stringify(examined.slice(at, at + ROWS_PER_QUERY)),
          query.minSize,
          query.maxSize,
          query.newerThan
        )

      const rest = (rows as unknown as FileRowColumns[]).find(
        columns => !visit(new StoredRow(section, columns))
      )
      if (rest !== undefined) return rest[0] - base + 1
    }

    return ids.length > examined.length ? (ids.at(-1) as number) - base + 1 : undefined
  }

  const [, cursorRun, ...parts] = CURSOR.exec(cursor ?? '') ?? []
  let section = cursorRun === run ? sections.get(parts.pop() ?? '') : undefined
  // If the cursor's section has been dropped or hidden since, the search restarts.
  let [since = 0, until = monotonicMicros(), below = Infinity] = isIncluded(section)
    ? parts.map(part => Number.parseInt(part, 36) || 0)
    : []
  if (!isIncluded(section)) section = nextBelow(MAX_SECTIONS)

  for (;;) {
    for (; section !== undefined; section = nextBelow(section.number), below = Infinity) {
      const rest = examine(section, {
        floor: addedRowCountAt(section, since) + 1,
        below: Math.min(below, addedRowCountAt(section, until) + 1)
      })
      if (rest !== undefined)
        return [run, ...[since, until, rest].map(each => each.toString(36)), section.id].join(':')
      budget -= SECTION_COST
    }

    const hasNewRows = sections
      .all()
      .some(each => addedRowCountAt(each, until) < each.added && isIncluded(each))
    if (!hasNewRows) return undefined

    since = until
    until = monotonicMicros()
    section = nextBelow(MAX_SECTIONS)
  }
}

function candidatesOf(
  database: DatabaseFile,
  cids: readonly string[],
  match: string | undefined
): Candidates {
  // Passes the limits as BigInts, because FTS5 ignores a rowid limit that is not an integer.
  const select = (sql: string, ...values: string[]): Candidates => {
    const statement = database.arrayRowStatement(sql)
    return (floor, below, limit) =>
      (statement.all(...values, BigInt(floor), BigInt(below), limit) as unknown as Array<[number]>).map(
        ([id]) => id
      )
  }
  if (cids.length > 0)
    return select(
      `select id from file where key in (select value from json_each(?)) and rank > ${WITHHELD_ENTRY_RANK}
        and +id >= ? and +id < ? order by +id desc limit +?`,
      JSON.stringify(cids.map(cidKeyOf))
    )
  return match === undefined
    ? select('select id from file where id >= ? and id < ? and withheld is null order by id desc limit +?')
    : select(
        'select rowid from words where words match ? and rowid >= ? and rowid < ? order by rowid desc limit +?',
        match
      )
}
