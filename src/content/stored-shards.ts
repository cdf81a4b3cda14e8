/**
 * Edits the stored shards of a large folder (a UnixFS HAMT) in place. Reads only the shards on the path to a
 * changed name.
 */
import { cidText, sha256 } from './cid.ts'
import { type DirectoryLink, decodeDirectoryNode, encodeShard } from './directory-node.ts'
import { slotAt } from './shard-tree.ts'

/** Stores encoded shards, keyed by `shardPath`. */
export interface ShardStore {
  get(path: string): Uint8Array | undefined
  /** Stores a shard, or deletes it if `bytes` is undefined. */
  set(path: string, bytes: Uint8Array | undefined): void
}

/** The new DAG links, keyed by name. An undefined value removes the name. */
type Changes = ReadonlyMap<string, DirectoryLink | undefined>

/** The content of a slot. A link to a shard has an empty name. */
type Child = DirectoryLink

export function rootSlotOf(name: string): number {
  return slotAt(name, 0)
}

/** Formats the slots from the root to a shard as a hexadecimal string. */
export function shardPath(slots: readonly number[]): string {
  return slots.map(slot => slot.toString(16).toUpperCase().padStart(2, '0')).join('')
}

/** Applies the changes to a folder's stored shards, and returns the link to its root. */
export function editShards(store: ShardStore, changes: Changes): Pick<DirectoryLink, 'digest' | 'dagSize'> {
  return edit(store, '', changes, store.get('')) ?? { digest: new Uint8Array(), dagSize: 0 }
}

/**
 * Returns the node at the path `slots`, or an empty array.
 *
 * @param nodes - all nodes of one folder, root first
 */
export function shardAt(nodes: readonly Uint8Array[], slots: readonly number[]): Uint8Array[] {
  const byCid = new Map(nodes.map(node => [cidText('dag-pb', sha256(node)), node]))
  let node = nodes[0]
  for (const slot of slots) {
    const link = node && decodeDirectoryNode(node).shards.find(({ name }) => name === shardPath([slot]))
    node = link && byCid.get(cidText('dag-pb', link.digest))
  }
  return node === undefined ? [] : [node]
}

/** Returns the shards that a change to these names replaces, the root first. */
export function shardsLeadingTo(
  names: Iterable<string>,
  read: (slots: readonly number[]) => Uint8Array | undefined,
  slots: readonly number[] = []
): Uint8Array[] {
  const shard = read(slots)
  if (shard === undefined) return []

  const bySlot = Map.groupBy(names, name => slotAt(name, slots.length))
  return [shard, ...[...bySlot].flatMap(([slot, inSlot]) => shardsLeadingTo(inSlot, read, [...slots, slot]))]
}

/**
 * Applies changes to the shard at `path`. A non-root shard that is left with one name is replaced by that
 * name.
 */
function edit(
  store: ShardStore,
  path: string,
  changes: Changes,
  stored: Uint8Array | undefined
): Child | undefined {
  const level = path.length / 2
  const { entries = [], shards = [] } = stored === undefined ? {} : decodeDirectoryNode(stored)
  const children = new Map<number, Child>([
    ...entries.map(link => [slotAt(link.name, level), link] as const),
    ...shards.map(link => [Number.parseInt(link.name, 16), { ...link, name: '' }] as const)
  ])
  for (const [slot, inSlot] of Map.groupBy(changes, ([name]) => slotAt(name, level))) {
    const child = editSlot(store, path + shardPath([slot]), children.get(slot), new Map(inSlot))
    if (child === undefined) children.delete(slot)
    else children.set(slot, child)
  }
  const [only] = children.values()
  if (only === undefined || (children.size === 1 && only.name !== '' && path !== '')) {
    store.set(path, undefined)
    return only
  }
  const links = [...children].map(([slot, link]) => ({ ...link, name: shardPath([slot]) + link.name }))
  const bytes = encodeShard([...children.keys()], links)
  store.set(path, bytes)
  const dagSize = links.reduce((sum, link) => sum + link.dagSize, bytes.length)
  return { name: '', codec: 'dag-pb', digest: sha256(bytes), dagSize }
}

/** Applies the changes to one slot and returns its new content. */
function editSlot(
  store: ShardStore,
  path: string,
  child: Child | undefined,
  changes: Changes
): Child | undefined {
  if (child?.name === '') return edit(store, path, changes, store.get(path))
  const all = new Map([...(child === undefined ? [] : [[child.name, child] as const]), ...changes])
  const present = [...all].filter(([, link]) => link !== undefined)
  return present.length > 1 ? edit(store, path, new Map(present), undefined) : present[0]?.[1]
}
