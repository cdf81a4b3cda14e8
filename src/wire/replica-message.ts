import type { PeerKey } from '../base/ports.ts'
import { checkedInteger } from './fields.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/replicas.js'
import {
  MAX_CONTACT_ADDRESSES,
  MAX_CONTROL_FRAME_BYTES,
  MAX_ENVELOPE_BYTES,
  MAX_LEASE_S,
  MAX_REPLICA_REQUEST_ITEMS,
  MAX_REPLICAS,
  MAX_REVOCATION_BYTES
} from './limits.ts'
import type { ReplicaOrderKey } from './replica-order.ts'

export { decodeOrder, encodeOrder, type ReplicaOrder, type ReplicaOrderKey } from './replica-order.ts'

export interface HolderContact {
  peer: PeerKey
  addresses: string[]
}

/** A status request for one replica. */
export interface ReplicaStatusRequest extends ReplicaOrderKey {
  /**
   * Whether the sender relies on this replica, which extends the time for which the holder promises to store
   * it.
   */
  renew: boolean
  /** The full list of holders, if it has changed since the receiver was last notified. */
  holders: HolderContact[]
  /** Requests that the holder verify every byte of its replica against the cid. */
  rehash?: boolean
}

export interface ReplicaStatusResponse {
  state: ReplicaState
  /** The number of bytes that the holder has received. */
  bytes: number
  /**
   * The state of the latest rehash since the holder started. Absent if the holder does not rehash for this
   * requester.
   */
  rehash?: RehashState
  /** The author's signed revocation of the replica order. Present only if `state` is `gone`. */
  revocation?: Uint8Array
}

export interface ReplicaDropRequest extends ReplicaOrderKey {
  /** The revocation of the replica order. It is signed by the author, so that any peer can forward it. */
  revocation?: Uint8Array
}

/** A replica order or a revocation signed by the requester. */
export interface ReplicaOrderEnvelope {
  cid: string
  envelope: Uint8Array
  revoked: boolean
}

export type ReplicaState = (typeof STATES)[number]
export type RehashState = (typeof REHASH_STATES)[number]
export type ReplicaRefusal = (typeof REFUSALS)[number]

export type ReplicaMessage =
  /**
   * `order`: the signed replica order. `holders`: the holders that were offered the file earlier; the
   * receiver fetches it from the last of them.
   */
  | { type: 'offer'; order: Uint8Array; holders: HolderContact[] }
  | { type: 'keep'; items: ReplicaStatusRequest[] }
  | { type: 'drop'; items: ReplicaDropRequest[] }
  /**
   * Requests a page of the requester's replica orders and revocations. `after` is the last cid of the
   * previous page.
   */
  | { type: 'list'; after?: string }
  /** The response to `list`, sorted by cid. An empty page is the last. */
  | { type: 'listed'; items: ReplicaOrderEnvelope[] }
  | { type: 'accepted'; leaseS: number }
  | { type: 'refused'; reason: ReplicaRefusal }
  /** The response to `keep`, in request order. */
  | { type: 'kept'; items: ReplicaStatusResponse[] }

/** The states of a replica. Each is encoded on the wire as the 1-based position in the list. */
const STATES = ['here', 'coming', 'gone'] as const
const REHASH_STATES = ['none', 'running', 'passed'] as const
const REFUSALS = ['full', 'unwilling', 'too-many', 'dropped', 'busy'] as const

const { cid, peer: author } = form
const envelope = form.bytes(MAX_ENVELOPE_BYTES)
const holders = form.list(form.contact(MAX_CONTACT_ADDRESSES), MAX_REPLICAS)
const revocation = form.optional(form.bytes(MAX_REVOCATION_BYTES))
const KEEP = form.record<ReplicaStatusRequest, pb.KeepItem>({
  cid,
  author,
  renew: form.bool,
  holders,
  rehash: form.optionalFlag
})
const DROP = form.record<ReplicaDropRequest, pb.DropItem>({ cid, author, revocation })
const LISTED = form.record<ReplicaOrderEnvelope, pb.ListedItem>({ cid, envelope, revoked: form.bool })
const KEPT = form.record<ReplicaStatusResponse, pb.KeptItem>({
  state: form.enumOf(STATES),
  bytes: form.count,
  rehash: form.optional(form.enumOf(REHASH_STATES)),
  revocation
})

const MESSAGE = form.oneOf<ReplicaMessage, pb.ReplicaMessage>({
  offer: form.record({ order: envelope, holders }),
  keep: form.record({ items: form.list(KEEP, MAX_REPLICA_REQUEST_ITEMS) }),
  drop: form.record({ items: form.list(DROP, MAX_REPLICA_REQUEST_ITEMS) }),
  list: form.record({ after: form.optional(cid) }),
  listed: form.record({ items: form.list(LISTED, MAX_REPLICA_REQUEST_ITEMS) }),
  accepted: form.record({
    leaseS: form.symmetric((seconds: number) => checkedInteger(seconds, 'lease', 1, MAX_LEASE_S))
  }),
  refused: form.record({ reason: form.enumOf(REFUSALS) }),
  kept: form.record({ items: form.list(KEPT, MAX_REPLICA_REQUEST_ITEMS) })
})

export const [encodeReplicaMessage, decodeReplicaMessage] = codecOf(
  pb.ReplicaMessage,
  MESSAGE,
  MAX_CONTROL_FRAME_BYTES
)
