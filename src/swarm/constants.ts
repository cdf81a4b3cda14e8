/**
 * Local tuning parameters for transfers. Limits that both peers must agree on are in ../wire/limits.ts.
 */

/**
 * The maximum number of outstanding block requests per source: two streams of MAX_STREAM_IN_FLIGHT_BYTES
 * each.
 */
export const MAX_REQUEST_WINDOW = 4
/**
 * The maximum number of outstanding requests per source for pieces smaller than a block: the requests of one
 * stream.
 */
export const MAX_SMALL_PIECE_WINDOW = 16
/** The request window of a source whose rate is unknown: one block in flight and one queued behind it. */
export const INITIAL_REQUEST_WINDOW = 2
/**
 * How much work to keep queued at a source beyond one round trip, in ms. Covers disk and event-loop stalls on
 * both sides; the value is an estimate.
 */
export const SOURCE_QUEUE_TARGET_MS = 250
/** The round-trip time assumed for a source until it is measured, in ms. */
export const DEFAULT_ROUND_TRIP_MS = 100
/**
 * The maximum number of blocks per download that are requested or being verified. Four downloads then use at
 * most 96 MiB.
 */
export const MAX_IN_FLIGHT_BLOCKS = 24
/** No requests are sent while this many blocks wait to be verified and written. A crash loses them. */
export const MAX_UNVERIFIED_BLOCKS = 8
/** The maximum number of concurrent sources per download. */
export const MAX_SOURCES = 32

/**
 * The bounds of the inactivity timeout after which a source's requests are reassigned, in ms. Very slow
 * sources get the maximum.
 */
export const MIN_SILENCE_TIMEOUT_MS = 5_000
export const MAX_SILENCE_TIMEOUT_MS = 30_000
/**
 * The inactivity timeout allows a source the time to send this many bytes at its measured rate: four socket
 * reads.
 */
export const SILENCE_TIMEOUT_BYTES = 256 * 1024
/**
 * A gap this long between two ticks is a local stall (sleep, a busy disk), so no source times out because of
 * it, in ms.
 */
export const LOCAL_STALL_MS = 2_000
/**
 * How long the end game (when every block has been requested) waits before requesting a block from a second
 * source, if the first is silent or has an unknown rate, in ms.
 */
export const END_GAME_TIMEOUT_MS = 1_000
/** The maximum number of sources from which the same block is requested in the end game. */
export const MAX_END_GAME_SOURCES = 2
/** A source is dropped after this many refusals of blocks that it claimed to have. */
export const MAX_REFUSALS = 2
/**
 * The delay before retrying a busy source, in ms, per position in its upload queue. BUSY_RETRY_MS applies if
 * it reported no position.
 */
export const BUSY_RETRY_PER_POSITION_MS = 500
export const BUSY_RETRY_MS = 5_000
export const MAX_BUSY_RETRY_MS = 15_000

/**
 * After a source refuses a block with `taken` (another downloader can supply it), only blocks that no other
 * downloader has are requested from it for this long, in ms.
 */
export const BLOCK_SENT_ELSEWHERE_RETRY_MS = 500
/**
 * How long a new source is assumed to have many concurrent downloaders while they are still being discovered,
 * in ms.
 */
export const DOWNLOADER_DISCOVERY_MS = 2_000
/**
 * With many concurrent downloaders, an uploader admits as many blocks of one file as its uplink can send in
 * this time, in ms.
 */
export const UPLOAD_BACKLOG_MS = 1_000
/** A block that takes longer than this to send no longer delays blocks for other peers, in ms. */
export const SLOW_RECEIVER_MS = 5_000
/**
 * The time for which an uplink counts as contended after it refused a peer, which is expected to retry by
 * then, in ms.
 */
export const UPLINK_CONTENTION_TTL_MS = 2_000
/** The number of blocks for which an uploader remembers the first receiver. */
export const MAX_TRACKED_SENT_BLOCKS = 16_384

/**
 * The number of blocks at a streaming reader's position that are requested before all others, and from a
 * second source if the first is slow.
 */
export const URGENT_READER_BLOCKS = 2
/**
 * The number of blocks ahead of each streaming reader whose requests are not cancelled when a reader seeks.
 */
export const READ_AHEAD_BLOCKS = 8

/**
 * The limits on choosing one block to request: the candidate blocks compared to find the rarest, and the
 * blocks examined.
 */
export const MAX_BLOCK_PICK_CANDIDATES = 256
export const MAX_BLOCK_PICK_STEPS = 65_536

/** The number of peers that are served blocks concurrently. */
export const UPLOAD_SLOTS = 8
/** The maximum number of peers waiting for an upload slot. */
export const MAX_UPLOAD_QUEUE = 256
/** An upload slot is released if its peer neither sends requests nor reads responses for this long, in ms. */
export const SLOT_IDLE_MS = 10_000
/**
 * A waiting peer is removed from the queue if it does not retry for this long, in ms: three times
 * MAX_BUSY_RETRY_MS.
 */
export const QUEUE_IDLE_MS = 45_000
/**
 * An upload slot may be reassigned to a waiting peer once its current peer has had no outstanding requests
 * for this long, in ms. Longer than a round trip, or a peer that fetches small files one by one would lose
 * its slot after each file.
 */
export const SLOT_GRACE_MS = 250
/**
 * The time after which a peer loses its upload slot if other peers are waiting, in ms. About 30 blocks at 1
 * MiB/s.
 */
export const SLOT_TIME_SLICE_MS = 30_000
