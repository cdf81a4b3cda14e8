/**
 * Validates aggregate requests, and converts their outcomes to API answers.
 */
import { AGGREGATE_FUNCTIONS, type AggregateOutcome, computeAggregate } from '../../../aggregate/index.ts'
import { type Decimal, formatDecimal } from '../../../base/decimal.ts'
import type { ValueSummary } from '../../../wire/aggregate-message.ts'
import { MAX_AGGREGATE_WAIT_MS } from '../../../wire/limits.ts'
import type { AggregateAnswer, AggregateOperation, AggregateRequest } from '../../api/api.ts'
import { badInputError } from '../../api/errors.ts'
import { checkValueName, DEFAULT_VALUE_NAME } from './named-values.ts'

/** The default timeout of an aggregate query, in ms: enough for 64 hops of 100 ms each. */
export const DEFAULT_AGGREGATE_TIMEOUT_MS = 10_000

export interface CheckedAggregate {
  op: AggregateOperation
  name: string
  audit: boolean
  timeoutMs: number
}

/** The outcome of an aggregate query for one value name. */
export interface ValueNameOutcome {
  outcome: AggregateOutcome
  /** The position of the name in the query. */
  index: number
  /** The time at which the query finished, in ms. */
  at: number
  /** The duration of the query, in ms. */
  elapsedMs: number
}

/** @throws NodeError `bad-input` that names the field, the invalid value and a valid example */
export function checkAggregate(request: AggregateRequest): CheckedAggregate {
  const { op, audit = false, timeoutMs = DEFAULT_AGGREGATE_TIMEOUT_MS } = request
  if (!AGGREGATE_FUNCTIONS.includes(op)) {
    throw badInputError('op', `op must be one of ${AGGREGATE_FUNCTIONS.join(', ')}; got "${op}"`)
  }
  const name = checkValueName(request.name ?? DEFAULT_VALUE_NAME)
  if (op === 'count' && (name === 'files' || name === 'bytes')) {
    throw badInputError(
      'name',
      `${name} is built in, with one value per node: use "sum ${name}" for the total, or "count nodes" to count nodes`
    )
  }
  if (!Number.isInteger(timeoutMs) || timeoutMs < 1 || timeoutMs > MAX_AGGREGATE_WAIT_MS) {
    const message = `timeoutMs must be a whole number from 1 to ${MAX_AGGREGATE_WAIT_MS}, such as ${DEFAULT_AGGREGATE_TIMEOUT_MS}; got ${timeoutMs}`
    throw badInputError('timeoutMs', message)
  }
  return { op, name, audit, timeoutMs }
}

export function buildAggregateAnswer(
  request: CheckedAggregate,
  nameOutcome: ValueNameOutcome,
  now: number
): AggregateAnswer {
  const { op, name } = request
  const { outcome, index, at, elapsedMs } = nameOutcome
  const { failed, moreFailed } = outcome
  const { value, exact } = computeAggregate(op, outcome.figures[index] as ValueSummary)
  const answer: AggregateAnswer = {
    op,
    name,
    value: formatOrNull(value),
    exact,
    nodes: outcome.nodes,
    trusted: outcome.trusted,
    missing: [...new Set(failed.map(({ to }) => to))],
    complete: failed.length + moreFailed === 0,
    failedLinks: failed.map(({ from, to, reason }) => ({ from, to, reason })),
    moreFailedLinks: moreFailed,
    elapsedMs: Math.round(elapsedMs),
    ageMs: Math.max(0, Math.round(now - at))
  }
  if (request.audit) {
    answer.contributions = outcome.contributions
      .map(({ peer, figures }) => {
        const summary = figures[index] as ValueSummary
        return {
          peerId: peer,
          values: summary.values,
          value: formatOrNull(computeAggregate(op, summary).value)
        }
      })
      .sort((a, b) => (a.peerId < b.peerId ? -1 : 1))
  }
  return answer
}

function formatOrNull(value: Decimal | null): string | null {
  return value === null ? null : formatDecimal(value)
}
