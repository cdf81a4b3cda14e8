/**
 * Renders the node's counters with their units.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import type { Stats } from '../../node/api/api.ts'
import { table } from './table.ts'
import { formatCount } from './units.ts'

/** The unit of a counter, by the first pattern that matches its part and name. */
const UNITS: ReadonlyArray<[pattern: RegExp, singular: string, plural?: string]> = [
  [/^index server$/, 'role'],
  [/ (?:subscribers|servers|providers|liar|incomplete|partial)$/, 'peer'],
  [/topics/, 'topic'],
  [/^shares count/, 'share'],
  [/^(?:shares|tags|text) |files$/, 'file'],
  [/entries$|own-waiting/, 'entry', 'entries'],
  [/words$/, 'word'],
  [/pairs$/, 'pair'],
  [/records$/, 'record'],
  [/^connections /, 'connection'],
  [/^links /, 'link'],
  [/ (?:push-)?heads$/, 'announcement'],
  [/^search (?:query|duplicate)/, 'query', 'queries'],
  [/^/, 'message']
]

/** @param withZeros - whether to include the counters that have not counted anything */
export function statsTable(stats: Stats, withZeros: boolean): string {
  const rows = Object.entries(stats).flatMap(([part, counts]) =>
    Object.entries(counts)
      .sort(([a], [b]) => sortKeyOf(a).localeCompare(sortKeyOf(b)))
      .flatMap(([what, value]) => (value !== 0 || withZeros ? { part, what, value } : []))
  )

  return table(rows, [
    { title: 'PART', cellText: ({ part }) => part },
    { title: 'COUNTER', cellText: ({ what }) => what },
    { title: 'VALUE', cellText: ({ part, what, value }) => valueText(`${part} ${what}`, value) }
  ])
}

/** Keeps the two directions of a protocol together. */
function sortKeyOf(counter: string): string {
  return counter.replace(/^(sent|received) (.*)/, '$2 $1')
}

function valueText(counter: string, value: number): string {
  if (/^traffic |\bbytes\b/.test(counter)) return formatBytes(value)

  const [, singular = '', plural] = UNITS.find(([pattern]) => pattern.test(counter)) ?? []
  if (singular === 'role') return value === 0 ? 'no' : 'yes'
  return formatCount(value, singular, plural)
}
