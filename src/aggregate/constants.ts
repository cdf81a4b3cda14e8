/**
 * Rates and limits of network-wide aggregate queries ("questions" in the protocol). The limits of the wire
 * format are in wire/limits.ts.
 */
import type { BucketRate } from '../base/token-bucket.ts'
import { MAX_AGGREGATE_WAIT_MS } from '../wire/limits.ts'

/**
 * Rate limit for aggregate queries from one neighbour. It is low because each query costs two messages per
 * link across the network.
 */
export const AGGREGATE_QUERY_RATE: Readonly<BucketRate> = { perSecond: 1, burst: 50 }
/**
 * Rate limit for aggregate queries sent to one neighbour. It has the burst of `AGGREGATE_QUERY_RATE` but
 * refills more slowly, so that network jitter does not push this node over the neighbour's limit.
 */
export const QUERY_SEND_RATE: Readonly<BucketRate> = { perSecond: 0.8, burst: 50 }
/**
 * A neighbour gets a strike when it sends more than this many rate-limited or unsolicited messages in one
 * window.
 */
export const MAX_REJECTED_MESSAGES = 200
export const REJECTED_MESSAGES_WINDOW_MS = 10_000

/**
 * Time subtracted from a forwarded aggregate query's time limit in addition to the link's round trip, in ms.
 * Covers queues, ticks and signature checks.
 */
export const PER_HOP_MARGIN_MS = 50
/**
 * Assumed round-trip time of a link that has not been measured yet, in ms. An estimate: 75 ms is typical
 * between home connections.
 */
export const DEFAULT_RTT_MS = 200

/**
 * Capacity and lifetime of the table of seen aggregate queries, which prevents double counting. The lifetime
 * covers the longest allowed query.
 */
export const MAX_SEEN_QUERIES = 16_384
export const SEEN_QUERY_TTL_MS = MAX_AGGREGATE_WAIT_MS
/** Maximum aggregate queries in progress on this node. Each may hold one frame's worth of contributions. */
export const MAX_PENDING_QUERIES = 256

/**
 * Maximum disconnected neighbours whose rate limits are retained, because reconnecting must not reset a rate
 * limit.
 */
export const MAX_DEPARTED_PEERS = 256
export const DEPARTED_PEER_TTL_MS = 60_000
