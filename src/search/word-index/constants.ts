/**
 * The constants of the word index. The wire limits are in wire/limits.ts.
 */
import type { BucketRate } from '../../base/token-bucket.ts'
import { SENDER_RATE_FRACTION } from '../constants.ts'

/**
 * The number of servers that store a word's records. With one-hour sessions, 3 servers lose 1 in 30
 * single-provider files, 5 lose 1 in 170, and 8 lose 1 in 330 (simulated).
 */
export const SERVERS_PER_KEY = 5
/**
 * The number of words published per file, rarest first. Further words would cost as much and are rarely
 * looked up.
 */
export const MAX_WORDS_PER_ENTRY = 12
/** Below this many known peers, every provider is known and can be queried, so no index is needed. */
export const SMALL_NETWORK_PEERS = 512
/**
 * With at least this many known peers, or with an incomplete catalog cache, shares are also announced in the
 * DHT.
 */
export const MIN_PEERS_FOR_PROVIDER_RECORDS = 200
/**
 * A provider with more entries than this publishes no words, because the index could hold only a small part
 * of them.
 */
export const MAX_ENTRIES_TO_ALLOW_PUBLISHING = 30_000

/** The maximum number of pending queries per walk (an iterative Kademlia lookup), not counting slow ones. */
export const LOOKUP_CONCURRENCY = 3
/**
 * The delay after which a second server is queried in parallel, in ms. A contact that must be dialled first
 * responds after 420 ms (median, five and a half round trips). With 300 ms nearly every request was
 * duplicated, and a search took as long but cost a quarter more (simulated).
 */
export const HEDGE_DELAY_MS = 800
/**
 * The number of closest servers that must respond, and how many more are queried if no two of them agree,
 * e.g. because of churn or fake results. With 10 % spammers the extra queries find 98.8 % of single-provider
 * files instead of 98.1 %, for half a message more (simulated).
 */
export const LOOKUP_CLOSEST_SERVERS = 3
export const LOOKUP_EXTRA_SERVERS = 2
/**
 * The maximum number of requests per word index lookup, across all keys. Looking up one key in a network of
 * 100,000 nodes takes 10.
 */
export const MAX_LOOKUP_REQUESTS = 24
/** The number of nearest candidates that an iterative lookup retains, which is more than it can query. */
export const MAX_WALK_CANDIDATES = 64
/**
 * The maximum number of closer servers accepted from one response. It limits how many servers a malicious
 * peer can redirect a lookup to.
 */
export const MAX_CLOSER_SERVERS = 8

/**
 * The timeout for a server with an open connection: this many ms or this many round trips, whichever is
 * longer.
 */
export const CONNECTED_SERVER_TIMEOUT_MS = 300
export const CONNECTED_SERVER_TIMEOUT_RTTS = 4
/** The timeout for a server that must be dialled first, which takes 4 to 5 round trips. */
export const UNCONNECTED_SERVER_TIMEOUT_MS = 1_500
export const UNCONNECTED_SERVER_TIMEOUT_RTTS = 6

/** The maximum number and total size of the records that an index server stores. */
export const MAX_RECORDS = 50_000
export const MAX_RECORD_BYTES = 15_000_000
/** The maximum number of keys remembered as full because a record was refused. The oldest is evicted. */
export const MAX_KEYS_MARKED_FULL = 4_096
/**
 * The maximum number of records per word. Files that do not fit under a common word can be found by their
 * rarer words.
 */
export const MAX_RECORDS_PER_KEY = 5_000
/** The maximum number of providers per cid under one word. Eight are enough for a download. */
export const MAX_PROVIDERS_PER_CID = 8
/** The maximum number of records per provider at one index server. */
export const MAX_RECORDS_PER_PROVIDER = 2_000
/**
 * The maximum lifetime of a record, in ms, and its lifetime in refresh intervals, which allows one refresh to
 * be lost.
 */
export const MAX_RECORD_LIFE_MS = 2 * 60 * 60_000
export const REFRESHES_PER_RECORD_LIFE = 2
/**
 * The number of local entries at which counting a word's frequency stops. A node that caches 60,000 of the
 * network's 3,000,000 entries counts about 100 for a word that has reached `MAX_RECORDS_PER_KEY`.
 */
export const WORD_FREQUENCY_CAP = 500
/** The maximum number of hits per response. The byte limit of a frame is usually reached first. */
export const MAX_RESPONSE_HITS = 200
/**
 * The rate limits per peer at an index server, sized for a user typing queries and for a share being
 * published.
 */
export const FIND_REQUEST_RATE: Readonly<BucketRate> = { perSecond: 10, burst: 60 }
export const STORE_RATE: Readonly<BucketRate> = { perSecond: 20, burst: 500 }
/**
 * The rate at which records are sent to one index server. It is a fraction of the server's limit, so that
 * network jitter does not push it over that limit.
 */
export const OUTBOUND_STORE_RATE: Readonly<BucketRate> = {
  perSecond: SENDER_RATE_FRACTION * STORE_RATE.perSecond,
  burst: SENDER_RATE_FRACTION * STORE_RATE.burst
}
/** The maximum number of peers whose rates are tracked. The least recently active peer is evicted. */
export const MAX_RATE_LIMITED_PEERS = 4_096
/**
 * A node refuses records for a key if it knows this many closer servers: twice the number of servers per key,
 * plus a margin because nodes know different servers.
 */
export const MAX_SERVER_RANK = 16

/**
 * The number of servers per routing table bucket, i.e. per length of the prefix shared with this node.
 * 100,000 nodes fill about 12 buckets. Compared with Kademlia's usual 20, this saves one round per lookup.
 */
export const PEERS_PER_BUCKET = 64
/** The number of consecutive failed requests after which a known server is removed. */
export const MAX_SERVER_FAILURES = 2
/**
 * The maximum number of failed servers that are remembered, so that stale entries in other peers' tables do
 * not cause repeated requests.
 */
export const MAX_FAILED_SERVERS = 512

/**
 * The minimum interval between publications of a word, in ms. The interval is half the median session length,
 * within these bounds.
 */
export const MIN_REFRESH_MS = 10 * 60_000
/** The maximum refresh interval. Two intervals must fit into the maximum lifetime of a record. */
export const MAX_REFRESH_MS = MAX_RECORD_LIFE_MS / REFRESHES_PER_RECORD_LIFE
/** The median session length assumed until one is measured: an hour, as observed in file-sharing networks. */
export const DEFAULT_SESSION_MS = 60 * 60_000
/** The number of recent peer sessions from which the median session length is computed. */
export const SESSION_LENGTH_SAMPLES = 64
/**
 * The factor by which the refresh interval grows for a word whose files already have enough providers at all
 * of the word's index servers.
 */
export const SATURATED_WORD_BACKOFF = 4
/**
 * The maximum number of words that one node publishes, which is what PUBLISH_RATE covers in 20 minutes. In a
 * network of 100,000 nodes, a tenth of the files are in libraries of 400 or more, with five words each. With
 * 1,024 words, 6.7 % of single-provider files could not be looked up; with 4,096, 0.5 %; with this limit,
 * 0.2 % (simulated).
 */
export const MAX_PUBLISHED_KEYS = 6_144
/**
 * The maximum number of two-word keys that one node publishes. Only words whose index servers have refused
 * records for lack of capacity are published under two-word keys.
 */
export const MAX_PUBLISHED_WORD_PAIRS = 1_024
/** The maximum number of files that one node publishes, in total and under one word. */
export const MAX_PUBLISHED_ITEMS = 2_000
export const MAX_ITEMS_PER_KEY = 200
/**
 * The maximum number of servers remembered as storing a word's records, including servers that are no longer
 * the nearest. Withdrawals are sent to them.
 */
export const MAX_REMEMBERED_SERVERS = 3 * SERVERS_PER_KEY
/**
 * The maximum size of the records in one request, in bytes: a frame minus the words, nickname and addresses.
 */
export const MAX_STORE_REQUEST_BYTES = 56 * 1024
/** The number of words published per second while any are due. */
export const PUBLISH_RATE: Readonly<BucketRate> = { perSecond: 5, burst: 10 }
/**
 * The initial backoff before a word's index servers are looked up again because closer ones exist or too few
 * were found, in ms. It doubles each time.
 */
export const SERVER_LOOKUP_BACKOFF_MS = 10_000
