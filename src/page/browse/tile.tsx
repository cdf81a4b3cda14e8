/**
 * One item of a folder, as a tile.
 */

import type { RefObject } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { isOwnMachine } from '../api/client.ts'
import { PICTURE_BYTES } from '../files/file-view.tsx'
import { isHeic, showsHeic } from '../files/heic.ts'
import { albumWords } from '../files/words.ts'
import { Select } from '../list/row-line.tsx'
import { kindOf, labelOf, viewOf } from '../ui/kinds.ts'
import { Badge } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { cachedThumbnail, fromEmbedded, fromWhole, mayEmbedThumbnail, type Thumbnail } from './thumbnails.ts'

/** Tiles that are scrolled past faster than this are not fetched, ms. */
const SETTLE_MS = 100

interface Props {
  /** Where a folder leads. */
  href: string
  item: ListingItem
  isSelected: boolean
  onSelect(isRange: boolean): void
  onOpen(): void
}

export function Tile({ item, href, isRemote, isSelected, onSelect, onOpen }: Props & { isRemote: boolean }) {
  const w = words.value
  const { name, isFolder, mime, files, modified, author } = item
  const button = useRef<HTMLButtonElement>(null)
  const url = useThumbnail(item, button, isRemote)
  const kind = isFolder ? 'folder' : kindOf(mime)
  const note = isFolder ? w.files(files) : isHeic(mime) && showsHeic() === false && albumWords.value.noHeic
  const face =
    url === undefined ? (
      <span class="face">
        {kind === 'video' ? <span class="play" /> : <Badge kind={kind} label={labelOf(name)} />}
        <bdi>{name}</bdi>
        {note && <small>{note}</small>}
      </span>
    ) : (
      <img src={url} alt="" />
    )
  const label =
    author === undefined ? name : `${name}, ${albumWords.value.by(author.name, w.f.date(modified))}`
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
          {author !== undefined && url !== undefined && <span class="unseen">{name}</span>}
          {author !== undefined && (
            <span class="author">
              <bdi>{author.name}</bdi>
              <span>{w.f.date(modified)}</span>
            </span>
          )}
        </button>
      )}
      <Select name={name} isSelected={isSelected} onSelect={onSelect} />
    </>
  )
}

/** Undefined while it loads, and for a picture that cannot be shown: the tile then has its name. */
function useThumbnail(
  item: ListingItem,
  tile: RefObject<Element | null>,
  isRemote: boolean
): string | undefined {
  const { target, mime, size, modified, version } = item
  const [url, setUrl] = useState<string>()
  const isShown = viewOf(mime) === 'picture' && (!isHeic(mime) || showsHeic() === true)
  useEffect(() => {
    if (target === null || !isShown) return undefined
    const picture = { target, mime, size, modified, version }
    const ended = new AbortController()
    const { signal } = ended
    let made: string | undefined
    const show = (thumbnail: Thumbnail | undefined): void => {
      if (signal.aborted || thumbnail === undefined) return
      if (made !== undefined) URL.revokeObjectURL(made)
      made = URL.createObjectURL(thumbnail.blob)
      setUrl(made)
    }
    const load = async (): Promise<void> => {
      let first = cachedThumbnail(picture)
      if (first === undefined && mayEmbedThumbnail(picture)) {
        if (isRemote && tile.current !== null) await untilVisible(tile.current, signal)
        first = await fromEmbedded(picture, signal)
        show(first)
      }
      // A sharper tile is worth the whole file only when no network carries it.
      const isWanted = first === undefined || (first.isBlurred && !isRemote && isOwnMachine)
      if (isWanted && size <= PICTURE_BYTES) show(await fromWhole(picture, signal))
    }
    show(cachedThumbnail(picture))
    const timer = setTimeout(() => {
      load().catch(error => signal.aborted || console.debug('no thumbnail could be made', error))
    }, SETTLE_MS)
    return () => {
      clearTimeout(timer)
      ended.abort()
      setUrl(undefined)
      if (made !== undefined) URL.revokeObjectURL(made)
    }
  }, [target, mime, size, modified, version, isShown, isRemote, tile])
  return url
}

/** Rows beyond the edges of the window are drawn too, and would each cost a block from a peer. */
function untilVisible(element: Element, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const observer = new IntersectionObserver(entries => {
      if (!entries.some(({ isIntersecting }) => isIntersecting)) return
      observer.disconnect()
      resolve()
    })
    observer.observe(element)
    signal.addEventListener('abort', () => {
      observer.disconnect()
      reject(signal.reason)
    })
  })
}
