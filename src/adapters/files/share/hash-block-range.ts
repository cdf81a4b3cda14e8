/**
 * Hashes a range of a file, in a worker thread.
 *
 * Reads synchronously into one reused buffer, which is fastest because nothing else runs in the thread.
 */
import { hash } from 'node:crypto'
import { closeSync, fstatSync } from 'node:fs'
import type { FileMetadata } from '../../../node/files/share/share-ports.ts'
import { BLOCK_BYTES, HASH_BYTES } from '../../../wire/limits.ts'
import { isUnchanged, openToRead, readFully } from './file-metadata.ts'

/** A range of blocks to hash, and the expected metadata of their file. */
export interface BlockRangeToHash {
  file: FileMetadata
  firstBlock: number
  blocks: number
}

export type HashResponse =
  | { kind: 'hashed'; digests: Uint8Array }
  | { kind: 'changed' | 'vanished' }
  | { kind: 'failed'; code: string }

const buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES)

export function hashBlockRange(unit: BlockRangeToHash): HashResponse {
  let fd: number | undefined
  try {
    fd = openToRead(unit.file.absolute)
    return hashRange(fd, unit)
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? String(error)
    return code === 'ENOENT' || code === 'ENOTDIR' ? { kind: 'vanished' } : { kind: 'failed', code }
  } finally {
    if (fd != null) closeSync(fd)
  }
}

function hashRange(fd: number, { file, firstBlock, blocks }: BlockRangeToHash): HashResponse {
  const digests = new Uint8Array(blocks * HASH_BYTES)
  const isCurrent = (): boolean => isUnchanged(file, fstatSync(fd, { bigint: true }))
  if (!isCurrent()) return { kind: 'changed' }
  for (let i = 0; i < blocks; i++) {
    const position = (firstBlock + i) * BLOCK_BYTES
    const length = Math.min(BLOCK_BYTES, file.size - position)
    const block = buffer.subarray(0, length)
    if (!readFully(fd, block, position)) return { kind: 'changed' }
    digests.set(hash('sha256', block, 'buffer'), i * HASH_BYTES)
  }
  // Checks the file's metadata again, to detect a change made while it was being read.
  if (!isCurrent()) return { kind: 'changed' }
  return { kind: 'hashed', digests }
}
