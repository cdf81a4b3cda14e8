/**
 * The rate limits for aggregate queries to and from one neighbour.
 */
import { StrikeWindow } from '../base/strike-window.ts'
import { TokenBucket } from '../base/token-bucket.ts'
import {
  AGGREGATE_QUERY_RATE,
  MAX_REJECTED_MESSAGES,
  QUERY_SEND_RATE,
  REJECTED_MESSAGES_WINDOW_MS
} from './constants.ts'

export type LinkRateLimiters = ReturnType<typeof linkRateLimiters>

export function linkRateLimiters(now: number) {
  return {
    received: new TokenBucket(AGGREGATE_QUERY_RATE, now),
    sent: new TokenBucket(QUERY_SEND_RATE, now),
    /** Counts a neighbour's rejected messages. Too many in one time window count as a protocol violation. */
    unwelcome: new StrikeWindow(MAX_REJECTED_MESSAGES, REJECTED_MESSAGES_WINDOW_MS, now)
  }
}
