/**
 * One item of a folder, as a tile.
 */

import { useRef } from 'preact/hooks'
import { mayHaveThumbnail } from '../../base/covers.ts'
import { FolderCover } from '../files/cover.tsx'
import { canDecodeHeic, isHeic } from '../files/heic.ts'
import { type FileListRow, isPeerLocation } from '../files/rows.ts'
import {
  fetchThumbnail,
  type LoadedThumbnail,
  runQueued,
  useThumbnail,
  versionKey
} from '../files/thumbnails.ts'
import { albumStrings, authorsOf } from '../files/words.ts'
import { RowCheckbox } from '../list/file-row-view.tsx'
import { HandInChip } from '../list/hand-in-chip.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { kindOf, previewKindOf } from '../ui/kinds.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { makeThumbnail } from './browser-thumbnails.ts'

interface Props {
  /** The link target if the item is a folder. */
  href: string
  item: FileListRow
  isSelected: boolean
  onSelect(isRange: boolean): void
  onOpen(): void
}

export function Tile({ item, href, isSelected, onSelect, onOpen }: Props) {
  const w = uiStrings.value
  const { name, isFolder, mime, files, modified, author } = item
  const authors = authorsOf(item)

  const button = useRef<HTMLButtonElement>(null)
  const isShown = previewKindOf(mime) === 'picture' && (!isHeic(mime) || canDecodeHeic() !== undefined)
  const { url } = useThumbnail(isShown ? versionKey(item) : undefined, button, signal =>
    thumbnailOf(item, signal)
  )

  const kind = kindOf(mime)
  const note = isFolder
    ? w.files(files)
    : isHeic(mime) && canDecodeHeic() === false && albumStrings.value.noHeic

  const fileIcon = () => (kind === 'video' ? <span class="play" /> : <Kind of={iconKindOf(name)} />)
  const face =
    url === undefined ? (
      <span class="face">
        {isFolder ? <FolderCover folder={item} /> : fileIcon()}
        <bdi>{name}</bdi>
        {note && <small>{note}</small>}
      </span>
    ) : (
      <img src={url} alt="" />
    )

  const label = author === undefined ? name : `${name}, ${albumStrings.value.by(authors, w.f.date(modified))}`

  return (
    <>
      {isFolder ? (
        <a class="tile" href={href} title={name}>
          {face}
        </a>
      ) : (
        <button
          ref={button}
          type="button"
          class="tile"
          title={label}
          aria-label={url !== undefined && author === undefined ? name : undefined}
          onClick={onOpen}
        >
          {face}
          <HandInChip item={item} />
          {author !== undefined && url !== undefined && <span class="unseen">{name}</span>}
          {author !== undefined && (
            <span class="author">
              <bdi>{authors}</bdi>
              <span>{w.f.date(modified)}</span>
            </span>
          )}
        </button>
      )}
      <RowCheckbox name={name} isSelected={isSelected} onSelect={onSelect} />
    </>
  )
}

/**
 * Loads a tile's thumbnail from the node, or else makes it in the browser. Original files are fetched one at
 * a time, so that the first tile does not wait for the others.
 */
async function thumbnailOf(
  { place, target, mime, size }: FileListRow,
  signal: AbortSignal
): Promise<LoadedThumbnail> {
  if (target === null) return {}
  if (mayHaveThumbnail({ mime })) {
    const made = await runQueued(place, signal, () => fetchThumbnail({ place, target }, signal))
    const needsBrowser = isHeic(mime) ? made.blob === undefined && canDecodeHeic() : made.isUnsupported
    if (!needsBrowser) return made
  }
  const make = (): Promise<Blob | undefined> =>
    makeThumbnail({ target, mime, size }, isPeerLocation(place), signal)
  return { blob: await runQueued(`files of ${place}`, signal, make, 1) }
}
