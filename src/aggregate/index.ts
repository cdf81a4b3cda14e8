/** The public interface of the network-wide aggregates module. */
export type {
  AggregateDropReason,
  AggregateOutcome,
  AggregateStrikeReason,
  AggregationAction
} from './actions.ts'
export * from './constants.ts'
export { AggregationEngine } from './engine.ts'
export { AGGREGATE_FUNCTIONS, computeAggregate } from './operations.ts'
export { EMPTY_SUMMARY, summarize } from './value-summary.ts'
