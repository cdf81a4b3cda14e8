/**
 * Computes the shape of the balanced DAG of IPFS profile unixfs-v1-2025. A file's size alone determines the
 * number of nodes on each level and the leaves that each node covers.
 *
 * The leaves are level 0. Every node but the last of its level has MAX_NODE_LINKS links; all leaves have the
 * same depth.
 */
import { BLOCK_BYTES, MAX_FILE_BLOCKS, MAX_NODE_LINKS } from '../wire/limits.ts'

export const MAX_FILE_BYTES = MAX_FILE_BLOCKS * BLOCK_BYTES

/**
 * Returns the number of leaves in a file of `size` bytes. An empty file has one empty leaf.
 *
 * @throws RangeError if the size is negative, not an integer or above MAX_FILE_BYTES
 */
export function blockCount(size: number): number {
  if (!Number.isInteger(size) || size < 0 || size > MAX_FILE_BYTES)
    throw new RangeError(`a file of ${size} bytes`)
  return Math.max(1, Math.ceil(size / BLOCK_BYTES))
}

/**
 * Returns the length of leaf `index`, which is BLOCK_BYTES for every leaf but the last.
 *
 * @param file - the size in bytes, or an object with a size, such as a manifest
 */
export function blockLength(file: number | { size: number }, index: number): number {
  const size = typeof file === 'number' ? file : file.size
  if (index < 0 || index >= blockCount(size))
    throw new RangeError(`block ${index} of a file of ${size} bytes`)
  return Math.min(BLOCK_BYTES, size - index * BLOCK_BYTES)
}

/** Returns the number of inner-node levels above `blocks` leaves; 0 if the only leaf is the root. */
export function innerLevelCount(blocks: number): number {
  let levels = 0
  for (let nodes = blocks; nodes > 1; nodes = Math.ceil(nodes / MAX_NODE_LINKS)) levels++
  return levels
}

/** Returns the number of nodes on `level`. */
export function nodesOnLevel(blocks: number, level: number): number {
  return Math.ceil(blocks / MAX_NODE_LINKS ** level)
}

/**
 * Returns the number of file bytes covered by each link of node `index` on `level`, which must be at least 1.
 */
export function linkSizes(size: number, level: number, index: number): number[] {
  const below = MAX_NODE_LINKS ** (level - 1) * BLOCK_BYTES
  const first = index * MAX_NODE_LINKS
  const links = Math.min(MAX_NODE_LINKS, nodesOnLevel(blockCount(size), level - 1) - first)
  return Array.from({ length: links }, (_, i) => Math.min(below, size - (first + i) * below))
}
