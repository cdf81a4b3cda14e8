/**
 * The heading of the hits in one folder. Each folder of its path can be opened or downloaded.
 */

import { folderTarget, placeOf } from '../../base/hit-folders.ts'
import type { Hit } from '../../node/api/api.ts'
import { download, shownName, status } from '../api/live.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import { albumAt } from '../search/albums.ts'
import { folderOf, type ShownHit, shownPlace } from '../search/hits.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Island } from '../ui/parts.tsx'
import { report, say } from '../ui/toast.tsx'
import { words } from '../words/words.ts'

/** Of a deeper path, only the last folders are shown. */
const MAX_PARTS = 8

/** @param hit - any hit in the folder @param isLoose - it only ends the folder before it */
export function FolderHead({ hit, isLoose = false }: { hit: ShownHit; isLoose?: boolean }) {
  const w = words.value
  const { holder: provider, path: folderPath } = shownPlace(hit)
  const parts = folderPath.split('/')
  if (provider === undefined || isLoose) return <li class="folder-head loose">{w.otherResults}</li>
  const { peerId } = provider
  const isOwn = peerId === status.value?.peerId
  const album = albumAt(peerId, folderPath)
  const folders = parts
    .map((name, i) => ({ name, path: parts.slice(0, i + 1).join('/') }))
    .slice(album ? 1 : 0)
    .slice(-MAX_PARTS)
  const get = (name: string, path: string): void => {
    download(folderTarget(peerId, path), { parents: true }).then(() => say(w.browse.queued(name)), report)
  }
  return (
    <li class="folder-head">
      <Island seed={peerId} size={28} />
      <div class="crumbs">
        <span>
          <BrowseLink at={peerId}>
            <bdi>{isOwn ? w.myShares : shownName(provider)}</bdi>
          </BrowseLink>
        </span>
        {album && (
          <span>
            <BrowseLink at={`group-folder:${album.id}`}>
              <bdi>{album.name}</bdi>
            </BrowseLink>
          </span>
        )}
        {parts.length > MAX_PARTS && <span>…</span>}
        {folders.map(({ name, path }, i) => (
          <span key={path}>
            <BrowseLink at={peerId} path={path}>
              <bdi>{name}</bdi>
            </BrowseLink>
            {!isOwn && !album && (
              <button
                type="button"
                title={w.getFolderNamed(name)}
                aria-label={w.getFolderNamed(name)}
                onClick={() => get(name, path)}
              >
                <svg width="14" height="14" viewBox="0 0 14 14" aria-hidden="true">
                  <path d="M7 1v8M3.5 6 7 9.5 10.5 6M2 13h10" />
                </svg>
                {i === folders.length - 1 && w.getFolder}
              </button>
            )}
            {!isOwn && !album && i === folders.length - 1 && (
              <FollowButton target={folderTarget(peerId, path)} name={name} />
            )}
          </span>
        ))}
        {hit.folder?.files !== undefined && (
          <p class="totals">
            {w.folderTotals(hit.folder.files, w.f.bytes(hit.folder.size ?? 0), hit.folder.holders.length)}
          </p>
        )}
      </div>
    </li>
  )
}

/** Names the folder of a hit that has no heading, at the end of a line. */
export function FolderLink({ hit }: { hit: Hit }) {
  const { provider, path } = placeOf(hit)
  if (provider === undefined || !path.includes('/')) return null
  return (
    <>
      {', '}
      <BrowseLink class="in-folder" at={provider.peerId} path={path.slice(0, path.lastIndexOf('/'))}>
        <bdi>{folderOf({ path })}</bdi>
      </BrowseLink>
    </>
  )
}
