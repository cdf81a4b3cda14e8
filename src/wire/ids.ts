/**
 * Content ids and PeerIds: bytes on the wire, text everywhere else. Each id has one canonical binary form and
 * one canonical text form. Other encodings are rejected, because one id could otherwise count as two.
 */
import { hash } from 'node:crypto'
import { base58btc } from 'multiformats/bases/base58'
import { CID } from 'multiformats/cid'
import * as multihash from 'multiformats/hashes/digest'
import type { PeerKey } from '../base/ports.ts'
import { base32Decode, base32Encode } from './base32.ts'
import { WireError } from './errors.ts'
import { type Bytes, checkLength } from './fields.ts'
import { HASH_BYTES, MAX_CID_BYTES, MAX_PEER_ID_BYTES } from './limits.ts'

/** Codes of the multicodec table. */
const IDENTITY = 0x00
const SHA2_256 = 0x12

/** The length of a CIDv1's prefix before a 32-byte digest, if its codec and hash code are below 128. */
const SHORT_CID_PREFIX_BYTES = 4

/** Converts a base32 CIDv1 to bytes. */
export function cidToBytes(cid: string, field = 'cid'): Bytes {
  // Base32 encodes five bits per character, plus one character for the multibase prefix.
  if (cid.length > 1 + Math.ceil((MAX_CID_BYTES * 8) / 5)) {
    throw new WireError({ code: 'too-long', field, limit: MAX_CID_BYTES })
  }
  const bytes = base32Decode(cid)
  if (bytes === undefined) throw new WireError({ code: 'malformed', field })
  checkCid(bytes, field)
  return bytes
}

/** Converts a binary CIDv1 to base32 text. */
export function cidFromBytes(bytes: Uint8Array, field = 'cid'): string {
  checkCid(bytes, field)
  return base32Encode(bytes)
}

/**
 * Returns the 32 bytes that assign an entry to a catalog page: the cid's digest, or sha2-256 of the cid if
 * its digest has another length.
 */
export function cidSortKey(bytes: Uint8Array): Uint8Array {
  // Copies the digest, because a `subarray` view would make V8 move these few bytes off its heap.
  if (isShortCid(bytes)) return bytes.slice(SHORT_CID_PREFIX_BYTES)
  const { digest } = CID.decode(bytes).multihash
  return digest.length === HASH_BYTES ? digest : hash('sha256', bytes, 'buffer')
}

/**
 * Whether a cid has the usual form: CIDv1, a one-byte codec, sha2-256. This fast path avoids parsing for
 * nearly all cids.
 */
function isShortCid(bytes: Uint8Array): boolean {
  return (
    bytes.length === SHORT_CID_PREFIX_BYTES + HASH_BYTES &&
    bytes[0] === 1 &&
    (bytes[1] as number) < 0x80 &&
    bytes[2] === SHA2_256 &&
    bytes[3] === HASH_BYTES
  )
}

function checkCid(bytes: Uint8Array, field: string): void {
  checkLength(bytes, field, MAX_CID_BYTES)
  if (isShortCid(bytes)) return
  const shortest = orMalformed(field, () => {
    const { version, code, multihash: id } = CID.decode(bytes)
    return version === 1 ? CID.createV1(code, multihash.create(id.code, id.digest)).bytes : undefined
  })
  // Rejects non-minimal encodings of the varints in a cid.
  if (shortest === undefined || !equalBytes(shortest, bytes))
    throw new WireError({ code: 'malformed', field })
}

/** Converts a PeerId to bytes: the multihash of its key. */
export function peerToBytes(peer: PeerKey, field = 'peer'): Bytes {
  // Reject overlong text before decoding it. The bound is safe, because base58 encodes more than five bits
  // per character.
  if (peer.length > Math.ceil((MAX_PEER_ID_BYTES * 8) / 5)) {
    throw new WireError({ code: 'too-long', field, limit: MAX_PEER_ID_BYTES })
  }
  const bytes = orMalformed(field, () => base58btc.decode(`z${peer}`))
  checkPeer(bytes, field)
  return bytes
}

/** Converts a binary PeerId to base58 text, without a multibase prefix. */
export function peerFromBytes(bytes: Uint8Array, field = 'peer'): PeerKey {
  checkPeer(bytes, field)
  return base58btc.encode(bytes).slice(1)
}

function checkPeer(bytes: Uint8Array, field: string): void {
  checkLength(bytes, field, MAX_PEER_ID_BYTES)
  const { code, digest, bytes: given } = orMalformed(field, () => multihash.decode(bytes))
  const isKey = code === IDENTITY && digest.length > 0
  const isHashedKey = code === SHA2_256 && digest.length === HASH_BYTES
  if (!(isKey || isHashedKey) || !equalBytes(multihash.create(code, digest).bytes, given)) {
    throw new WireError({ code: 'malformed', field })
  }
}

/** Whether two arrays hold the same bytes. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

function orMalformed<T>(field: string, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    throw new WireError({ code: 'malformed', field }, { cause })
  }
}
