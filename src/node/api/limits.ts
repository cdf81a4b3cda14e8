/**
 * Size and time limits of API requests.
 */

/** The maximum size of a request body, in bytes, unless the operation sets `maxBodyBytes`. */
export const MAX_BODY_BYTES = 64 * 1024
/**
 * The maximum number of JSON values in a request body, at any depth: 25 for each of `MAX_BATCH_ITEMS` items.
 */
export const MAX_BODY_VALUES = 500_000
/**
 * The maximum size of a body with values, in bytes: enough for as many 100-digit numbers as a node can hold.
 */
export const MAX_VALUES_BODY_BYTES = 1024 * 1024
/**
 * The maximum length of a path, name or link, in characters. The longest is the path of a share (PATH_MAX on
 * Linux).
 */
export const MAX_PARAM_LENGTH = 4_096
/** The maximum number of distinct results that one page of a search may request. */
export const MAX_SEARCH_LIMIT = 1_000
/**
 * The maximum number of rows in a list that can be referred to by number. They take about a megabyte when
 * saved.
 */
export const MAX_LISTED_ROWS = 10_000
/** The maximum duration of a search, in ms. */
export const MAX_SEARCH_MS = 10 * 60_000
/** The maximum time that a download may search for a source, in ms. */
export const MAX_SOURCE_WAIT_MS = 24 * 60 * 60_000
/** The maximum number of patterns that select files from a folder. */
export const MAX_FILE_PATTERNS = 64
/** The maximum size of a body with `MAX_BATCH_ITEMS` links and paths, in bytes. */
export const MAX_BATCH_BODY_BYTES = 32 * 1024 * 1024
/** The maximum number of peers in a share's audience. */
export const MAX_AUDIENCE_PEERS = 256
/** The maximum number of paths sent with one code. */
export const MAX_SENT_PATHS = 200_000
/** The maximum size of a body with paths to send, in bytes. */
export const MAX_SEND_BODY_BYTES = 64 * 1024 * 1024
/** The maximum number of files of each kind that a follow lists: edited, waiting, in conflict and so on. */
export const MAX_LISTED_FOLLOW_DIFFERENCES = 1_000

/** The target of `browse` that lists the shares of all known peers. */
export const ALL_PEERS = '*'
