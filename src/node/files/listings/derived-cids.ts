/**
 * Derives the cid of an item from a file list that has no cids for subfolders: the list of a replica, or of a
 * client without the library protocol.
 */
import { formatBytes } from '../../../base/format-bytes.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import type { NodeError } from '../../api/errors.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'
import { TreeFolder, type TreeItem } from './listed-tree.ts'
import { ambiguousPathError } from './listing-errors.ts'

/**
 * Returns the cid that a peer's or a replica's file list gives for a file or top-level folder. Undefined for
 * a subfolder.
 *
 * @throws NodeError `conflict` if the path is ambiguous
 */
export function announcedCid(root: TreeFolder, item: TreeItem): string | undefined {
  if (!(item instanceof TreeFolder)) {
    const conflicting = root.conflictOf(item)
    if (conflicting !== undefined) throw ambiguous('files', item.path, [item, conflicting])
    return item.cid
  }
  const { entries, size, isAmbiguous } = item
  const complete = entries.length > 1 ? entries.find(entry => entry.size === size) : entries[0]
  if (isAmbiguous || (complete === undefined && entries.length > 0)) assertUnambiguousShare(root, item)
  return (complete ?? entries[0])?.cid
}

/** @throws NodeError `conflict` when different shares have the name of the item's top folder */
export function assertUnambiguousShare(root: TreeFolder, { path }: TreeItem): void {
  const top = root.itemAt(path.split('/')[0] ?? '')
  if (top instanceof TreeFolder && new Set(top.entries.map(({ cid }) => cid)).size > 1)
    throw ambiguous('shares', top.path, top.entries)
}

function ambiguous(what: 'files' | 'shares', path: string, entries: readonly ListedEntry[]): NodeError {
  const choices = entries.map(entry => `${entry.cid} (${formatBytes(entry.size)})`)
  return ambiguousPathError(what, path, 'download one by its cid', choices)
}

export function* cidOf(folder: TreeFolder): Generator<void, string> {
  const tree = new FolderTree()
  for (const file of folder.allFiles()) yield tree.set(file.path.slice(folder.path.length + 1), file)
  yield* tree.build()
  return tree.cid as string
}
