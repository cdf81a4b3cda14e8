/**
 * Limits on what a node with a public address provides to its clients, the nodes that cannot be dialled.
 */

/** The number of bytes that a relay forwards per day, unless its owner sets another total. */
export const DEFAULT_RELAY_BYTES = 1024 ** 3
/**
 * The maximum number of neighbours of a node with a public address: 200 clients, plus slots for other public
 * nodes.
 */
export const MAX_PUBLIC_NEIGHBOURS = 256
export const MAX_RESERVATIONS = 256
/**
 * The number of relay reservations that a client keeps, so that it stays reachable at its published addresses
 * if some relays go offline.
 */
export const RESERVATIONS_PER_CLIENT = 3
/**
 * The time after which a refused peer may retry a node that had no free slot, in seconds. Other public nodes
 * that the refusal lists are tried immediately.
 */
export const RETRY_AFTER_S = 30
/**
 * The rate at which a client accepts relayed connections from unknown peers. The burst is large enough for a
 * school class.
 */
export const UNKNOWN_RELAYED_PEER_RATE = { burst: 256, perSecond: 1 }
