/** What other parts may use of questions to the whole network. */
export type { AggregateDrop, AggregateOutcome, AggregateStrike, EchoAction } from './actions.ts'
export * from './constants.ts'
export { EchoEngine } from './engine.ts'
export { AGGREGATE_FUNCTIONS, resultOf } from './operations.ts'
export { NO_VALUES, summarize } from './value-summary.ts'
