/**
 * Builds a UnixFS folder: one node with all names or, if that would be too large, a tree of shards.
 *
 * A folder is built from the cids of its entries, so a folder tree is built bottom-up. The result matches
 * Kubo with profile `unixfs-v1-2025`: https://specs.ipfs.tech/ipips/ipip-0499/ and
 * https://specs.ipfs.tech/unixfs/#dag-pb-hamtdirectory
 */
import { MAX_DIRECTORY_NODE_BYTES } from '../wire/limits.ts'
import { cidText, sha256 } from './cid.ts'
import { type DirectoryLink, encodedLinkSize, encodeFlatDirectory } from './directory-node.ts'
import { LINKS_PER_YIELD, ShardTree } from './shard-tree.ts'

/** The node size above which a folder is sharded, in bytes. */
const SHARD_ABOVE_BYTES = 256 * 1024
/** The size of a node without links, which holds only the folder type. */
const EMPTY_NODE_BYTES = 4

/** A file or subfolder in a folder. */
export interface DirectoryEntry extends DirectoryLink {
  isFolder: boolean
}

export interface Directory {
  /** CIDv1 of the folder. */
  cid: string
  digest: Uint8Array
  /** The total size of the folder's nodes and all their descendants, in bytes. */
  dagSize: number
  /** The folder's encoded nodes, breadth first from the root; the counterpart of a file's manifest. */
  nodes: Uint8Array[]
}

export type BuiltDirectory = Omit<Directory, 'nodes'>

/**
 * Decides whether a folder is sharded, given the total `encodedLinkSize` of its files and of its subfolders.
 */
export type ShardRule = (fileBytes: number, folderBytes: number) => boolean

/** The IPIP-499 rule: shards a folder if a single node with all names would exceed 256 KiB. */
export const isSharded: ShardRule = (fileBytes, folderBytes) =>
  EMPTY_NODE_BYTES + fileBytes + folderBytes > SHARD_ABOVE_BYTES

/**
 * The folder sharding rule of p2pnode 0.1.0, which counted subfolder links only once the folder's DAG node
 * exceeded the size that peers accept.
 */
export const isShardedLegacy: ShardRule = (fileBytes, folderBytes) =>
  isSharded(fileBytes, 0) || EMPTY_NODE_BYTES + fileBytes + folderBytes > MAX_DIRECTORY_NODE_BYTES

/** Provides a folder's entries. The caller retains them, so that they are in memory only once. */
export interface DirectorySource {
  /** Returns each name once, in any order. */
  names(): Iterable<string>
  entry(name: string): DirectoryEntry
}

/**
 * Builds one folder, and re-encodes its nodes on demand. The methods are generators that yield periodically
 * during long work.
 */
export class DirectoryBuilder {
  #shards: ShardTree | undefined;

  *build(source: DirectorySource, shouldShard: boolean): Generator<void, BuiltDirectory> {
    if (shouldShard) {
      this.#shards = yield* shardTreeOf(source)
      const { digest, dagSize } = yield* this.#shards.build(source.entry)
      return { cid: cidText('dag-pb', digest), digest, dagSize }
    }
    const { node, dagSize } = yield* this.#encodeUnshardedNode(source)
    const digest = sha256(node)
    return { cid: cidText('dag-pb', digest), digest, dagSize }
  }

  /**
   * Encodes the shard at the path `slots`, or the root node if `slots` is empty. The folder must be built.
   */
  *node(source: DirectorySource, slots: readonly number[]): Generator<void, Uint8Array | undefined> {
    if (this.#shards !== undefined) return this.#shards.node(slots, source.entry)
    return slots.length === 0 ? (yield* this.#encodeUnshardedNode(source)).node : undefined
  }

  /** Encodes all nodes, breadth first from the root. The folder must be built. */
  *nodes(source: DirectorySource): Generator<void, Uint8Array[]> {
    if (this.#shards !== undefined) return yield* this.#shards.nodes(source.entry)
    return [(yield* this.#encodeUnshardedNode(source)).node]
  }

  *#encodeUnshardedNode(source: DirectorySource): Generator<void, { node: Uint8Array; dagSize: number }> {
    const entries: DirectoryEntry[] = []
    for (const name of source.names()) if (entries.push(source.entry(name)) % LINKS_PER_YIELD === 0) yield
    const node = encodeFlatDirectory(entries)
    const dagSize = entries.reduce((sum, entry) => sum + entry.dagSize, node.length)
    return { node, dagSize }
  }
}

/** @param entries - in any order, each name once */
export function buildDirectory(entries: readonly DirectoryEntry[], rule = isSharded): Directory {
  const byName = new Map(entries.map(entry => [entry.name, entry]))
  const source: DirectorySource = {
    names: () => byName.keys(),
    entry: name => byName.get(name) as DirectoryEntry
  }
  const bytesOf = (isFolder: boolean): number =>
    entries.reduce((sum, entry) => sum + (entry.isFolder === isFolder ? encodedLinkSize(entry) : 0), 0)
  const builder = new DirectoryBuilder()
  const built = finish(builder.build(source, rule(bytesOf(false), bytesOf(true))))
  return { ...built, nodes: finish(builder.nodes(source)) }
}

function* shardTreeOf(source: DirectorySource): Generator<void, ShardTree> {
  const shards = new ShardTree()
  let count = 0
  for (const name of source.names()) {
    shards.set(name)
    if (++count % LINKS_PER_YIELD === 0) yield
  }
  return shards
}

function finish<T>(steps: Generator<void, T>): T {
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
  }
}
