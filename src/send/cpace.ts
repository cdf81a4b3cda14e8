/**
 * CPace, a balanced password-authenticated key exchange: draft-irtf-cfrg-cpace-21, suite
 * CPACE-RISTR255-SHA512, with an initiator, a responder, and the key confirmation that the draft suggests.
 *
 * An attacker who interacts with either party can test one password per run, and learns nothing that allows
 * testing others offline.
 */
import { createHmac, hash, timingSafeEqual } from 'node:crypto'
import { ristretto255, ristretto255_hasher } from '@noble/curves/ed25519.js'
import type { Random } from '../base/ports.ts'

const DSI = Buffer.from('CPaceRistretto255')
const DSI_ISK = Buffer.from('CPaceRistretto255_ISK')
const DSI_MAC = Buffer.from('CPaceMac')
/** The input block size of SHA-512. */
const BLOCK_BYTES = 128

/** The inputs that must be equal for both parties. */
export interface CpaceInputs {
  /** The password. */
  prs: Uint8Array
  /** Channel identifier; may be empty. */
  ci: Uint8Array
  /** The session id, which must not be reused. */
  sid: Uint8Array
}

/** The public values of a party: its key share, which is an encoded point, and its associated data. */
export interface CpaceParty {
  share: Uint8Array
  data: Uint8Array
}

/** Thrown for an invalid key share. The key exchange must be aborted. */
export class CpaceError extends Error {
  override readonly name = 'CpaceError'
}

/** Returns a random secret scalar for one key exchange. */
export function sampleScalar(random: Random): Uint8Array {
  const scalar = Uint8Array.from(random.bytes(32))
  // Keeps the scalar below 2^252, and so below the order of the group.
  scalar[31] = (scalar[31] as number) & 0x0f
  return scalar
}

export function publicShareOf(scalar: Uint8Array, inputs: CpaceInputs): Uint8Array {
  return generator(inputs).multiply(toNumber(scalar)).toBytes()
}

/**
 * Derives the intermediate session key.
 * @throws CpaceError if `theirs` is not a valid point, or is the neutral element
 */
export function sessionKey(
  scalar: Uint8Array,
  theirs: Uint8Array,
  sid: Uint8Array,
  [initiator, responder]: readonly [CpaceParty, CpaceParty]
): Uint8Array {
  const k = multiplyVerified(scalar, theirs)
  const transcript = [initiator, responder].map(({ share, data }) => concatLengthPrefixed(share, data))
  return sha512(concatLengthPrefixed(DSI_ISK, sid, k), ...transcript)
}

/** Computes the key confirmation tag with which a party proves that it has the key. */
export function confirmationTagOf({ share, data }: CpaceParty, key: Uint8Array, sid: Uint8Array): Uint8Array {
  return createHmac('sha512', sha512(DSI_MAC, sid, key))
    .update(concatLengthPrefixed(share, data))
    .digest()
}

export function isSameTag(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && timingSafeEqual(a, b)
}

/**
 * Derives the generator from the password. The discrete logarithm between the generators of two passwords is
 * unknown.
 */
export function generator({ prs, ci, sid }: CpaceInputs): typeof ristretto255.Point.BASE {
  const padding = Math.max(
    0,
    BLOCK_BYTES - 1 - concatLengthPrefixed(prs).length - concatLengthPrefixed(DSI).length
  )
  return ristretto255_hasher.deriveToCurve!(
    sha512(concatLengthPrefixed(DSI, prs, new Uint8Array(padding), ci, sid))
  )
}

/**
 * Multiplies an encoded point by a scalar. @throws CpaceError if the point is invalid or the neutral element
 */
export function multiplyVerified(scalar: Uint8Array, encoded: Uint8Array): Uint8Array {
  let point: typeof ristretto255.Point.BASE
  try {
    point = ristretto255.Point.fromBytes(encoded)
  } catch (cause) {
    throw new CpaceError('the share is no point', { cause })
  }
  if (point.is0()) throw new CpaceError('the share is the neutral point')
  return point.multiply(toNumber(scalar)).toBytes()
}

/** Concatenates the parts, each prefixed with its length in LEB128. */
export function concatLengthPrefixed(...parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    parts.flatMap(part => {
      const length: number[] = []
      let rest = part.length
      for (; rest >= 0x80; rest >>>= 7) length.push((rest & 0x7f) | 0x80)
      return [Buffer.from([...length, rest]), part]
    })
  )
}

function sha512(...parts: readonly Uint8Array[]): Buffer {
  return hash('sha512', Buffer.concat(parts), 'buffer')
}

/** Decodes a little-endian scalar. */
function toNumber(scalar: Uint8Array): bigint {
  return BigInt(`0x${Buffer.from(scalar).reverse().toString('hex')}`)
}
