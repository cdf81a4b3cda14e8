/**
 * Timeouts and limits of the HTTP API.
 */

/** Time for a request to arrive completely, in ms. Responses have no time limit. */
export const REQUEST_TIMEOUT_MS = 30_000
/**
 * Idle time in a stream after which a heartbeat comment is sent, in ms. Proxies and browsers close
 * connections that are idle for 30 to 60 s.
 */
export const HEARTBEAT_MS = 15_000
/**
 * How long a stream waits for its first event, in ms, so that an immediate failure gets an error status
 * instead of a 200. The value is a guess.
 */
export const FIRST_EVENT_WAIT_MS = 50
/**
 * How long requests may continue after the server starts closing, in ms. Half of the time that a daemon has
 * to exit.
 */
export const CLOSE_GRACE_MS = 2_000
/** The number of ports tried, from the requested one upwards, before the system chooses one. */
export const PORTS_TO_TRY = 20
/** The number of random bytes in a token. */
export const TOKEN_BYTES = 32

/** The maximum number of characters of an invalid value that an error message quotes. */
export const MAX_QUOTED_VALUE_CHARS = 80
