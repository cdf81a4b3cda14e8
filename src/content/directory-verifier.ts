/**
 * Verifies a folder's nodes as they arrive from an untrusted peer: breadth first from the root cid, each
 * against the hash in its parent.
 */
import { equals } from 'multiformats/bytes'
import { MAX_DIRECTORY_ENTRIES, MAX_DIRECTORY_NODE_BYTES } from '../wire/limits.ts'
import { parseCid, sha256 } from './cid.ts'
import { type DirectoryLink, decodeDirectoryNode } from './directory-node.ts'
import { fail, verifyNodeOf } from './inner-node.ts'

/**
 * The maximum depth of nested shards. A million names need 3 levels; far deeper trees result from
 * deliberately colliding names.
 */
const MAX_SHARD_DEPTH = 16

export class DirectoryVerifier {
  readonly #root: string
  readonly #expected: Array<{ digest: Uint8Array; depth: number }>
  #next = 0
  readonly #entries: DirectoryLink[] = []

  /** @throws ContentError `bad-cid` */
  constructor(root: string) {
    const { text, digest } = parseCid(root)
    this.#root = text
    this.#expected = [{ digest, depth: 0 }]
  }

  get done(): boolean {
    return this.#next === this.#expected.length
  }

  /** The folder's entries from the nodes received so far. The names are untrusted. */
  get entries(): readonly DirectoryLink[] {
    return this.#entries
  }

  /**
   * Verifies and adds the next node.
   *
   * @throws ContentError `bad-node`, with flaw `not-a-folder` if the node matches its hash but is not a
   *   folder; see InvalidNodeReason for which flaws are the sender's fault
   */
  add(bytes: Uint8Array): void {
    verifyNodeOf(this.#root, () => this.#verifyNext(bytes))
  }

  #verifyNext(bytes: Uint8Array): void {
    const expected = this.#expected[this.#next]
    if (expected == null) fail('unexpected', 'all nodes were already received')
    if (bytes.length > MAX_DIRECTORY_NODE_BYTES) fail('too-long', `${bytes.length} bytes`)
    if (!equals(sha256(bytes), expected.digest))
      fail('wrong-hash', 'its hash does not match the requested hash')
    const { entries, shards } = decodeDirectoryNode(bytes)
    if (shards.length > 0 && expected.depth >= MAX_SHARD_DEPTH)
      fail('not-this-profile', 'its shards are nested too deeply')
    if (this.#entries.length + entries.length + this.#expected.length + shards.length > MAX_DIRECTORY_ENTRIES)
      fail('too-many-entries', `it has more than ${MAX_DIRECTORY_ENTRIES} entries`)
    this.#entries.push(...entries)
    for (const { digest } of shards) this.#expected.push({ digest, depth: expected.depth + 1 })
    this.#next++
  }
}
