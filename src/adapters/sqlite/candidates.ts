/**
 * The entries that one step of a search examines, by descending row id. Rules: docs/decisions/006.
 */

import type { IdRange, ParsedQuery } from '../../catalog/index.ts'
import { cidToBytes } from '../../wire/ids.ts'
import { expandCheapPrefixes } from './prefixes.ts'
import { buildFtsQuery } from './row-words.ts'
import type { EntryRow, PreparedStatements } from './statements.ts'

/** The maximum number of entries examined in one step: about 10 ms if each must be split into words. */
const MAX_CANDIDATES = 2_000

export interface CandidateRows {
  /** The candidates that pass the size and time filters. */
  rows: EntryRow[]
  /** The lowest row id that was examined; undefined if there are no candidates below it. */
  last: number | undefined
}

/**
 * @param wanted - reduces the maximum number of candidates, for queries that nearly every candidate matches
 */
export function searchCandidates(
  sql: PreparedStatements,
  query: ParsedQuery,
  providers: readonly number[] | undefined,
  { floor, below }: IdRange,
  wanted = MAX_CANDIDATES
): CandidateRows {
  const limit = Math.min(MAX_CANDIDATES, wanted)
  const ids = candidateIds(sql, query, providers, [below, limit + 1]).filter(id => id >= floor)
  const examined = ids.slice(0, limit)
  const rows = sql.fitting.all(JSON.stringify(examined), query.minSize, query.maxSize, query.newerThan)
  return {
    rows: rows as unknown as EntryRow[],
    last: ids.length > examined.length ? examined.at(-1) : undefined
  }
}

function candidateIds(
  sql: PreparedStatements,
  query: ParsedQuery,
  providers: readonly number[] | undefined,
  range: [below: number, limit: number]
): number[] {
  const idsOf = (rows: unknown): number[] => (rows as Array<[number]>).map(([id]) => id)
  if (query.cids.length > 0)
    return [...new Set(query.cids)]
      .flatMap(cid => idsOf(sql.idsByCid.all(cidToBytes(cid), ...range)))
      .sort((a, b) => b - a)
  const text = buildFtsQuery(query, providers, expandCheapPrefixes(sql, query.words))
  return idsOf(text === undefined ? sql.ids.all(...range) : sql.idsByWords.all(text, ...range))
}

/**
 * Returns the entry rows with a cid. If there are thousands, returns only some, but at least one per
 * provider.
 *
 * @param providers - an upper bound on the number of providers in the store
 */
export function rowsByCid(sql: PreparedStatements, cid: string, providers: number): EntryRow[] {
  const bytes = cidToBytes(cid)
  const rows = sql.byCid.all(bytes, MAX_CANDIDATES) as unknown as EntryRow[]
  // Skips the `firstsByCid` query if possible, because it reads every row with the cid, and this node's own
  // store may have a million.
  if (rows.length < MAX_CANDIDATES || providers === 1) return rows
  const firsts = sql.firstsByCid.all(bytes) as unknown as EntryRow[]
  const ids = new Set(rows.map(([id]) => id))
  return [...rows, ...firsts.filter(([id]) => !ids.has(id))]
}
