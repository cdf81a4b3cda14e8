/**
 * One item of a folder, as a line or as a tile.
 */
import { useEffect, useState } from 'preact/hooks'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { PICTURE_BYTES } from '../find/preview.tsx'
import { kindOf, labelOf, viewOf } from '../ui/kinds.ts'
import { Badge } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { cachedThumbnail, thumbnail } from './thumbnails.ts'

/** Tiles that are scrolled past faster than this are not fetched, ms. */
const SETTLE_MS = 100

interface Props {
  item: ListingItem
  isSelected: boolean
  onToggle(): void
  onOpen(): void
}

/** @param href - where a folder leads */
export function Line({ item, href, isSelected, onToggle, onOpen }: Props & { href: string }) {
  const w = words.value
  const { name, isFolder, mime, size, files, modified } = item
  return (
    <>
      <Select name={name} isSelected={isSelected} onToggle={onToggle} />
      <Badge kind={isFolder ? 'folder' : kindOf(mime)} label={labelOf(name)} />
      {isFolder ? (
        <a class="name" href={href} title={name}>
          <bdi>{name}</bdi>
        </a>
      ) : (
        <button type="button" class="name" title={name} onClick={onOpen}>
          <bdi>{name}</bdi>
        </button>
      )}
      <p>
        <span>{isFolder ? `${w.files(files)}, ${w.f.bytes(size)}` : w.f.bytes(size)}</span>
        <span>{w.f.date(modified)}</span>
      </p>
    </>
  )
}

export function Tile({ item, isSelected, onToggle, onOpen }: Props) {
  const url = useThumbnail(item)
  return (
    <>
      <button type="button" title={item.name} aria-label={item.name} onClick={onOpen}>
        {url === undefined ? <bdi>{item.name}</bdi> : <img src={url} alt="" />}
      </button>
      <Select name={item.name} isSelected={isSelected} onToggle={onToggle} />
    </>
  )
}

function Select({ name, isSelected, onToggle }: { name: string } & Pick<Props, 'isSelected' | 'onToggle'>) {
  return (
    <label class="select">
      <input
        type="checkbox"
        aria-label={words.value.browse.select(name)}
        checked={isSelected}
        onChange={onToggle}
      />
    </label>
  )
}

/** Undefined while it loads, and for a picture that cannot be shown: the tile then has its name. */
function useThumbnail({ target, mime, size }: ListingItem): string | undefined {
  const [url, setUrl] = useState<string>()
  useEffect(() => {
    if (target === null || viewOf(mime) !== 'picture' || size > PICTURE_BYTES) return undefined
    const ended = new AbortController()
    let made: string | undefined
    const show = (blob: Blob): void => {
      if (ended.signal.aborted) return
      made = URL.createObjectURL(blob)
      setUrl(made)
    }
    const load = (): void => {
      thumbnail(target, ended.signal).then(show, error => {
        if (!ended.signal.aborted) console.debug('no thumbnail could be made', error)
      })
    }
    const cached = cachedThumbnail(target)
    const timer = cached === undefined ? setTimeout(load, SETTLE_MS) : void show(cached)
    return () => {
      clearTimeout(timer)
      ended.abort()
      setUrl(undefined)
      if (made !== undefined) URL.revokeObjectURL(made)
    }
  }, [target, mime, size])
  return url
}
