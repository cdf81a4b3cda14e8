import { ApiError } from '../api/client.ts'
import { isOnline, peerDisplayName, peerNameOf, status } from '../api/live.ts'
import { folderStrings } from '../files/folder-words.ts'
import { withoutShareId } from '../files/share-contents.tsx'
import { albumStrings } from '../files/words.ts'
import { explainError } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { memberCatalogStatusText } from '../ui/presence.ts'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { EmptyState, Notice } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import type { FolderView } from './folder-view.ts'
import { SameNameShares } from './same-name-shares.tsx'

export function FolderNotices({ at, view }: { at: string; view: FolderView }) {
  const w = uiStrings.value
  const { pager, listing, query, isGroupRoot } = view
  const { path } = view.location
  const isAmbiguous =
    pager.failure.value instanceof ApiError && pager.failure.value.reason === 'ambiguous-name'
  const otherFiles =
    query.album && listing !== undefined && !query.filter ? listing.counts.files - listing.total : 0
  // The kept file list of an offline member has no share ids.
  const mergedPath = path.replace(/^[^/]*/, withoutShareId)
  const isMerged =
    pager.failure.value !== undefined &&
    mergedPath !== path &&
    status.value?.group != null &&
    !isOnline(at) &&
    at !== 'shares'
  const emptyText = path === '' ? w.browse.nothing : w.emptyFolder
  const emptyAlbumText = albumStrings.value[otherFiles > 0 ? 'noPictures' : 'empty']

  return (
    <>
      {pager.failure.value !== undefined && !isAmbiguous && !isMerged && (
        <div class="failed" role="alert">
          <Notice
            tone="bad"
            actions={
              <button type="button" onClick={() => pager.retry()}>
                {w.retry}
              </button>
            }
          >
            {explainError(pager.failure.value)}
          </Notice>
        </div>
      )}
      {isMerged && (
        <Notice
          actions={
            <a class="button" href={pathToFolder(at, mergedPath)}>
              {w.open}
            </a>
          }
        >
          <bdi>{folderStrings.value.merged(peerNameOf(at))}</bdi>
        </Notice>
      )}
      {isAmbiguous && <SameNameShares at={at} path={path} />}
      {listing === undefined && pager.failure.value === undefined && (
        <p class="empty" role="status">
          <ActivityIndicator /> {w.folderLoading}
        </p>
      )}
      {listing?.offlineOwner && (
        <Notice class="others">
          <bdi>{memberCatalogStatusText(listing.offlineOwner, w)}</bdi>
        </Notice>
      )}
      {listing?.owner && (
        <Notice class="others">
          <bdi>
            {w.saved.copyOf(peerDisplayName(listing.owner), w.f.shortDate(listing.owner.asOf, 'minute'))}
          </bdi>
        </Notice>
      )}
      {listing?.incomplete && !listing.offlineOwner && (
        <Notice class="others">{w.browse[listing.incomplete]}</Notice>
      )}
      {listing?.total === 0 && query.filter && <p class="empty">{w.noMatch}</p>}
      {otherFiles > 0 && (
        <p class="others">
          <a href={pathTo('browse', { at, view: 'list' })}>{albumStrings.value.otherFiles(otherFiles)}</a>
        </p>
      )}
      {listing?.total === 0 && !listing.incomplete && !query.filter && (
        <EmptyState kind="folder" title={isGroupRoot ? emptyAlbumText : emptyText} />
      )}
    </>
  )
}
