/**
 * Shows a folder's cover picture, or else an icon for its kind.
 */

import { useRef } from 'preact/hooks'
import type { FolderKind } from '../../base/covers.ts'
import { isViewer } from '../api/client.ts'
import { type FileKind, kindOf } from '../ui/kinds.ts'
import { locateOwnFolder } from './own-folder.ts'
import { type FileListRow, isPeerLocation } from './rows.ts'
import { fetchThumbnail, type LoadedThumbnail, runQueued, useThumbnail } from './thumbnails.ts'

/**
 * How long a cached cover picture stays fresh, in ms. Its cache key includes the folder's size, but replacing the picture may not
 * change that size.
 */
const FRESH_MS = 30_000
const ICONS: Readonly<Record<FileKind, string>> = {
  folder: 'M3 7a2 2 0 0 1 2-2h4l2.5 2.5H19a2 2 0 0 1 2 2V17a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2z',
  sound: 'M9 17V6l10-2v11M9 17a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0m10-2a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0',
  picture: 'M4 5h16v14H4zm0 11 5-5 4 4 2-2 5 5M15.5 9h.01',
  video: 'M3 6h18v12H3zm7 3v6l5-3z',
  text: 'M6 3h8l4 4v14H6zm3 8h6m-6 4h6',
  other: 'M6 3h8l4 4v14H6z'
}
const KINDS: Readonly<Record<FolderKind, FileKind>> = {
  audio: 'sound',
  image: 'picture',
  video: 'video',
  document: 'folder'
}

type Folder = Pick<FileListRow, 'place' | 'path'> &
  Partial<Pick<FileListRow, 'size' | 'hasAudio' | 'ownFolder' | 'have'>> & {
    /** Whether the folder is not known to exist, in which case no cover is requested. */
    isUnlisted?: boolean
  }

/** The cover is decorative, because the folder's name is shown beside it. The parent's CSS sets its size. */
export function FolderCover({ folder }: { folder: Folder }) {
  const element = useRef<HTMLSpanElement>(null)
  const { url, kind } = useCover(folder, element)
  // p2pnode 0.6.0 reports any folder with a subfolder such as `CD4` as audio.
  const isMistaken = kind === 'audio' && folder.hasAudio === false
  const icon = kind === undefined || isMistaken ? 'folder' : KINDS[kind]
  return (
    <span ref={element} class="cover" data-kind={icon}>
      {url === undefined ? <KindIcon kind={icon} /> : <img src={url} alt="" />}
    </span>
  )
}

export function FolderIcon() {
  return (
    <span class="cover" data-kind="folder">
      <KindIcon kind="folder" />
    </span>
  )
}

export function FileIcon({ mime }: { mime: string }) {
  return (
    <span class="cover of-file">
      <KindIcon kind={kindOf(mime)} />
    </span>
  )
}

export function KindIcon({ kind }: { kind: FileKind }) {
  return (
    <svg viewBox="0 0 24 24" aria-hidden="true">
      <path d={ICONS[kind]} />
    </svg>
  )
}

/** Loads a folder's cover, from this node's own copy if this node has the folder, which saves a request to the peer. */
function useCover(
  folder: Folder,
  element: Parameters<typeof useThumbnail>[1]
): ReturnType<typeof useThumbnail> {
  const { ownFolder, have, size } = folder
  const { place, path } =
    (have && ownFolder && isPeerLocation(folder.place) && locateOwnFolder(ownFolder)) || folder
  const key = isViewer.value || folder.isUnlisted ? undefined : `${size} ${place}/${path}`
  const load = (signal: AbortSignal): Promise<LoadedThumbnail> =>
    runQueued(place, signal, () => fetchThumbnail({ place, path }, signal))
  return useThumbnail(key, element, load, FRESH_MS)
}
