/**
 * Recognises the subfolders of joined group folders, which appear on the network as one share per device.
 */

import { computed } from '@preact/signals'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { groupFolders } from '../api/folders.ts'
import { shares, status } from '../api/live.ts'
import { type FileListRow, folderRow } from '../files/rows.ts'

/** The group folders, keyed by the cid of each of their local subfolders. */
const groupFoldersByCid = computed(() => {
  const cids = new Map<string | null | undefined, string | null>(
    shares.value.map(({ path, cid, files }) => [path, files > 0 ? cid : null])
  )
  const found = new Map<string, GroupFolder>()
  for (const folder of groupFolders.value)
    for (const part of [folder.own, ...folder.members]) {
      const cid = cids.get(part?.path)
      if (cid) found.set(cid, folder)
    }
  return found
})

/**
 * Returns the group folder that contains a path announced by a device.
 * @param among - whether this node must have joined it
 */
export function groupFolderAt(
  peerId: string | undefined,
  path: string,
  among: 'joined' | 'any' = 'joined'
): GroupFolder | undefined {
  const top = asDirectoryName(path.split('/')[0] ?? '')
  const [album, another] = groupFolders.value.filter(({ name, isJoined, members }) => {
    const parts = members.map(member => `${name} (${member.path?.replace(/^.*[\\/]/s, '')})`)
    const isMember =
      peerId === status.value?.peerId ||
      members.some(member => member.peerId === peerId && member.state === 'joined')
    return (isJoined || among === 'any') && isMember && [name, ...parts].map(asDirectoryName).includes(top)
  })
  return another === undefined ? album : undefined
}

/** A device replaces the characters that a directory's name cannot contain. */
function asDirectoryName(name: string): string {
  return name.replace(/[<>:"/\\|?*]/g, '_')
}

/** Replaces the subfolders of each group folder by one row that leads to it. */
export function withGroupFolderRows(rows: readonly FileListRow[]): FileListRow[] {
  const shown = rows.map((row): FileListRow => {
    const { place, path, isFolder, showsMatches } = row
    const album = isFolder
      ? (groupFoldersByCid.value.get(row.cid ?? '') ??
        groupFolderAt(place === 'shares' ? status.value?.peerId : place, path))
      : undefined
    const inner = row.isHeading ? { ...row, matches: withGroupFolderRows(row.matches ?? []) } : row
    if (album === undefined) return inner
    if (path.includes('/') || (showsMatches && !row.isHeading)) return { ...inner, target: null }
    return {
      ...folderRow(`group-folder:${album.id}`, '', row.listedAt, {}),
      name: album.name,
      modified: row.modified
    }
  })
  return [...Map.groupBy(shown, ({ key }) => key).values()].flatMap(same => same.slice(0, 1))
}
