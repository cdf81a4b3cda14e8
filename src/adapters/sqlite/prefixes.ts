/**
 * Bounds the cost of prefix queries. FTS5 reads every occurrence of a prefix before it returns the first row,
 * but reads whole words lazily.
 */
import { prefixOf } from '../../catalog/index.ts'
import type { PreparedStatements } from './statements.ts'

/** The number of occurrences of a prefix that FTS5 merges in a few ms. */
export const MAX_PREFIX_OCCURRENCES = 10_000
const MAX_COMPLETIONS = 24
/** The maximum number of a query's prefixes that are used to narrow its candidates. */
const MAX_PREFIXES = 4
const LAST_CHARACTER = '\u{10ffff}'

/**
 * Returns the index terms to look up for each prefix in `words`. Prefixes that are expensive to look up are
 * omitted.
 */
export function expandCheapPrefixes(
  sql: Pick<PreparedStatements, 'occurrence'>,
  words: readonly string[]
): Map<string, string[]> {
  const prefixes = words.filter(word => prefixOf(word) !== undefined).sort((a, b) => b.length - a.length)
  const cheap = new Map<string, string[]>()
  for (const word of prefixes.slice(0, MAX_PREFIXES)) {
    const prefix = prefixOf(word) as string
    const isRare = sql.occurrence.get(prefix, prefix + LAST_CHARACTER, MAX_PREFIX_OCCURRENCES) === undefined
    const choice = isRare ? [word] : completionsOf(sql, prefix)
    if (choice.length <= MAX_COMPLETIONS) cheap.set(word, choice)
  }
  return cheap
}

/** Returns the indexed words that start with a prefix, up to `MAX_COMPLETIONS` + 1. */
function completionsOf(sql: Pick<PreparedStatements, 'occurrence'>, prefix: string): string[] {
  const words: string[] = []
  for (let from = prefix; words.length <= MAX_COMPLETIONS; from = `${words.at(-1)}\x01`) {
    const row = sql.occurrence.get(from, prefix + LAST_CHARACTER, 0)
    if (row === undefined) break
    words.push(row.term as string)
  }
  return words
}
