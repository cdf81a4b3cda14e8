/**
 * Recognises blocks of zeros by their digest, without their data.
 */
import { Bitset } from '../base/bitset.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import { sha256 } from './cid.ts'
import { blockLength } from './dag-shape.ts'
import type { Manifest } from './manifest.ts'

/** The sha2-256 of BLOCK_BYTES zeros. */
const ZERO_DIGEST = Buffer.from('30e14955ebf1352266dc2ff8067e68104607e750abb9d3b36582b8af909fcb58', 'hex')

/**
 * Returns the blocks of zeros. A shorter last block needs hashing, so it is checked only in a file that has
 * others.
 */
export function zeroBlocksOf(manifest: Manifest): Bitset {
  const zeros = new Bitset(manifest.blocks)
  for (let block = 0; block < manifest.blocks; block++)
    if (blockLength(manifest.size, block) === BLOCK_BYTES && ZERO_DIGEST.equals(manifest.digest(block)))
      zeros.add(block)
  if (zeros.count === 0) return zeros

  const last = manifest.blocks - 1
  const lastDigest = sha256(new Uint8Array(blockLength(manifest.size, last)))
  if (Buffer.compare(lastDigest, manifest.digest(last)) === 0) zeros.add(last)
  return zeros
}
