/**
 * Group folder support for the Browse view: a listing that refreshes as files arrive, and controls for adding
 * files.
 */
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import { groupFolders } from '../api/folders.ts'
import { follows, shares } from '../api/live.ts'
import type { Pager } from '../files/pager.ts'
import { AddToFolder, audienceOf } from '../shares/add-to-folder.tsx'
import { browserUploadTarget } from '../shares/dropped.ts'

export const GROUP_FOLDER_PREFIX = 'group-folder:'
/** The minimum interval between refreshes of the listing, in ms. */
const REFRESH_MS = 700

/**
 * Returns the group folder at `place` and keeps its listing current. Undefined while loading, or if `place`
 * is not a group folder.
 */
export function useGroupFolder(place: string, pager: Pager): GroupFolder | undefined {
  const isGroupFolder = place.startsWith(GROUP_FOLDER_PREFIX)
  const folder = isGroupFolder
    ? groupFolders.value.find(({ id }) => GROUP_FOLDER_PREFIX + id === place)
    : undefined
  const dependencies = isGroupFolder ? [groupFolders.value, follows.value, shares.value] : []
  const latest = useRef<{ pager: Pager; timer?: number | undefined; isListed?: true }>({ pager }).current
  latest.pager = pager
  // Further changes do not postpone the refresh, or a steady stream of photos would never be shown.
  useEffect(() => {
    if (latest.isListed && isGroupFolder)
      latest.timer ??= window.setTimeout(() => {
        latest.timer = undefined
        latest.pager.refresh()
      }, REFRESH_MS)
    latest.isListed = true
  }, dependencies)
  useEffect(() => () => clearTimeout(latest.timer), [])
  useDropTarget(folder)
  return folder
}

export function useDropTarget(folder: GroupFolder | undefined): void {
  // A folder with a problem remains the drop target, so that a drop reports that problem.
  const audience = folder?.own ? audienceOf(folder) : undefined
  useLayoutEffect(() => {
    if (folder === undefined || audience === undefined) return undefined
    browserUploadTarget.value = { id: folder.id, name: folder.name, isInbox: folder.isInbox, audience }
    return () => {
      browserUploadTarget.value = undefined
    }
  }, [folder?.id, folder?.name, audience])
}

export function GroupFolderActions({ folder }: { folder: GroupFolder }) {
  return (
    <div class="acts" title={audienceOf(folder)}>
      <AddToFolder folder={folder} />
    </div>
  )
}
