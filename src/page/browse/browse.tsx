/**
 * The Browse view, which lists the folders of a peer, this node's shares, a finished download, a followed
 * folder or a group folder.
 */

import { useEffect, useRef, useState } from 'preact/hooks'
import { isAdmin } from '../api/client.ts'
import { groupFolders } from '../api/folders.ts'
import { latestDownloadOf, status } from '../api/live.ts'
import { useSavedFolders } from '../api/saved.ts'
import { type LocatedItem, locateItems } from '../files/pager.ts'
import { isPeerLocation } from '../files/rows.ts'
import { ErrorMessage, useAsyncValue } from '../ui/async-value.tsx'
import { TranslatedError } from '../ui/attempt.ts'
import { useCloseOnBack } from '../ui/close-on-back.ts'
import { pathTo, pathToFolder, routeParameters } from '../ui/routes.ts'
import { Title } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { DOWNLOAD, Heading, titleOf } from './folder-heading.tsx'
import { FolderItems } from './folder-items.tsx'
import { FolderNotices } from './folder-notices.tsx'
import { FolderTools } from './folder-tools.tsx'
import { type FolderLocation, useFolderView } from './folder-view.ts'
import { GROUP_FOLDER_PREFIX, GroupFolderActions, useGroupFolder } from './group-folder.tsx'
import { Inbox } from './inbox/inbox.tsx'
import { MemberSummary } from './inbox/member-parts.tsx'
import { SavedFolderState } from './saved-folder.tsx'
import { useFolderSelection } from './tracking.ts'
import { DeletionResult, useTrash } from './trash.tsx'
import { FolderViewer } from './viewer.tsx'

/**
 * A location prefix that only the web interface understands. It resolves to the latest finished download of a
 * followed folder.
 */
const FOLLOW = 'follow:'

export function Browse() {
  const { at = 'shares', path = '', open } = routeParameters.value
  const version = at.startsWith(FOLLOW) ? latestDownloadOf(at.slice(FOLLOW.length)) : undefined
  const stable = at === status.value?.peerId ? 'shares' : at
  const place = version === undefined ? stable : DOWNLOAD + version.id
  if (place.startsWith(FOLLOW))
    return status.value === undefined ? null : (
      <Title text={uiStrings.value.errors['not-found']} detail={uiStrings.value.follow.noVersion}>
        <a class="button" href={pathTo('transfers')}>
          {uiStrings.value.transfers}
        </a>
      </Title>
    )

  const folder = groupFolders.value.find(({ id }) => GROUP_FOLDER_PREFIX + id === place)
  const isInboxRoot = folder?.isInbox && path === '' && !open && routeParameters.value.view === undefined
  if (folder && (isInboxRoot || !folder.isJoined)) return <Inbox key={folder.id} folder={folder} />

  return (
    <div class="browse">
      <Folder key={`${stable}/${path}/${open}`} at={stable} place={place} path={path} open={open} />
    </div>
  )
}

/** @param open - the name of a file or subfolder to open, as a link in a document asks */
function Folder({ at, place, path, open }: FolderLocation & { at: string; open: string | undefined }) {
  const view = useFolderView(at, { place, path })
  const { query, pager, listing, folder, isGroupRoot } = view
  const groupFolder = useGroupFolder(place, pager)
  const [saved] = useSavedFolders(
    isAdmin.value && at.startsWith(DOWNLOAD) && at.slice(DOWNLOAD.length)
  ).folders
  const selection = useFolderSelection(query, pager)

  const [viewed, setViewed] = useState<LocatedItem>()
  const closeViewer = useCloseOnBack(viewed !== undefined, () => setViewed(undefined))
  // The viewer keeps the last listing from the owner, so that it can wait while the owner is offline.
  const isWaiting =
    viewed !== undefined &&
    isPeerLocation(place) &&
    view.errorCode !== 'conflict' &&
    (listing === undefined || listing.offlineOwner !== undefined)
  const shown = useRef({ listing, revision: 0 })
  if (!isWaiting || shown.current.listing === undefined)
    shown.current = { listing, revision: pager.revision.value }

  const hasNoFiles =
    !isWaiting &&
    (view.errorCode === 'not-found' ||
      view.errorCode === 'conflict' ||
      (listing !== undefined && listing.total <= listing.counts.folders))
  useEffect(() => {
    if (hasNoFiles) closeViewer()
  }, [hasNoFiles])
  const { problem } = useAsyncValue(async signal => {
    if (open === undefined) return

    const linked = path === '' ? open : `${path}/${open}`
    const found = (await locateItems(query, new Set([linked]), signal)).get(linked)
    if (found === undefined) throw new TranslatedError(`${open}: ${uiStrings.value.errors['not-found']}`)
    if (found.item.isFolder) location.replace(pathToFolder(at, linked))
    else setViewed(found)
  })
  const trash = useTrash(groupFolder, () => pager.refresh())

  return (
    <>
      <Heading
        title={groupFolder?.name ?? titleOf(place, saved?.name)}
        at={at}
        place={place}
        path={path}
        folder={folder}
      >
        {isGroupRoot && groupFolder !== undefined && <GroupFolderActions folder={groupFolder} />}
      </Heading>
      {saved !== undefined && saved.follow === undefined && <SavedFolderState folder={saved} pager={pager} />}
      {groupFolder && <MemberSummary place={place} path={path} folder={groupFolder} />}
      <FolderTools view={view} selection={selection} trash={trash} />
      {viewed === undefined && <DeletionResult trash={trash} />}
      <ErrorMessage text={problem} />
      <FolderNotices at={at} view={view} />
      <FolderItems view={view} selection={selection} onView={setViewed} />
      {shown.current.listing !== undefined && viewed !== undefined && (
        <FolderViewer
          query={query}
          start={viewed}
          revision={shown.current.revision}
          listing={shown.current.listing}
          trash={trash}
          onClose={closeViewer}
        />
      )}
    </>
  )
}
