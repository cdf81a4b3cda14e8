/**
 * Caches the inner DAG nodes of recently requested files. Building them takes 20 ms for a 4 GiB file, and any
 * peer may request them.
 */
import { ownBytes } from '../../../base/own-bytes.ts'
import type { ServedFile } from '../../../swarm/index.ts'

/**
 * Size limit of the cache, enough for the nodes of 300 GiB of files. The newest entry is retained whatever
 * its size.
 */
export const MAX_CACHED_NODE_BYTES = 16 * 1024 * 1024

/** Limits small entries, such as the versions of a folder, whose bookkeeping is larger than their nodes. */
export const MAX_CACHED_ENTRIES = 4_096

/** A single directory node below this size is cheap to encode again, and is not cached. */
const MIN_CACHED_SHARD_BYTES = 4 * 1024

export class InnerNodeCache {
  readonly #maxBytes: number
  /**
   * Cached DAG nodes by root cid (plus the slot path, for a shard of a folder), in order of last use. They
   * never go stale, because a cid determines its nodes.
   */
  readonly #nodes = new Map<string, { nodes: Uint8Array[]; bytes: number }>()
  readonly #building = new Map<string, Promise<Uint8Array[]>>()
  #last: Promise<unknown> = Promise.resolve()
  #bytes = 0

  constructor(maxBytes = MAX_CACHED_NODE_BYTES) {
    this.#maxBytes = maxBytes
  }

  /**
   * Returns a file's inner nodes. Builds one file at a time, and concurrent requests for a file share one
   * build.
   */
  async innerNodesOf(file: ServedFile): Promise<Uint8Array[]> {
    const known = this.#nodes.get(file.root)
    if (known !== undefined) {
      this.#store(file.root, known.nodes)
      return known.nodes
    }
    const building = this.#building.get(file.root)
    if (building !== undefined) return await building
    const built = this.#last.then(async () => (await file.innerNodes()).map(ownBytes))
    this.#building.set(file.root, built)
    this.#last = built.catch(() => undefined)
    try {
      const nodes = await built
      this.#store(file.root, nodes)
      return nodes
    } finally {
      this.#building.delete(file.root)
    }
  }

  /** Returns one DAG node of a folder, without waiting for the complete manifests that are being built. */
  async directoryNodeAt(folder: ServedFile, slots: readonly number[]): Promise<Uint8Array | undefined> {
    const key = `${folder.root}/${slots.join('/')}`
    const node = this.#nodes.get(key)?.nodes[0] ?? (await folder.directoryNode?.(slots))
    if (node !== undefined && node.byteLength >= MIN_CACHED_SHARD_BYTES) this.#store(key, [ownBytes(node)])
    return node
  }

  #store(root: string, nodes: Uint8Array[]): void {
    this.#bytes -= this.#nodes.get(root)?.bytes ?? 0
    this.#nodes.delete(root)
    const bytes = nodes.reduce((sum, node) => sum + node.byteLength, 0)
    this.#nodes.set(root, { nodes, bytes })
    this.#bytes += bytes
    for (const [oldest, { bytes }] of this.#nodes) {
      const fits = this.#bytes <= this.#maxBytes && this.#nodes.size <= MAX_CACHED_ENTRIES
      if (fits || oldest === root) return
      this.#nodes.delete(oldest)
      this.#bytes -= bytes
    }
  }
}
