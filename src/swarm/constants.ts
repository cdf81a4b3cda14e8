/**
 * Numbers of the transfer that are ours to choose. What both sides must agree on is in ../wire/limits.ts.
 */

/** Blocks asked of one source and not yet received: two streams of MAX_STREAM_BYTES each. */
export const MAX_SOURCE_WINDOW = 4
/** The same for smaller pieces: the requests of one stream. */
export const MAX_SMALL_WINDOW = 16
/** Blocks asked of a source whose rate is unknown: one on the way, one waiting behind it. */
export const START_WINDOW = 2
/**
 * What a source should have in hand beyond one round trip, ms. Covers the pauses of disk and event loop on both
 * sides; a guess.
 */
export const QUEUE_MS = 250
/** Round trip of a source that was not measured, ms. */
export const DEFAULT_ROUND_TRIP_MS = 100
/** Blocks of one download in memory, asked or being checked. Four downloads then take 96 MiB at the very most. */
export const MAX_IN_FLIGHT_BLOCKS = 24
/** No requests are sent while this many blocks wait to be verified and written. A crash loses them. */
export const MAX_UNVERIFIED_BLOCKS = 8
/** Sources of one download at once. */
export const MAX_SOURCES = 32

/** Silence, in ms, after which asked blocks go to another source: at least, and at most for very slow sources. */
export const MIN_SILENCE_MS = 5_000
export const MAX_SILENCE_MS = 30_000
/** Bytes within which a source must be heard again at its own rate: four reads of a socket. */
export const SILENCE_BYTES = 256 * 1024
/** Time between two ticks, ms, from which on the silence was ours (sleep, a busy disk) and nobody is blamed. */
export const OWN_SILENCE_MS = 2_000
/** How long a block is left to a source that is silent, or whose rate is unknown, before the end game takes it, ms. */
export const END_GAME_TIMEOUT_MS = 1_000
/** Sources that are asked for the same block at the end. */
export const MAX_END_GAME_SOURCES = 2
/** Refusals of blocks that a source said it has, after which it is dropped. */
export const MAX_REFUSALS = 2
/** When a busy source is asked again, ms: for a place in its queue, and when it named none. */
export const BUSY_RETRY_PER_POSITION_MS = 500
export const BUSY_RETRY_MS = 5_000
export const MAX_BUSY_RETRY_MS = 15_000

/** Pause before a source that refused with `taken` is asked again for a block that others have, ms. */
export const TAKEN_RETRY_MS = 500
/** A new source is treated as part of a crowd for this long, while other downloaders are still being found, ms. */
export const CROWD_FORMING_MS = 2_000
/** An uploader admits a crowd's blocks of one file for this much time of its uplink, ms. */
export const CROWD_BACKLOG_MS = 1_000
/** A block that takes longer to send no longer holds up others, ms. */
export const SLOW_RECEIVER_MS = 5_000
/** A refused peer is expected to retry within this time, ms. */
export const CONTENTION_MS = 2_000
/** Blocks whose first receiver an uploader remembers. */
export const MAX_FIRST_COPIES = 16_384

/** A reader's next blocks. They are requested before all others, and from a second source if the first is slow. */
export const URGENT_BLOCKS = 2
/** Blocks before a reader that stay asked for when another reader jumps. */
export const READ_AHEAD_BLOCKS = 8

/** Missing blocks that are compared to find the rarest, and flags that one pick may look at. */
export const PICK_CANDIDATES = 256
export const PICK_STEPS = 65_536

/** Peers that are served blocks at once. */
export const UPLOAD_SLOTS = 8
/** Peers that may wait for a slot. */
export const MAX_UPLOAD_QUEUE = 256
/** A slot whose peer neither asks for anything nor takes what it asked for is given away after this time, ms. */
export const SLOT_IDLE_MS = 10_000
/** A waiting peer that does not ask again loses its place after this time, ms: thrice MAX_BUSY_RETRY_MS. */
export const QUEUE_IDLE_MS = 45_000
/**
 * While others wait, a slot goes to the next when its peer has had all that it asked for and asks for nothing more for
 * this time, ms: longer than a round trip, or who fetches small files one by one would lose it after each.
 */
export const SLOT_GRACE_MS = 250
/** While others wait, a peer gives its slot back after this time, ms. About 30 blocks at 1 MiB/s. */
export const SLOT_TIME_SLICE_MS = 30_000
