/**
 * Rates and limits of network-wide aggregate questions. The limits of the wire format are in wire/limits.ts.
 */
import type { BucketRate } from '../base/token-bucket.ts'
import { MAX_QUESTION_MS } from '../wire/limits.ts'

/** Rate limit for questions from one neighbour. It is low because each question costs two messages per link across the network. */
export const QUESTION_RATE: Readonly<BucketRate> = { perSecond: 1, burst: 50 }
/**
 * Rate limit for questions sent to one neighbour: the same burst but a slower refill, so that network jitter cannot exceed its
 * limit.
 */
export const SEND_RATE: Readonly<BucketRate> = { perSecond: 0.8, burst: 50 }
/** A neighbour gets a strike when it sends more than this many rate-limited or unsolicited messages in one window. */
export const MAX_REJECTED_MESSAGES = 200
export const REJECTED_WINDOW_MS = 10_000

/** Time subtracted from a child's deadline in addition to the link's round trip, in ms. Covers queues, ticks and signature checks. */
export const LINK_SLACK_MS = 50
/**
 * Assumed round-trip time of a link that has not been measured yet, in ms. An estimate: 75 ms is typical between home
 * connections.
 */
export const UNMEASURED_RTT_MS = 200

/**
 * Capacity and lifetime of the table of seen questions, which prevents double counting. Entries last at least as long as a
 * question can.
 */
export const SEEN_QUESTIONS = 16_384
export const SEEN_QUESTION_MS = MAX_QUESTION_MS
/** Maximum questions in progress on this node. Each may hold one frame's worth of contributions. */
export const MAX_OPEN_QUESTIONS = 256

/** Maximum disconnected neighbours whose rate limits are retained, because reconnecting must not refill a bucket. */
export const MAX_DEPARTED_PEERS = 256
export const DEPARTED_PEER_MS = 60_000
