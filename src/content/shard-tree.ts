/**
 * The shards of a large folder (a UnixFS HAMT). Holds names and digests only: a node is encoded when it is
 * needed.
 */
import { murmur364 } from '@multiformats/murmur3'
import { sha256 } from './cid.ts'
import { type DirectoryLink, encodeShard } from './directory-node.ts'

/** The number of DAG links encoded between yields; about a millisecond of work. */
export const LINKS_PER_YIELD = 250
const HASH_LEVELS = 8
const PREFIXES = Array.from({ length: 256 }, (_, slot) => slot.toString(16).toUpperCase().padStart(2, '0'))

/**
 * A HAMT node. Uses strings because typed arrays take several times the memory, and 100,000 names need 30,000
 * shards.
 */
interface Shard {
  /** The used slots in ascending order, one character each. */
  slots: string
  /** The content of each used slot: a name, or a child shard for the names that share the slot. */
  children: Array<string | Shard>
  /** The shard's digest as a latin1 string. Undefined until the shard is built. */
  digest: string | undefined
  dagSize: number
}

type LinkOf = (name: string) => DirectoryLink

export class ShardTree {
  readonly #root: Shard = emptyShard()

  /** Adds a name. Must be called before the tree is built. */
  set(name: string): void {
    insert(this.#root, name, 0)
  }

  /** Encodes all shards. */
  *build(linkOf: LinkOf): Generator<void, { digest: Uint8Array; dagSize: number }> {
    let encoded = 0
    // Breadth first, so the reverse order has every shard before its parent.
    const shards = [this.#root]
    for (const { children } of shards) for (const child of children) if (isShard(child)) shards.push(child)
    for (const shard of shards.reverse()) {
      const { bytes, dagSize } = encode(shard, linkOf)
      shard.digest = Buffer.from(sha256(bytes)).toString('latin1')
      shard.dagSize = dagSize
      encoded += shard.children.length
      if (encoded < LINKS_PER_YIELD) continue
      encoded = 0
      yield
    }
    return { digest: digestOf(this.#root), dagSize: this.#root.dagSize }
  }

  /** Encodes the shard at the path `slots`. The tree must be built. */
  node(slots: readonly number[], linkOf: LinkOf): Uint8Array | undefined {
    let shard = this.#root
    for (const slot of slots) {
      const child = shard.children[indexOf(shard, slot)]
      if (!isShard(child)) return undefined
      shard = child
    }
    return encode(shard, linkOf).bytes
  }

  /** Encodes all shards, breadth first. The tree must be built. */
  *nodes(linkOf: LinkOf): Generator<void, Uint8Array[]> {
    const nodes: Uint8Array[] = []
    const queue = [this.#root]
    for (const shard of queue) {
      nodes.push(encode(shard, linkOf).bytes)
      queue.push(...shard.children.filter(isShard))
      yield
    }
    return nodes
  }
}

export function slotAt(name: string, level: number): number {
  return hashAt(name, level, undefined)[level % HASH_LEVELS] as number
}

function emptyShard(): Shard {
  return { slots: '', children: [], digest: undefined, dagSize: 0 }
}

function isShard(child: string | Shard | undefined): child is Shard {
  return typeof child === 'object'
}

function indexOf({ slots }: Shard, slot: number): number {
  return slots.indexOf(String.fromCharCode(slot))
}

function digestOf({ digest }: Shard): Uint8Array {
  return Buffer.from(digest as string, 'latin1')
}

/**
 * Inserts a name. Names that collide in a slot move to a child shard, which is indexed by the next byte of
 * their hashes.
 */
function insert(shard: Shard, name: string, level: number, above?: Uint8Array): void {
  const hash = hashAt(name, level, above)
  const slot = hash[level % HASH_LEVELS] as number
  const at = indexOf(shard, slot)
  const child = shard.children[at]
  if (child === undefined) {
    let position = 0
    while (position < shard.slots.length && shard.slots.charCodeAt(position) < slot) position++
    shard.slots = shard.slots.slice(0, position) + String.fromCharCode(slot) + shard.slots.slice(position)
    // `toSpliced` returns a new array without spare capacity, which saves memory.
    shard.children = shard.children.toSpliced(position, 0, name)
  } else if (isShard(child)) insert(child, name, level + 1, hash)
  else if (child !== name) {
    const below = emptyShard()
    shard.children[at] = below
    insert(below, child, level + 1)
    insert(below, name, level + 1, hash)
  }
}

/**
 * Returns the hash that selects a name's slot at HAMT depth `level`. Each level uses one byte; when the bytes
 * run out, the name is hashed again with a counter appended.
 *
 * @param above - the hash for the level above, if known
 */
function hashAt(name: string, level: number, above: Uint8Array | undefined): Uint8Array {
  if (above !== undefined && level % HASH_LEVELS !== 0) return above
  const round = Math.floor(level / HASH_LEVELS)
  const bytes = Buffer.from(name)
  // `encode` is synchronous, although its type allows a promise.
  return murmur364.encode(round === 0 ? bytes : Buffer.concat([bytes, Uint8Array.of(round)])) as Uint8Array
}

function encode(shard: Shard, linkOf: LinkOf): { bytes: Uint8Array; dagSize: number } {
  const slots = shard.children.map((_, i) => shard.slots.charCodeAt(i))
  const links = shard.children.map((child, i): DirectoryLink => {
    const prefix = PREFIXES[slots[i] as number] as string
    if (isShard(child))
      return { name: prefix, codec: 'dag-pb', digest: digestOf(child), dagSize: child.dagSize }
    const { codec, digest, dagSize } = linkOf(child)
    return { name: prefix + child, codec, digest, dagSize }
  })
  const bytes = encodeShard(slots, links)
  return { bytes, dagSize: links.reduce((sum, link) => sum + link.dagSize, bytes.length) }
}
