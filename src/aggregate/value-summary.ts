/**
 * Creates and combines value summaries.
 */
import { addDecimals, compareDecimals, type Decimal, ZERO } from '../base/decimal.ts'
import type { ValueSummary } from '../wire/aggregate-message.ts'

export const EMPTY_SUMMARY: ValueSummary = { values: 0, sum: ZERO, min: null, max: null }

export function summarize(values: Iterable<Decimal>): ValueSummary {
  let summary = EMPTY_SUMMARY
  for (const value of values)
    summary = addSummaries(summary, { values: 1, sum: value, min: value, max: value })
  return summary
}

export function addSummaries(a: ValueSummary, b: ValueSummary): ValueSummary {
  if (a.values === 0) return b
  if (b.values === 0) return a
  return {
    values: a.values + b.values,
    sum: addDecimals(a.sum, b.sum),
    min: extreme(a.min, b.min, -1),
    max: extreme(a.max, b.max, 1)
  }
}

/** Adds two equally long lists of summaries element by element. */
export function addSummaryLists(a: readonly ValueSummary[], b: readonly ValueSummary[]): ValueSummary[] {
  return a.map((summary, i) => addSummaries(summary, b[i] as ValueSummary))
}

function extreme(a: Decimal | null, b: Decimal | null, sign: 1 | -1): Decimal | null {
  if (a === null || b === null) return a ?? b
  return sign * compareDecimals(a, b) >= 0 ? a : b
}
