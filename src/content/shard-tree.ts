/**
 * The shards of a large folder (a UnixFS HAMT). Holds names and digests only: a node is encoded when it is needed.
 */
import { murmur364 } from '@multiformats/murmur3'
import { sha256 } from './cid.ts'
import { type DirectoryLink, encodeShard } from './directory-node.ts'

/** Links encoded in one step: about a millisecond. */
export const STEP_LINKS = 250
const HASH_LEVELS = 8
const PREFIXES = Array.from({ length: 256 }, (_, slot) => slot.toString(16).toUpperCase().padStart(2, '0'))

/** Strings instead of typed arrays, which take several times the memory: 100,000 names have 30,000 shards. */
interface Shard {
  /** The used slots in ascending order, one character each. */
  slots: string
  /** For each of `slots`: a name, or the shard of the names that share the slot. */
  children: Array<string | Shard>
  /** In latin1. Undefined until it is built. */
  digest: string | undefined
  dagSize: number
}

type LinkOf = (name: string) => DirectoryLink

export class ShardTree {
  readonly #root: Shard = emptyShard()

  /** Adds a name, before the tree is built. */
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
      if (encoded < STEP_LINKS) continue
      encoded = 0
      yield
    }
    return { digest: digestOf(this.#root), dagSize: this.#root.dagSize }
  }

  /** The shard that `slots` lead to. The tree must be built. */
  node(slots: readonly number[], linkOf: LinkOf): Uint8Array | undefined {
    let shard = this.#root
    for (const slot of slots) {
      const child = shard.children[indexOf(shard, slot)]
      if (!isShard(child)) return undefined
      shard = child
    }
    return encode(shard, linkOf).bytes
  }

  /** All shards, breadth first. The tree must be built. */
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

/** Names that lead to the same slot go into a shard below, where the next byte of their hashes counts. */
function insert(shard: Shard, name: string, level: number, above?: Uint8Array): void {
  const hash = hashAt(name, level, above)
  const slot = hash[level % HASH_LEVELS] as number
  const at = indexOf(shard, slot)
  const child = shard.children[at]
  if (child === undefined) {
    let place = 0
    while (place < shard.slots.length && shard.slots.charCodeAt(place) < slot) place++
    shard.slots = shard.slots.slice(0, place) + String.fromCharCode(slot) + shard.slots.slice(place)
    // A copy has no spare capacity.
    shard.children = shard.children.toSpliced(place, 0, name)
  } else if (isShard(child)) insert(child, name, level + 1, hash)
  else if (child !== name) {
    const below = emptyShard()
    shard.children[at] = below
    insert(below, child, level + 1)
    insert(below, name, level + 1, hash)
  }
}

/**
 * The hash that has a name's slot for `level`. When one is used up, the next is that of the name followed by the round number.
 *
 * @param above - the hash for the level above, if it is known
 */
function hashAt(name: string, level: number, above: Uint8Array | undefined): Uint8Array {
  if (above !== undefined && level % HASH_LEVELS !== 0) return above
  const round = Math.floor(level / HASH_LEVELS)
  const bytes = Buffer.from(name)
  // It returns at once, though its type allows a promise.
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
