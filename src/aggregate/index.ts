/** The public interface of the network-wide aggregates module. */
export type { AggregateDropReason, AggregateOutcome, AggregateStrikeReason, EchoAction } from './actions.ts'
export * from './constants.ts'
export { EchoEngine } from './engine.ts'
export { AGGREGATE_FUNCTIONS, resultOf } from './operations.ts'
export { EMPTY_SUMMARY, summarize } from './value-summary.ts'
