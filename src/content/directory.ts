/**
 * A folder as UnixFS has it: one node with all names, or, when that would be too long, a tree of shards.
 *
 * Built from the cids of what is in it, so a tree of folders is built from the bottom up. Equal to what Kubo makes with profile
 * `unixfs-v1-2025`: https://specs.ipfs.tech/ipips/ipip-0499/ and https://specs.ipfs.tech/unixfs/#dag-pb-hamtdirectory
 */
import { MAX_DIRECTORY_NODE_BYTES } from '../wire/limits.ts'
import { cidText, sha256 } from './cid.ts'
import { type DirectoryLink, encodeFlatDirectory, linkBytes } from './directory-node.ts'
import { ShardTree, STEP_LINKS } from './shard-tree.ts'

/** Bytes of a node above which a folder is sharded. */
const SHARD_ABOVE_BYTES = 256 * 1024
/** Of a node without links: it only says that it is a folder. */
const EMPTY_NODE_BYTES = 4

/** What is in a folder, and whether it is a folder itself. */
export interface DirectoryEntry extends DirectoryLink {
  isFolder: boolean
}

export interface Directory {
  /** CIDv1 of the folder. */
  cid: string
  digest: Uint8Array
  /** Bytes of all its nodes and of everything below. */
  dagSize: number
  /** Root first, breadth first: what a manifest is for a file. */
  nodes: Uint8Array[]
}

export type BuiltDirectory = Omit<Directory, 'nodes'>

/** Whether a folder takes shards, from the `linkBytes` of all its files and of all its subfolders. */
export type ShardRule = (fileBytes: number, folderBytes: number) => boolean

/** IPIP-499: when the node of all names would be longer than 256 KiB. */
export const isSharded: ShardRule = (fileBytes, folderBytes) =>
  EMPTY_NODE_BYTES + fileBytes + folderBytes > SHARD_ABOVE_BYTES

/** Version 0.1.0 counted the folders in a folder only once the node was longer than peers take. */
export const wasSharded: ShardRule = (fileBytes, folderBytes) =>
  isSharded(fileBytes, 0) || EMPTY_NODE_BYTES + fileBytes + folderBytes > MAX_DIRECTORY_NODE_BYTES

/** The entries of a folder. They stay with the caller, so that they are in memory only once. */
export interface DirectorySource {
  /** In any order, each once. */
  names(): Iterable<string>
  entry(name: string): DirectoryEntry
}

/** Builds one folder, and encodes its nodes again on request. Long work comes in steps. */
export class DirectoryBuilder {
  #shards: ShardTree | undefined;

  *build(source: DirectorySource, takesShards: boolean): Generator<void, BuiltDirectory> {
    if (takesShards) {
      this.#shards = yield* shardTreeOf(source)
      const { digest, dagSize } = yield* this.#shards.build(source.entry)
      return { cid: cidText('dag-pb', digest), digest, dagSize }
    }
    const { node, dagSize } = yield* this.#flat(source)
    const digest = sha256(node)
    return { cid: cidText('dag-pb', digest), digest, dagSize }
  }

  /** Of a folder that is built: the shard that `slots` lead to, or the root node for none. */
  *node(source: DirectorySource, slots: readonly number[]): Generator<void, Uint8Array | undefined> {
    if (this.#shards !== undefined) return this.#shards.node(slots, source.entry)
    return slots.length === 0 ? (yield* this.#flat(source)).node : undefined
  }

  /** Of a folder that is built: root first, breadth first. */
  *nodes(source: DirectorySource): Generator<void, Uint8Array[]> {
    if (this.#shards !== undefined) return yield* this.#shards.nodes(source.entry)
    return [(yield* this.#flat(source)).node]
  }

  *#flat(source: DirectorySource): Generator<void, { node: Uint8Array; dagSize: number }> {
    const entries: DirectoryEntry[] = []
    for (const name of source.names()) if (entries.push(source.entry(name)) % STEP_LINKS === 0) yield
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
    entries.reduce((sum, entry) => sum + (entry.isFolder === isFolder ? linkBytes(entry) : 0), 0)
  const builder = new DirectoryBuilder()
  const built = finish(builder.build(source, rule(bytesOf(false), bytesOf(true))))
  return { ...built, nodes: finish(builder.nodes(source)) }
}

function* shardTreeOf(source: DirectorySource): Generator<void, ShardTree> {
  const shards = new ShardTree()
  let count = 0
  for (const name of source.names()) {
    shards.set(name)
    if (++count % STEP_LINKS === 0) yield
  }
  return shards
}

function finish<T>(steps: Generator<void, T>): T {
  for (;;) {
    const { done, value } = steps.next()
    if (done) return value
  }
}
