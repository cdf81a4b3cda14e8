/** The public interface of the network-wide aggregates module. */
export type { AggregateDrop, AggregateOutcome, AggregateStrike, EchoAction } from './actions.ts'
export * from './constants.ts'
export { EchoEngine } from './engine.ts'
export { AGGREGATE_FUNCTIONS, resultOf } from './operations.ts'
export { NO_VALUES, summarize } from './value-summary.ts'
