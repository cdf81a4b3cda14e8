/**
 * What a node with a public address provides to guests: nodes that cannot be dialled.
 */

/** Bytes that it relays each day, unless its owner sets another total. */
export const DEFAULT_RELAY_BYTES = 1024 ** 3
/** Neighbours of a node with a public address: 200 guests, with room for other public nodes. */
export const MAX_PUBLIC_NEIGHBOURS = 256
export const MAX_RESERVATIONS = 256
/** Reservations that a guest keeps, so that its published addresses outlive some of its relays. */
export const RESERVATIONS_PER_CLIENT = 3
/** Addresses of other public nodes that a full one names are tried at once; the full one is asked again after this time, s. */
export const RETRY_AFTER_S = 30
/** Relayed connections that a guest accepts from unknown peers: a class at once, then a steady rate. */
export const UNKNOWN_RELAYED_PEER_RATE = { burst: 256, perSecond: 1 }
