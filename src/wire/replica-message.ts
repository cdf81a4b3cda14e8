/**
 * Messages of `/p2pnode/replicas`: files that nodes keep for others.
 */
import type { PeerKey } from '../base/ports.ts'
import { WireError } from './errors.ts'
import {
  addressesFromBytes,
  addressesToBytes,
  checkCount,
  count,
  some,
  whole,
  wordFromNumber,
  wordToNumber
} from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/replicas.js'
import { cidFromBytes, cidToBytes, peerFromBytes, peerToBytes } from './ids.ts'
import {
  MAX_CONTACT_ADDRESSES,
  MAX_CONTROL_FRAME_BYTES,
  MAX_COPIES,
  MAX_ENVELOPE_BYTES,
  MAX_KEEP_ITEMS,
  MAX_LEASE_S,
  MAX_REVOCATION_BYTES
} from './limits.ts'
import { keyFromWire, keyToWire, type OrderKey } from './replica-order.ts'

export { decodeOrder, encodeOrder, type Order, type OrderKey } from './replica-order.ts'

export interface HolderContact {
  peer: PeerKey
  addresses: string[]
}

/** A question about one file. */
export interface KeepItem extends OrderKey {
  /** The sender counts on this copy: the lease begins anew. */
  renew: boolean
  /** All holders, when there are others than the receiver was told of. */
  holders: HolderContact[]
  /** Asks the holder to check every byte of its copy against the cid. */
  rehash?: boolean
}

export interface KeptItem {
  state: KeptState
  /** That have arrived. */
  bytes: number
  /** The latest rehash since the holder started. Absent if the holder does not rehash for this asker. */
  rehash?: RehashState
  /** With `gone`: the author's signed revocation. */
  revocation?: Uint8Array
}

export interface DropItem extends OrderKey {
  /** Signed by the author, so that any peer can forward it. */
  revocation?: Uint8Array
}

/** A signed order of the asker, or its signed revocation. */
export interface ListedItem {
  cid: string
  envelope: Uint8Array
  revoked: boolean
}

export type KeptState = (typeof STATES)[number]
export type RehashState = (typeof REHASH_STATES)[number]
export type ReplicaRefusal = (typeof REFUSALS)[number]

export type ReplicaMessage =
  /** `order`: in its envelope. `holders`: those that were asked before; the file is fetched from the last of them. */
  | { type: 'offer'; order: Uint8Array; holders: HolderContact[] }
  | { type: 'keep'; items: KeepItem[] }
  | { type: 'drop'; items: DropItem[] }
  /** `after`: the last cid of the previous page. */
  | { type: 'list'; after?: string }
  /** Sorted by cid. An empty page is the last. */
  | { type: 'listed'; items: ListedItem[] }
  | { type: 'accepted'; leaseS: number }
  | { type: 'refused'; reason: ReplicaRefusal }
  /** In the order of the question. */
  | { type: 'kept'; items: KeptItem[] }

/** Numbers on the wire: place in the list, from 1. */
const STATES = ['here', 'coming', 'gone'] as const
const REHASH_STATES = ['none', 'running', 'passed'] as const
const REFUSALS = ['full', 'unwilling', 'too-many', 'dropped', 'busy'] as const

const RULES: FrameRules<pb.ReplicaMessage> = {
  field: 'frame',
  maxBytes: MAX_CONTROL_FRAME_BYTES,
  lists: {
    offer: { holders: MAX_COPIES, holders$: { addresses: MAX_CONTACT_ADDRESSES } },
    keep: {
      items: MAX_KEEP_ITEMS,
      items$: { holders: MAX_COPIES, holders$: { addresses: MAX_CONTACT_ADDRESSES } }
    },
    kept: { items: MAX_KEEP_ITEMS },
    listed: { items: MAX_KEEP_ITEMS },
    drop: { items: MAX_KEEP_ITEMS }
  }
}

export function encodeReplicaMessage(message: ReplicaMessage): Uint8Array {
  return writeFrame(pb.ReplicaMessage, toWire(message), RULES)
}

export function decodeReplicaMessage(bytes: Uint8Array): ReplicaMessage {
  const { offer, keep, drop, accepted, refused, kept, list, listed } = parseFrame(
    pb.ReplicaMessage,
    bytes,
    RULES
  )
  if (offer != null)
    return {
      type: 'offer',
      order: some(offer.order, 'order', MAX_ENVELOPE_BYTES),
      holders: offer.holders.map(holderFromWire)
    }
  if (keep != null)
    return {
      type: 'keep',
      items: keep.items.map(item => ({
        ...keyFromWire(item),
        renew: item.renew,
        holders: item.holders.map(holderFromWire),
        ...(item.rehash === true && { rehash: true })
      }))
    }
  if (drop != null)
    return { type: 'drop', items: drop.items.map(item => ({ ...keyFromWire(item), ...revocationOf(item) })) }
  if (list != null) return { type: 'list', ...(list.after && { after: cidFromBytes(list.after) }) }
  if (listed != null)
    return {
      type: 'listed',
      items: listed.items.map(({ cid, envelope, revoked }) => ({
        cid: cidFromBytes(cid),
        envelope: some(envelope, 'envelope', MAX_ENVELOPE_BYTES),
        revoked
      }))
    }
  if (accepted != null) return { type: 'accepted', leaseS: whole(accepted.leaseS, 'lease', 1, MAX_LEASE_S) }
  if (refused != null) return { type: 'refused', reason: wordFromNumber(REFUSALS, refused.reason, 'reason') }
  if (kept != null)
    return {
      type: 'kept',
      items: kept.items.map(({ state, bytes, rehash, ...rest }) => ({
        state: wordFromNumber(STATES, state, 'state'),
        bytes: count(bytes, 'bytes'),
        ...(rehash !== undefined && { rehash: wordFromNumber(REHASH_STATES, rehash, 'rehash') }),
        ...revocationOf(rest)
      }))
    }
  throw new WireError({ code: 'unknown-message', field: 'frame' })
}

function toWire(message: ReplicaMessage): Partial<pb.ReplicaMessage> {
  switch (message.type) {
    case 'offer': {
      checkCount(message.holders, 'holders', MAX_COPIES)
      const order = some(message.order, 'order', MAX_ENVELOPE_BYTES)
      return { offer: { order, holders: message.holders.map(holderToWire) } }
    }
    case 'keep':
      checkCount(message.items, 'items', MAX_KEEP_ITEMS)
      return {
        keep: {
          items: message.items.map(item => {
            checkCount(item.holders, 'holders', MAX_COPIES)
            return {
              ...keyToWire(item),
              renew: item.renew,
              holders: item.holders.map(holderToWire),
              ...(item.rehash === true && { rehash: true })
            }
          })
        }
      }
    case 'drop':
      checkCount(message.items, 'items', MAX_KEEP_ITEMS)
      return { drop: { items: message.items.map(item => ({ ...keyToWire(item), ...revocationOf(item) })) } }
    case 'list':
      return { list: message.after === undefined ? {} : { after: cidToBytes(message.after) } }
    case 'listed':
      checkCount(message.items, 'items', MAX_KEEP_ITEMS)
      return {
        listed: {
          items: message.items.map(({ cid, envelope, revoked }) => ({
            cid: cidToBytes(cid),
            envelope: some(envelope, 'envelope', MAX_ENVELOPE_BYTES),
            revoked
          }))
        }
      }
    case 'accepted':
      return { accepted: { leaseS: whole(message.leaseS, 'lease', 1, MAX_LEASE_S) } }
    case 'refused':
      return { refused: { reason: wordToNumber(REFUSALS, message.reason, 'reason') } }
    case 'kept':
      checkCount(message.items, 'items', MAX_KEEP_ITEMS)
      return {
        kept: {
          items: message.items.map(({ state, bytes, rehash, ...rest }) => ({
            state: wordToNumber(STATES, state, 'state'),
            bytes: count(bytes, 'bytes'),
            ...(rehash !== undefined && { rehash: wordToNumber(REHASH_STATES, rehash, 'rehash') }),
            ...revocationOf(rest)
          }))
        }
      }
  }
}

function revocationOf({ revocation }: Pick<DropItem, 'revocation'>): Pick<pb.DropItem, 'revocation'> {
  return revocation === undefined ? {} : { revocation: some(revocation, 'revocation', MAX_REVOCATION_BYTES) }
}

function holderToWire({ peer, addresses }: HolderContact): pb.Holder {
  return { peer: peerToBytes(peer), addresses: addressesToBytes(addresses, MAX_CONTACT_ADDRESSES) }
}

function holderFromWire({ peer, addresses }: pb.Holder): HolderContact {
  return { peer: peerFromBytes(peer), addresses: addressesFromBytes(addresses) }
}
