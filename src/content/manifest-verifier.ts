/**
 * Verifies a file's inner nodes as they arrive from an untrusted peer: breadth first from the root cid, each
 * against the hash in its parent and against the only DAG shape possible for the file's size.
 */
import { equals } from 'multiformats/bytes'
import { BLOCK_BYTES, HASH_BYTES, MAX_DIRECTORY_NODE_BYTES, MAX_INNER_NODE_BYTES } from '../wire/limits.ts'
import { parseCid, sha256 } from './cid.ts'
import { blockCount, innerLevelCount, linkSizes, MAX_FILE_BYTES } from './dag-shape.ts'
import { isDirectoryNode } from './directory-node.ts'
import { decodeInnerNode, fail, type NodeLink, verifyNodeOf } from './inner-node.ts'
import { buildManifest, type Manifest } from './manifest.ts'

export class ManifestVerifier {
  readonly #root: string
  /**
   * The DAG level being received, where 1 is directly above the leaves. Provisional until the root node
   * arrives.
   */
  #level = 0
  /** The file size in bytes, from the root node. */
  #size: number | null = null
  /**
   * The expected hashes of the current level, of which `#next` have been received. On level 0 they are the
   * leaf hashes.
   */
  #expected: PackedDigests
  #next = 0
  /** The hashes of the level below, collected from the DAG links received so far. */
  #below = new PackedDigests()
  #manifest: Manifest | undefined

  /** @throws ContentError `bad-cid` */
  constructor(root: string) {
    const { text, codec, digest } = parseCid(root)
    this.#root = text
    this.#expected = new PackedDigests()
    this.#expected.push(digest)
    if (codec === 'dag-pb') this.#level = 1
  }

  /** Whether all inner nodes have been received. True immediately for a raw root, which is the only leaf. */
  get done(): boolean {
    return this.#level === 0
  }

  /**
   * The file size in bytes. Null until the root node arrives, and for a raw root, whose size only the leaf
   * can prove.
   */
  get size(): number | null {
    return this.#size
  }

  /**
   * Verifies and adds the next node.
   *
   * @throws ContentError `bad-node`; see InvalidNodeReason for which flaws are the sender's fault. After such
   *   a flaw, the correct node can still be added from another peer
   */
  add(bytes: Uint8Array): void {
    verifyNodeOf(this.#root, () => this.#verifyNext(bytes))
  }

  /**
   * Returns the manifest, with which blocks can be verified.
   *
   * @param size - the file size in bytes, for a raw root only: a claimed size, or preferably the length of
   * the verified leaf
   * @throws Error if nodes are missing, or if `size` is missing for a raw root
   */
  manifest(size?: number): Manifest {
    if (!this.done) throw new Error(`the manifest of ${this.#root} is not complete`)
    if (this.#manifest != null) return this.#manifest
    if (size == null || size > BLOCK_BYTES)
      throw new RangeError(`size ${size} of ${this.#root}, which is one leaf`)
    return buildManifest(this.#expected.bytes(), size)
  }

  #verifyNext(bytes: Uint8Array): void {
    if (this.done) fail('unexpected', 'all nodes were already received')
    if (bytes.length > MAX_DIRECTORY_NODE_BYTES) fail('too-long', `${bytes.length} bytes`)
    if (!equals(sha256(bytes), this.#expected.at(this.#next)))
      fail('wrong-hash', 'its hash does not match the requested hash')
    // A caller that has only a cid may request a folder as a file, and folder nodes may be larger than file
    // nodes.
    if (bytes.length > MAX_INNER_NODE_BYTES && !isDirectoryNode(bytes))
      fail('too-long', `${bytes.length} bytes`)
    const links = decodeInnerNode(bytes)
    this.#size ??= this.#readRoot(links)
    this.#checkLinks(links, this.#size)
    for (const link of links) this.#below.push(link.digest)
    this.#next++
    if (this.#next === this.#expected.count) this.#endLevel()
  }

  /**
   * Derives the file size, and from it the number of levels, from the root's link sizes. Returns the size.
   */
  #readRoot(links: NodeLink[]): number {
    const size = links.reduce((sum, link) => sum + link.size, 0)
    if (size > MAX_FILE_BYTES) fail('too-many-blocks', `${size} bytes`)
    const levels = innerLevelCount(blockCount(size))
    if (levels === 0) fail('not-this-profile', `unexpected inner node for a file of ${size} bytes`)
    this.#level = levels
    return size
  }

  #checkLinks(links: NodeLink[], size: number): void {
    const sizes = linkSizes(size, this.#level, this.#next)
    const codec = this.#level === 1 ? 'raw' : 'dag-pb'
    if (links.length !== sizes.length)
      fail('not-this-profile', `it has ${links.length} links, not ${sizes.length}`)
    links.forEach((link, i) => {
      if (link.codec !== codec) fail('not-this-profile', `link ${i} is ${link.codec}, not ${codec}`)
      if (link.size !== sizes[i])
        fail('not-this-profile', `link ${i} covers ${link.size} bytes, not ${sizes[i]}`)
    })
  }

  #endLevel(): void {
    const expected = this.#below
    if (this.#level === 1) {
      const manifest = buildManifest(expected.bytes(), this.#size as number)
      // Rebuilds the file's DAG from its leaf hashes. If the received DAG nodes have wrong Tsize values or a
      // non-canonical encoding, which the earlier checks miss, the rebuilt root has a different cid.
      if (manifest.root !== this.#root) fail('not-this-profile', `its leaves hash to ${manifest.root}`)
      this.#manifest = manifest
    }
    this.#expected = expected
    this.#below = new PackedDigests()
    this.#next = 0
    this.#level--
  }
}

/**
 * A packed array of digests that grows as they are received, rather than being allocated for a size that a
 * peer claims.
 */
class PackedDigests {
  #bytes = new Uint8Array(HASH_BYTES)
  count = 0

  push(digest: Uint8Array): void {
    const at = this.count * HASH_BYTES
    if (at === this.#bytes.length) {
      const grown = new Uint8Array(at * 2)
      grown.set(this.#bytes)
      this.#bytes = grown
    }
    this.#bytes.set(digest, at)
    this.count++
  }

  at(index: number): Uint8Array {
    return this.#bytes.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES)
  }

  bytes(): Uint8Array {
    return this.#bytes.slice(0, this.count * HASH_BYTES)
  }
}
