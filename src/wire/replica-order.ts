import type { PeerKey } from '../base/ports.ts'
import { PATH_SEGMENT_CODEC } from './entry.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/replicas.js'
import {
  MAX_ENVELOPE_BYTES,
  MAX_PUT_ORIGINS,
  MAX_REPLICAS,
  MAX_REVOCATION_BYTES,
  MAX_TIME_MS,
  PATH_ID_BYTES,
  SALT_BYTES
} from './limits.ts'

/** Identifies one author's replica order for a file or folder. */
export interface ReplicaOrderKey {
  cid: string
  author: PeerKey
}

export interface ReplicaOrder extends ReplicaOrderKey {
  name: string
  /** The maximum size of a replica, in bytes. */
  size: number
  /** The number of replicas, not counting the author's original. */
  copies: number
  /**
   * Randomises placement, so that an attacker cannot pick a PeerId that would be chosen to store a given
   * file.
   */
  salt: Uint8Array
  /**
   * The time of issue, in ms since the epoch. Increases with each replica order for one `ReplicaOrderKey`;
   * absent counts as 0.
   */
  issuedAt?: number | undefined
  origins?: PutOrigin[] | undefined
}

/**
 * A path that was given to the `put` command. Replica orders with a common `pathId` are versions of that
 * path.
 */
export interface PutOrigin {
  /** Keyed hash of the path, in hex. */
  pathId: string
  name: string
  /** The time of the `put` command, in ms since the epoch. */
  putAt: number
}

/** Revokes all replica orders for its cid and author that were issued up to `issuedAt`. */
export interface ReplicaOrderRevocation extends ReplicaOrderKey {
  issuedAt: number
}

const { cid, peer: author } = form
const TIME = form.integer(0, MAX_TIME_MS)
const ORIGIN = form.record<PutOrigin, pb.Origin>({
  pathId: form.hex(PATH_ID_BYTES),
  name: PATH_SEGMENT_CODEC,
  putAt: TIME
})
const ORDER = form.record<ReplicaOrder, pb.Order>({
  size: form.count,
  copies: form.integer(1, MAX_REPLICAS),
  issuedAt: form.optional(TIME),
  cid,
  author,
  name: PATH_SEGMENT_CODEC,
  salt: form.fixedBytes(SALT_BYTES),
  origins: form.optionalAsEmpty(form.list(ORIGIN, MAX_PUT_ORIGINS), [])
})
const REVOCATION = form.record<ReplicaOrderRevocation, pb.Revocation>({ cid, author, issuedAt: TIME })

export const [encodeOrder, decodeOrder] = codecOf(pb.Order, ORDER, MAX_ENVELOPE_BYTES, 'order')
export const [encodeRevocation, decodeRevocation] = codecOf(
  pb.Revocation,
  REVOCATION,
  MAX_REVOCATION_BYTES,
  'revocation'
)
