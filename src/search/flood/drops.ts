/**
 * The reasons why the engine drops a message, and why a hit of this node's search is not shown or its query
 * was not sent. `--explain` prints the counts for a search.
 */

/** The reasons why the engine drops a message or a hit. */
export type SearchDropReason =
  | 'not-neighbour'
  | 'malformed'
  | 'too-many-words'
  | 'over-rate'
  | 'sweep-over-rate'
  | 'duplicate'
  | 'carried-enough'
  | 'unknown-query'
  | 'unasked-hits'
  | 'unasked-report'
  | 'unasked-cancel'
  | 'cancelled'
  | 'hit-repeated'
  | 'hit-limit'
  | 'receipt-limit'
  | 'no-way-back'
  | 'no-budget'
  | 'send-rate'
  | 'send-failed'
  | 'rounds-full'
  | 'no-time'
  | 'no-report'

/** The reasons why the engine does not deliver a hit, named as in its counters. */
export type EngineHitDropReason = Extract<SearchDropReason, 'unasked-hits' | 'hit-limit' | 'cancelled'>

/**
 * The reasons why a received hit is not shown. `denied` is an exception: the hit is shown, and the provider
 * that denied having the file is listed last.
 */
export type HitDropReason =
  | EngineHitDropReason
  /** The hit arrived after the search stage that requested it had ended. */
  | 'late'
  | 'not-matching'
  /** The hit's only provider is this node, whose own index is authoritative. */
  | 'own'
  /** An existing result row already has all of the hit's information. */
  | 'repeated'
  /** The hit's result row already has the maximum number of providers. */
  | 'row-full'
  /** The result page was full. The hit is retained for the next page. */
  | 'limit'
  /**
   * The hit's sender has not been tested with a decoy query, and the search has found another peer that
   * returns fake hits.
   */
  | 'per-deliverer'
  /** The hit's sender returns hits for decoy queries, which match no real file. */
  | 'liar'
  /** The provider denies having the file. */
  | 'denied'

/**
 * The reasons why this node did not send a query to a neighbour. `no-report` means that it was sent, but no
 * report came back.
 */
export type QueryDropReason = Extract<
  SearchDropReason,
  'no-budget' | 'send-rate' | 'send-failed' | 'no-report'
>

/** The number of drops per reason. Reasons that did not occur are omitted. */
export type DropCounts<Reason extends string> = Partial<Record<Reason, number>>

/** Returns new counts in which `reason` is increased by `by`. */
export function addDropCount<Reason extends string>(
  counts: DropCounts<Reason> = {},
  reason: Reason,
  by: number
): DropCounts<Reason> {
  return { ...counts, [reason]: (counts[reason] ?? 0) + by }
}
