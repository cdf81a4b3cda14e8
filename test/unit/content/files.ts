/**
 * Synthetic files for tests: only sizes and digests, with no bytes on disk.
 */
import { createCipheriv } from 'node:crypto'
import { blockCount, blockLength, buildManifest, type Manifest, sha256 } from '../../../src/content/index.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../src/wire/limits.ts'

/**
 * Returns the bytes of an IPIP-499 test vector: the ChaCha20 key stream, keyed with the SHA-256 of `seed`.
 */
export function vectorBytes(seed: string, length: number): Uint8Array {
  return createCipheriv('chacha20', sha256(Buffer.from(seed)), Buffer.alloc(16)).update(Buffer.alloc(length))
}

const ZEROS = new Uint8Array(BLOCK_BYTES)

/** Yields `size` zero bytes in chunks of at most one block, all backed by one buffer. */
export function* zeros(size: number): Generator<Uint8Array> {
  for (let left = size; left > 0; left -= BLOCK_BYTES) yield ZEROS.subarray(0, Math.min(left, BLOCK_BYTES))
}

/** Returns the packed leaf digests of a file of zeros. */
export function zeroDigests(size: number): Uint8Array {
  const blocks = blockCount(size)
  const digests = new Uint8Array(blocks * HASH_BYTES)
  const full = sha256(ZEROS)
  for (let i = 0; i < blocks - 1; i++) digests.set(full, i * HASH_BYTES)
  digests.set(sha256(ZEROS.subarray(0, blockLength(size, blocks - 1))), (blocks - 1) * HASH_BYTES)
  return digests
}

export function zeroManifest(size: number): Manifest {
  return buildManifest(zeroDigests(size), size)
}
