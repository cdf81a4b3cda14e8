/**
 * Content ids: sha2-256 of a raw leaf or of a dag-pb node, written as CIDv1 in base32.
 */
import { createHash, hash } from 'node:crypto'
import * as dagPb from '@ipld/dag-pb'
import { CID } from 'multiformats/cid'
import * as raw from 'multiformats/codecs/raw'
import * as multihash from 'multiformats/hashes/digest'
import { base32Decode, base32Encode } from '../wire/base32.ts'
import { HASH_BYTES } from '../wire/limits.ts'
import { ContentError } from './errors.ts'

/** Code of sha2-256 in the multicodec table. */
const SHA2_256 = 0x12

/**
 * The canonical form has one byte each for version, codec, hash function and digest length, then the digest,
 * all in base32 after a `b`.
 */
const CID_PREFIX_BYTES = 4
const CANONICAL_CHARS = 59

/**
 * The maximum length of a cid string. It has 59 characters in base32, and more in some other bases, such as
 * hexadecimal.
 */
const MAX_CID_CHARS = 128

export type Codec = 'raw' | 'dag-pb'

const CODES: Readonly<Record<Codec, number>> = { raw: raw.code, 'dag-pb': dagPb.code }

/** A parsed cid. `text` is the canonical form: CIDv1 in base32. */
export interface CidParts {
  text: string
  /** `raw` for a single-block file; `dag-pb` for an inner node of a longer file or of a folder. */
  codec: Codec
  digest: Uint8Array
}

/** Returns the sha2-256 digest of `bytes`. */
export function sha256(bytes: Uint8Array): Uint8Array {
  return hash('sha256', bytes, 'buffer')
}

/** Returns the sha2-256 digest of the concatenated chunks. */
export function sha256OfChunks(chunks: readonly Uint8Array[]): Uint8Array {
  const [only] = chunks
  if (only !== undefined && chunks.length === 1) return sha256(only)
  const all = createHash('sha256')
  for (const chunk of chunks) all.update(chunk)
  return all.digest()
}

export function toCid(codec: Codec, digest: Uint8Array): CID {
  return CID.createV1(CODES[codec], multihash.create(SHA2_256, digest))
}

/**
 * Formats a cid without allocating multiformats objects, because a folder needs a cid for each of its files.
 */
export function cidText(codec: Codec, digest: Uint8Array): string {
  const bytes = new Uint8Array(CID_PREFIX_BYTES + digest.length)
  bytes.set([1, CODES[codec], SHA2_256, digest.length])
  bytes.set(digest, CID_PREFIX_BYTES)
  return base32Encode(bytes)
}

/**
 * Parses a cid in base32, base36 or base58btc. A CIDv0 (`Qm…`) identifies a dag-pb node by the same hash and
 * is converted to CIDv1.
 *
 * @throws ContentError `bad-cid` for anything but sha2-256 of a raw leaf or dag-pb node
 */
export function parseCid(text: string): CidParts {
  const bad = (reason: string): ContentError =>
    new ContentError({ code: 'bad-cid', text: text.slice(0, MAX_CID_CHARS), reason })
  const canonical = parseCanonical(text)
  if (canonical !== undefined) return canonical
  if (text.length > MAX_CID_CHARS) throw bad(`longer than ${MAX_CID_CHARS} characters`)
  let cid: CID
  try {
    // Base32 and base36 are case-insensitive.
    cid = CID.parse(/^[bk]/i.test(text) ? text.toLowerCase() : text)
  } catch (cause) {
    throw new ContentError({ code: 'bad-cid', text, reason: 'expected a cid such as bafkrei…' }, { cause })
  }
  const parts = cidPartsOf(cid)
  if (parts == null) throw bad('expected sha2-256 of a raw leaf (bafkrei…) or of a dag-pb node (bafybei…)')
  return parts
}

/** Parses a cid in canonical form directly, as a fast path. Returns undefined for any other form. */
function parseCanonical(text: string): CidParts | undefined {
  if (text.length !== CANONICAL_CHARS) return undefined
  const bytes = base32Decode(text)
  if (bytes?.[0] !== 1 || bytes[2] !== SHA2_256 || bytes[3] !== HASH_BYTES) return undefined
  const codec = bytes[1] === CODES.raw ? 'raw' : bytes[1] === CODES['dag-pb'] ? 'dag-pb' : undefined
  return codec && { text, codec, digest: bytes.slice(CID_PREFIX_BYTES) }
}

/** Returns the parts of a cid, or undefined if its codec or hash function is unsupported. */
export function cidPartsOf(cid: CID): CidParts | undefined {
  const codec = cid.code === raw.code ? 'raw' : cid.code === dagPb.code ? 'dag-pb' : undefined
  if (codec == null || cid.multihash.code !== SHA2_256 || cid.multihash.digest.length !== HASH_BYTES)
    return undefined
  const digest = cid.multihash.digest
  return { text: cidText(codec, digest), codec, digest }
}
