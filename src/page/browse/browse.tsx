/**
 * The Browse view, which lists the folders of a peer, this node's shares, a finished download, a followed folder or a group
 * folder.
 */

import { useEffect, useState } from 'preact/hooks'
import { latestDownloadOf, status } from '../api/live.ts'
import type { LocatedItem } from '../files/pager.ts'
import { isPeerLocation } from '../files/rows.ts'
import { useCloseOnBack } from '../ui/close-on-back.ts'
import { pathTo, routeParameters } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { DOWNLOAD, Heading, titleOf } from './folder-heading.tsx'
import { FolderItems } from './folder-items.tsx'
import { FolderNotices } from './folder-notices.tsx'
import { FolderTools } from './folder-tools.tsx'
import { type FolderLocation, useFolderView } from './folder-view.ts'
import { AddToFolder, useGroupFolder } from './group-folder.tsx'
import { useFolderSelection } from './tracking.ts'
import { DeletionResult, useTrash } from './trash.tsx'
import { Viewer } from './viewer.tsx'

/**
 * A location prefix that only the web interface understands. It resolves to the latest finished download of a followed folder.
 */
const FOLLOW = 'follow:'

export function Browse() {
  const { at = 'shares', path = '' } = routeParameters.value
  const version = at.startsWith(FOLLOW) ? latestDownloadOf(at.slice(FOLLOW.length)) : undefined
  const stable = at === status.value?.peerId ? 'shares' : at
  const place = version === undefined ? stable : DOWNLOAD + version.id
  if (place.startsWith(FOLLOW))
    return status.value === undefined ? null : (
      <div class="closed">
        <h1>{uiStrings.value.errors['not-found']}</h1>
        <p>{uiStrings.value.follow.noVersion}</p>
        <a href={pathTo('transfers')}>{uiStrings.value.transfers}</a>
      </div>
    )
  return (
    <div class="browse">
      <Folder key={`${stable}/${path}`} at={stable} place={place} path={path} />
    </div>
  )
}

function Folder({ at, place, path }: FolderLocation & { at: string }) {
  const view = useFolderView(at, { place, path })
  const { query, pager, listing, folder, isGroupRoot } = view
  const groupFolder = useGroupFolder(place, pager)
  const selection = useFolderSelection(query, pager)

  const [viewed, setViewed] = useState<LocatedItem>()
  const closeViewer = useCloseOnBack(viewed !== undefined, () => setViewed(undefined))
  const hasNoFiles =
    view.errorCode === 'not-found' || (listing !== undefined && listing.total <= listing.counts.folders)
  useEffect(() => {
    if (hasNoFiles) closeViewer()
  }, [hasNoFiles])
  const trash = useTrash(groupFolder?.id ?? '', () => pager.refresh())

  return (
    <>
      <Heading title={groupFolder?.name ?? titleOf(place)} at={at} place={place} path={path} folder={folder}>
        {isGroupRoot && groupFolder !== undefined && <AddToFolder folder={groupFolder} />}
      </Heading>
      <FolderTools view={view} selection={selection} trash={trash} />
      {viewed === undefined && <DeletionResult trash={trash} />}
      <FolderNotices at={at} view={view} />
      <FolderItems view={view} selection={selection} onView={setViewed} />
      {listing !== undefined && viewed !== undefined && (
        <Viewer
          query={query}
          start={viewed}
          revision={pager.revision.value}
          listing={listing}
          trash={trash}
          isRemote={isPeerLocation(place)}
          onClose={closeViewer}
        />
      )}
    </>
  )
}
