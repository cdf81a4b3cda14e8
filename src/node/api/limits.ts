/**
 * How much one request may ask for.
 */

/** Body of a request, bytes. The longest one is a path. */
export const MAX_BODY_BYTES = 64 * 1024
/** Body with numbers, bytes: as many as a node holds, of a hundred digits. */
export const MAX_VALUES_BYTES = 1024 * 1024
/** A path, name or link, characters: the longest one is the path of a share (PATH_MAX of Linux). */
export const MAX_PARAM_LENGTH = 4_096
/** Distinct results that one search may ask for: what a page can show. */
export const MAX_SEARCH_LIMIT = 1_000
/** Rows of one list that can be named by their number: about a megabyte where they are saved. */
export const MAX_LISTED_ROWS = 10_000
/** Longest search, ms. */
export const MAX_SEARCH_MS = 10 * 60_000
/** Longest that a download may look for a source, ms. */
export const MAX_GET_MS = 24 * 60 * 60_000
/** Patterns of what is wanted of a folder. */
export const MAX_PATTERNS = 64
/** Body with `MAX_BATCH_ITEMS` links and paths, bytes. */
export const MAX_BATCH_BODY_BYTES = 32 * 1024 * 1024
/** Peers that a share may be limited to. */
export const MAX_AUDIENCE = 256
/** Paths that are sent with one code. */
export const MAX_SENT_PATHS = 200_000
/** Body with paths to send, bytes. */
export const MAX_SEND_BODY_BYTES = 64 * 1024 * 1024
/** Files of each kind that a follow lists: edited, waiting, in conflict and so on. */
export const MAX_LISTED_DIFFERENCES = 1_000
