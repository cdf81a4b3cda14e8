/**
 * The aggregate functions, and how each result is computed from a value summary.
 */
import { type Decimal, divideDecimal } from '../base/decimal.ts'
import type { ValueSummary } from '../wire/aggregate-message.ts'

export const AGGREGATE_FUNCTIONS = ['sum', 'count', 'mean', 'min', 'max'] as const
export type AggregateFunction = (typeof AGGREGATE_FUNCTIONS)[number]

/**
 * Computes the result of an aggregate function. `value` is null for the mean, min or max of no values.
 * `exact` is false if `divideDecimal` rounded it.
 */
export function computeAggregate(
  operation: AggregateFunction,
  summary: ValueSummary
): { value: Decimal | null; exact: boolean } {
  const { values, sum, min, max } = summary
  switch (operation) {
    case 'sum':
      return { value: sum, exact: true }
    case 'count':
      return { value: { unscaled: BigInt(values), scale: 0 }, exact: true }
    case 'mean':
      return values === 0 ? { value: null, exact: true } : divideDecimal(sum, values)
    case 'min':
      return { value: min, exact: true }
    case 'max':
      return { value: max, exact: true }
  }
}
