/**
 * A list or grid of any length, of which only the part near the window is in the document.
 */
import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { hash } from '../ui/places.ts'
import type { Pager } from './pager.ts'
import { drawnRange } from './rows.ts'

/** Px. */
const ROW_HEIGHT = 56
const TILE_WIDTH = 168
const MIN_COLUMNS = 3
/** Pages that are scrolled past faster than this are not fetched, ms. */
const SETTLE_MS = 60

interface Props {
  pager: Pager
  total: number
  isGrid: boolean
  label: string
  children(item: ListingItem, index: number): ComponentChildren
}

export function VirtualList({ pager, total, isGrid, label, children }: Props) {
  const list = useRef<HTMLUListElement>(null)
  const [{ scrolled, width, height }, setView] = useState({ scrolled: 0, width: 0, height: 0 })
  useLayoutEffect(() => {
    const measure = (): void => {
      const box = list.current?.getBoundingClientRect()
      if (box !== undefined) setView({ scrolled: -box.top, width: box.width, height: innerHeight })
    }
    const ended = new AbortController()
    for (const event of ['scroll', 'resize']) addEventListener(event, measure, { signal: ended.signal })
    measure()
    return () => ended.abort()
  }, [])
  const isMeasured = width > 0
  useScrollRestoration(isMeasured)
  const columns = isGrid ? Math.max(MIN_COLUMNS, Math.floor(width / TILE_WIDTH)) : 1
  const rowHeight = isGrid && isMeasured ? Math.floor(width / columns) : ROW_HEIGHT
  const [from, to] = drawnRange({ total, columns, rowHeight, scrolled, height, spare: isGrid ? 1 : 8 })
  useEffect(() => {
    const timer = setTimeout(() => pager.want(from, to), SETTLE_MS)
    return () => clearTimeout(timer)
  }, [pager, from, to])
  const style = {
    height: `${Math.ceil(total / columns) * rowHeight}px`,
    paddingTop: `${(from / columns) * rowHeight}px`,
    gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
    gridAutoRows: `${rowHeight}px`
  }
  return (
    <ul ref={list} class={isGrid ? 'items tiles' : 'items lines'} style={style} aria-label={label}>
      {Array.from({ length: isMeasured ? to - from : 0 }, (_, i) => {
        const index = from + i
        const item = pager.item(index)
        return (
          <li
            key={item === undefined ? index : `${item.isFolder} ${item.path}`}
            aria-posinset={index + 1}
            aria-setsize={total}
          >
            {item !== undefined && children(item, index)}
          </li>
        )
      })}
    </ul>
  )
}

/** The browser restores the position before the list has its height, so each history entry records it. */
function useScrollRestoration(isReady: boolean): void {
  const at = hash.value
  useLayoutEffect(() => {
    if (!isReady) return undefined
    scrollTo(0, history.state?.scrollY ?? 0)
    const save = (): void => {
      if (location.hash === at) history.replaceState({ scrollY }, '')
    }
    const ended = new AbortController()
    // Safari limits how often the state may be replaced, so scrolling itself does not save it.
    for (const event of ['click', 'beforeunload'])
      addEventListener(event, save, { capture: true, signal: ended.signal })
    return () => ended.abort()
  }, [isReady, at])
}
