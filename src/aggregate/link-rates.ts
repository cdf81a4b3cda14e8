/**
 * What one neighbour may ask of us and we of it.
 */
import { StrikeWindow } from '../base/strike-window.ts'
import { TokenBucket } from '../base/token-bucket.ts'
import { MAX_REJECTED_MESSAGES, QUESTION_RATE, REJECTED_WINDOW_MS, SEND_RATE } from './constants.ts'

export type AggregateLinkRates = ReturnType<typeof linkRates>

export function linkRates(now: number) {
  return {
    received: new TokenBucket(QUESTION_RATE, now),
    sent: new TokenBucket(SEND_RATE, now),
    /** Messages that nobody wanted. So many of them are a strike. */
    unwelcome: new StrikeWindow(MAX_REJECTED_MESSAGES, REJECTED_WINDOW_MS, now)
  }
}
