/**
 * A folder's cover, name and parent folders.
 */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Listing } from '../../node/api/listing-shapes.ts'
import { downloadAt, peerNameOf, peers } from '../api/live.ts'
import { FolderCover } from '../files/cover.tsx'
import { isPeerLocation } from '../files/rows.ts'
import { withoutShareId } from '../files/share-contents.tsx'
import { albumStrings } from '../files/words.ts'
import { hits } from '../search/search.ts'
import { Avatar } from '../ui/person.tsx'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'
import type { FolderLocation } from './folder-view.ts'
import { GROUP_FOLDER_PREFIX } from './group-folder.tsx'

export const DOWNLOAD = 'download:'

export function titleOf(place: string, savedName?: string): string {
  const w = uiStrings.value
  if (place === 'shares') return w.myShares
  if (place.startsWith(GROUP_FOLDER_PREFIX)) return albumStrings.value.groupFolder
  if (!isPeerLocation(place)) return savedName ?? downloadAt(place)?.name ?? w.transfers
  if (peers.value.some(({ peerId }) => peerId === place)) return peerNameOf(place)
  // A search hit's provider may not be connected, so its nickname is taken from the hits.
  return (
    hits.value.flatMap(hit => hit.providers).find(({ peerId }) => peerId === place)?.nickname ||
    peerNameOf(place)
  )
}

export function Heading({
  title,
  at,
  place,
  path,
  folder,
  children
}: FolderLocation & { title: string; at: string; folder: Listing | undefined; children: ComponentChildren }) {
  const w = uiStrings.value
  const heading = useRef<HTMLHeadingElement>(null)
  // Focus the heading, because the focused link that led here has been removed.
  useLayoutEffect(() => heading.current?.focus({ preventScroll: true }), [])
  const parts = path === '' ? [] : path.split('/')
  const crumbs = [title, ...parts].map((name, i) => ({
    name: i === 1 ? withoutShareId(name) : name,
    href: pathToFolder(at, parts.slice(0, i).join('/'))
  }))
  const current = crumbs.pop()?.name
  if (place.startsWith(DOWNLOAD)) crumbs.unshift({ name: w.transfers, href: pathTo('transfers') })
  return (
    <header class="title">
      {path !== '' || place.startsWith(DOWNLOAD) ? (
        <FolderCover
          folder={{
            place,
            path,
            ...(folder === undefined
              ? { isUnlisted: true }
              : { size: folder.size, hasAudio: folder.hasAudio })
          }}
        />
      ) : (
        isPeerLocation(place) && <Avatar peerId={place} size={44} />
      )}
      <div>
        {crumbs.length > 0 && (
          <nav class="crumbs" aria-label={w.browse.path}>
            {crumbs.map(({ name, href }) => (
              <span key={href}>
                <a href={href}>
                  <bdi>{name}</bdi>
                </a>
              </span>
            ))}
          </nav>
        )}
        <h1 ref={heading} tabIndex={-1}>
          <bdi>{current}</bdi>
        </h1>
      </div>
      {children}
    </header>
  )
}
