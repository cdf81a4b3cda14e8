/**
 * Recognises the parts of joined group folders, which the network knows as one share for each device.
 */
import { computed } from '@preact/signals'
import type { Hit } from '../../node/api/api.ts'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { groupFolders } from '../api/folders.ts'
import { shares, status } from '../api/live.ts'
import { kindOf } from '../ui/kinds.ts'

/** By the cid of each subfolder on this disk. */
export const albumsByCid = computed(() => {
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

/** The group folder in which a device announces a path. */
export function albumAt(peerId: string | undefined, path: string): GroupFolder | undefined {
  const [top] = path.split('/')
  const [album, another] = groupFolders.value.filter(({ name, isJoined, members }) => {
    const parts = members.map(member => `${name} (${member.path?.replace(/^.*[\\/]/s, '')})`)
    const isMember =
      peerId === status.value?.peerId ||
      members.some(member => member.peerId === peerId && member.state === 'joined')
    return isJoined && isMember && [name, ...parts].some(each => each === top)
  })
  return another === undefined ? album : undefined
}

/** The group folder of which a hit is a whole subfolder. */
export function albumOf({ cid, mime, path, providers }: Hit): GroupFolder | undefined {
  if (kindOf(mime) !== 'folder' || path.includes('/')) return undefined
  return albumsByCid.value.get(cid) ?? albumAt(providers[0]?.peerId, path)
}

export function oneOfEachAlbum<H extends Hit>(hits: Iterable<H>): H[] {
  return [...Map.groupBy(hits, hit => albumOf(hit) ?? hit).values()].flatMap(parts => parts.slice(0, 1))
}
