/**
 * What an author signs: orders for copies, and their revocations. Both are payloads of signed envelopes; the caller checks that
 * the signer is the author.
 */
import type { PeerKey } from '../base/ports.ts'
import { entryKeyFromWire, entryKeyToWire } from './entry.ts'
import { WireError } from './errors.ts'
import { bytesToHex, checkCount, count, exactly, hexToBytes, whole } from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/replicas.js'
import { cidFromBytes, cidToBytes, peerFromBytes, peerToBytes } from './ids.ts'
import {
  MAX_COPIES,
  MAX_ENVELOPE_BYTES,
  MAX_ORIGINS,
  MAX_REVOCATION_BYTES,
  MAX_TIME_MS,
  PATH_ID_BYTES,
  SALT_BYTES
} from './limits.ts'

/** A file or folder as one author ordered it. */
export interface OrderKey {
  cid: string
  author: PeerKey
}

export interface Order extends OrderKey {
  name: string
  /** Bytes that a copy takes at most. */
  size: number
  /** Besides the author's own. */
  copies: number
  /** Randomises placement, so that nobody can pick a PeerId that attracts a given file. */
  salt: Uint8Array
  /** ms since the epoch. It increases with each order for one key; absent counts as 0. */
  issuedAt?: number | undefined
  origins?: Origin[] | undefined
}

/** A path from which the content was put. Orders with a common `pathId` are versions of that path. */
export interface Origin {
  /** Keyed hash of the path, in hex. */
  pathId: string
  name: string
  /** ms since the epoch. */
  putAt: number
}

/** Ends all orders for its key that were issued up to `issuedAt`. */
export interface Revocation extends OrderKey {
  issuedAt: number
}

const ORDER_RULES: FrameRules<pb.Order> = {
  field: 'order',
  maxBytes: MAX_ENVELOPE_BYTES,
  lists: { origins: MAX_ORIGINS }
}
const REVOCATION_RULES: FrameRules<pb.Revocation> = { field: 'revocation', maxBytes: MAX_REVOCATION_BYTES }

export function encodeOrder(order: Order): Uint8Array {
  const { cid, origins = [] } = order
  const nameOf = (name: string): pb.Order['name'] => entryKeyToWire({ cid, path: checkedName(name) }).path
  checkCount(origins, 'origins', MAX_ORIGINS)
  const wire = {
    ...checkedNumbers(order),
    ...keyToWire(order),
    name: nameOf(order.name),
    salt: exactly(order.salt, 'salt', SALT_BYTES),
    origins: origins.map(({ pathId, name, putAt }) => ({
      pathId: hexToBytes(pathId, 'pathId', PATH_ID_BYTES),
      name: nameOf(name),
      putAt: time(putAt, 'putAt')
    }))
  }
  return writeFrame(pb.Order, wire, ORDER_RULES)
}

export function decodeOrder(payload: Uint8Array): Order {
  const wire = parseFrame(pb.Order, payload, ORDER_RULES)
  const nameOf = (path: pb.Order['name']): string =>
    checkedName(entryKeyFromWire({ cid: wire.cid, path }).path)
  const origins = wire.origins.map(({ pathId, name, putAt }) => ({
    pathId: bytesToHex(exactly(pathId, 'pathId', PATH_ID_BYTES)),
    name: nameOf(name),
    putAt: time(putAt, 'putAt')
  }))
  return {
    ...checkedNumbers(wire),
    ...keyFromWire(wire),
    name: nameOf(wire.name),
    salt: exactly(wire.salt, 'salt', SALT_BYTES),
    ...(origins.length > 0 && { origins })
  }
}

export function encodeRevocation(revocation: Revocation): Uint8Array {
  const wire = { ...keyToWire(revocation), issuedAt: time(revocation.issuedAt, 'issuedAt') }
  return writeFrame(pb.Revocation, wire, REVOCATION_RULES)
}

export function decodeRevocation(payload: Uint8Array): Revocation {
  const wire = parseFrame(pb.Revocation, payload, REVOCATION_RULES)
  return { ...keyFromWire(wire), issuedAt: time(wire.issuedAt, 'issuedAt') }
}

export function keyToWire({ cid, author }: OrderKey): Pick<pb.Order, 'cid' | 'author'> {
  return { cid: cidToBytes(cid), author: peerToBytes(author, 'author') }
}

export function keyFromWire({ cid, author }: Pick<pb.Order, 'cid' | 'author'>): OrderKey {
  return { cid: cidFromBytes(cid), author: peerFromBytes(author, 'author') }
}

type Numbers = 'size' | 'copies' | 'issuedAt'

function checkedNumbers({ size, copies, issuedAt }: Pick<Order, Numbers>): Pick<pb.Order, Numbers> {
  return {
    size: count(size, 'size'),
    copies: whole(copies, 'copies', 1, MAX_COPIES),
    ...(issuedAt !== undefined && { issuedAt: time(issuedAt, 'issuedAt') })
  }
}

function time(ms: number, field: string): number {
  return whole(ms, field, 0, MAX_TIME_MS)
}

function checkedName(name: string): string {
  if (name.includes('/')) throw new WireError({ code: 'malformed', field: 'name' })
  return name
}
