/**
 * Resolves a path of an offline member to the content to download, using its stored member catalog.
 */
import { setImmediate as yieldTurn } from 'node:timers/promises'
import type { PeerKey } from '../../../base/ports.ts'
import { type FolderPageItem, isFolder } from '../../../wire/list-message.ts'
import type { OfflineMemberLibrary } from '../../network/library/offline-member-library.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import { FolderTree } from '../share/entries/folder-tree.ts'

export interface MemberCatalogContent {
  cid: string
  /** The folder's nodes, and the cids and total size of its files. Absent for a file. */
  folder?: { tree: FolderTree; files: string[]; size: number }
}

/**
 * Returns the content at a path. Undefined if the member catalog is incomplete, lacks the path, or has
 * conflicting content at it, because only the owner can resolve it then.
 */
export async function memberCatalogContentAt(
  library: OfflineMemberLibrary | undefined,
  { peer, path }: { peer: PeerKey; path: string }
): Promise<MemberCatalogContent | undefined> {
  if (library?.catalogStateOf(peer) !== 'whole') return undefined
  // A stored member catalog has no share ids, so it cannot distinguish the files of shares with the same
  // name.
  if (library.countSharesNamed(peer, path.split('/')[0] as string) > 1) return undefined
  const [item, conflicting] = library.list(peer, { path, depth: 'item' }).items
  if (item === undefined || conflicting !== undefined) return undefined
  if (!isFolder(item)) return { cid: item.cid as string }
  const folder = { tree: new FolderTree(), files: [] as string[], size: item.size }
  for (let after: FolderPageItem | undefined, more = true; more; await yieldTurn()) {
    const page = library.list(peer, { path, depth: 'all', after })
    if (page.listing !== 'whole') return undefined
    for (const { path: each, cid, size } of page.items)
      if (cid !== undefined && each !== path) {
        folder.tree.set(each.slice(path.length + 1), { cid, size })
        if (size > 0) folder.files.push(cid)
      }
    ;[after, more] = [page.items.at(-1), page.more]
  }
  await runInSlices(folder.tree.build())
  return { cid: folder.tree.cid as string, folder }
}
