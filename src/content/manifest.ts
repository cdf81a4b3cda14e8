/**
 * A manifest holds the data needed to identify a file and verify any of its blocks. The leaf hashes and the
 * size determine it fully; the inner nodes are computed from them.
 */
import { equals } from 'multiformats/bytes'
import { BLOCK_BYTES, HASH_BYTES, MAX_NODE_LINKS } from '../wire/limits.ts'
import { type Codec, cidText, parseCid, sha256, sha256OfChunks } from './cid.ts'
import { blockCount, blockLength, innerLevelCount, linkSizes, nodesOnLevel } from './dag-shape.ts'
import { encodeInnerNode, type NodeLink } from './inner-node.ts'

export interface Manifest {
  /** CIDv1 of the file. */
  readonly root: string
  /** The file size, in bytes. */
  readonly size: number
  /** The number of leaves: 1 for a file of up to BLOCK_BYTES, including an empty file. */
  readonly blocks: number
  /** The concatenated sha2-256 digests of all leaves, 32 bytes each. Must not be modified. */
  readonly digests: Uint8Array
  /** Returns the sha2-256 digest of leaf `index`, as a view rather than a copy. */
  digest(index: number): Uint8Array
  /**
   * The inner nodes, breadth first from the root; empty if the root is the only leaf. Re-encoded on each
   * access, at 53 bytes per block.
   */
  readonly innerNodes: Uint8Array[]
}

/**
 * Builds the manifest of a file.
 *
 * @param digests - the sha2-256 of each leaf, in order, packed (32 bytes each) or as a list. A packed array
 *   is retained, not copied
 * @param size - the file size, in bytes
 * @throws RangeError if the number of digests does not match the size
 */
export function buildManifest(digests: Uint8Array | readonly Uint8Array[], size: number): Manifest {
  const packed = digests instanceof Uint8Array ? digests : pack(digests)
  const blocks = blockCount(size)
  if (packed.length !== blocks * HASH_BYTES) {
    throw new RangeError(`${size} bytes have ${blocks} blocks, got ${packed.length / HASH_BYTES} digests`)
  }

  return blocks === 1 ? new LeafManifest(cidText('raw', packed), size) : new TreeManifest(packed, size)
}

class TreeManifest implements Manifest {
  readonly root: string
  readonly size: number
  readonly blocks: number
  readonly digests: Uint8Array

  constructor(digests: Uint8Array, size: number) {
    this.root = cidText('dag-pb', sha256(encodeLevels(digests, size)[0]!))
    this.size = size
    this.blocks = blockCount(size)
    this.digests = digests
  }

  get innerNodes(): Uint8Array[] {
    return encodeLevels(this.digests, this.size)
  }

  digest(index: number): Uint8Array {
    return digestOf(this, index)
  }
}

/**
 * A single-block manifest. To save memory it stores only the cid, which contains the digest, because a folder
 * download holds one manifest per file.
 */
class LeafManifest implements Manifest {
  readonly root: string
  readonly size: number
  readonly blocks = 1

  constructor(root: string, size: number) {
    this.root = root
    this.size = size
  }

  get digests(): Uint8Array {
    return parseCid(this.root).digest
  }

  get innerNodes(): Uint8Array[] {
    return []
  }

  digest(index: number): Uint8Array {
    return digestOf(this, index)
  }
}

function digestOf({ blocks, digests }: Manifest, index: number): Uint8Array {
  if (index < 0 || index >= blocks) throw new RangeError(`block ${index} of ${blocks}`)
  return digests.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES)
}

/**
 * Whether `bytes`, given as one buffer or as chunks, match leaf `index`.
 *
 * @throws RangeError if the file has no such leaf
 */
export function verifyBlock(
  manifest: Manifest,
  index: number,
  bytes: Uint8Array | readonly Uint8Array[]
): boolean {
  const chunks = bytes instanceof Uint8Array ? [bytes] : bytes
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0)

  return hasBlockLength(manifest, index, length) && equals(sha256OfChunks(chunks), manifest.digest(index))
}

/**
 * Returns the total size of all nodes of a file of `size` bytes, including the leaves. This is the Tsize of a
 * folder's link to the file.
 */
export function fileDagSize(size: number): number {
  const blocks = blockCount(size)
  let dagSize = (index: number): number => blockLength(size, index)
  let total = size

  for (let level = 1; level <= innerLevelCount(blocks); level++) {
    const count = nodesOnLevel(blocks, level)
    const below = dagSize
    // All nodes on a level except the last have the same size.
    const [inner, last] = [0, count - 1].map(node => nodeDagSizes(size, level, node, below)) as [
      NodeSizes,
      NodeSizes
    ]

    total += inner.node * (count - 1) + last.node
    dagSize = index => (index === count - 1 ? last.dag : inner.dag)
  }

  return total
}

interface NodeSizes {
  /** The size in bytes of the node alone (`node`) and including its descendants (`dag`). */
  node: number
  dag: number
}

function nodeDagSizes(
  size: number,
  level: number,
  node: number,
  below: (index: number) => number
): NodeSizes {
  const links = linkSizes(size, level, node).map((linkSize, i): NodeLink => {
    const dagSize = below(node * MAX_NODE_LINKS + i)
    return { codec: level === 1 ? 'raw' : 'dag-pb', digest: NO_DIGEST, size: linkSize, dagSize }
  })

  const { length } = encodeInnerNode(links)
  return { node: length, dag: links.reduce((sum, link) => sum + link.dagSize, length) }
}

const NO_DIGEST = new Uint8Array(HASH_BYTES)

function hasBlockLength(manifest: Manifest, index: number, length: number): boolean {
  // The claimed size of a single-block file is unverified, so any length up to BLOCK_BYTES passes here. The
  // block's hash is checked separately.
  if (manifest.blocks === 1) return index === 0 && length <= BLOCK_BYTES
  return length === blockLength(manifest, index)
}

function pack(digests: readonly Uint8Array[]): Uint8Array {
  const packed = new Uint8Array(digests.length * HASH_BYTES)
  digests.forEach((digest, i) => {
    if (digest.length !== HASH_BYTES) throw new RangeError(`a digest of ${digest.length} bytes`)
    packed.set(digest, i * HASH_BYTES)
  })
  return packed
}

/** Encodes all inner nodes, root first. */
function encodeLevels(digests: Uint8Array, size: number): Uint8Array[] {
  const steps = encodeInnerNodesIncrementally(digests, size)
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
  }
}

/**
 * Encodes a file's inner nodes, root first. Yields after each node, so that a large file need not block the
 * event loop: a node takes about 5 ms, and there is one per GiB.
 *
 * @param digests - the sha2-256 of each leaf, packed
 */
export function* encodeInnerNodesIncrementally(
  digests: Uint8Array,
  size: number
): Generator<void, Uint8Array[]> {
  const blocks = blockCount(size)
  const levels: Uint8Array[][] = []
  let below: LevelBelow = {
    codec: 'raw',
    digest: index => digests.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES),
    dagSize: index => blockLength(size, index)
  }

  for (let level = 1; level <= innerLevelCount(blocks); level++) {
    // Levels are encoded bottom-up, because a node contains the hashes of its children.
    const { nodes, above } = yield* encodeLevel(size, level, below)
    levels.push(nodes)
    below = above
  }

  return levels.reverse().flat()
}

/** The data about one level that is needed to encode the level above it. */
interface LevelBelow {
  codec: Codec
  digest(index: number): Uint8Array
  dagSize(index: number): number
}

function* encodeLevel(
  size: number,
  level: number,
  below: LevelBelow
): Generator<void, { nodes: Uint8Array[]; above: LevelBelow }> {
  const nodes: Uint8Array[] = []
  const dagSizes: number[] = []
  const count = nodesOnLevel(blockCount(size), level)

  for (let node = 0; node < count; node++) {
    const links = linkSizes(size, level, node).map((linkSize, i): NodeLink => {
      const index = node * MAX_NODE_LINKS + i
      return {
        codec: below.codec,
        digest: below.digest(index),
        size: linkSize,
        dagSize: below.dagSize(index)
      }
    })

    const bytes = encodeInnerNode(links)
    nodes.push(bytes)
    dagSizes.push(links.reduce((sum, link) => sum + link.dagSize, bytes.length))
    yield
  }

  const digests = nodes.map(sha256)
  return {
    nodes,
    above: { codec: 'dag-pb', digest: index => digests[index]!, dagSize: index => dagSizes[index]! }
  }
}
