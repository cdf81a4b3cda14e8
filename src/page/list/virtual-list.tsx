/**
 * A virtualised list or grid, which renders only the items near the viewport.
 */
import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { hash } from '../ui/routes.ts'
import { renderedRange } from './rendered-range.ts'

const TILE_WIDTH = 168
const MIN_COLUMNS = 3
/**
 * The delay before `onRendered` is called, in ms, so that listing pages which are scrolled past quickly are
 * not fetched.
 */
const SETTLE_MS = 60

interface Props {
  total: number
  isGrid?: boolean
  /** The height of a list's rows, in px. */
  lineHeight?: number
  label: string
  /** Called with the range of rendered items, `from` up to `to`, and again whenever the range changes. */
  onRendered(from: number, to: number): void
  onKeyDown?(event: KeyboardEvent): void
  keyOf(index: number): string | number
  children(index: number): ComponentChildren
}

export function VirtualList({
  total,
  isGrid = false,
  lineHeight = TILE_WIDTH,
  label,
  onRendered,
  onKeyDown,
  keyOf,
  children
}: Props) {
  const list = useRef<HTMLUListElement>(null)
  const [{ scrolled, width, height }, setView] = useState({ scrolled: 0, width: 0, height: 0 })

  useLayoutEffect(() => {
    const measure = (): void => {
      const box = list.current?.getBoundingClientRect()
      if (box !== undefined) setView({ scrolled: -box.top, width: box.width, height: innerHeight })
    }

    const ended = new AbortController()
    for (const event of ['scroll', 'resize']) addEventListener(event, measure, { signal: ended.signal })
    // Content above the list can move it without a scroll event.
    const watcher = new ResizeObserver(() => requestAnimationFrame(measure))
    watcher.observe(document.body)
    measure()

    return () => {
      ended.abort()
      watcher.disconnect()
    }
  }, [])

  const isMeasured = width > 0
  useScrollRestoration(isMeasured)

  const columns = isGrid ? Math.max(MIN_COLUMNS, Math.floor(width / TILE_WIDTH)) : 1
  const rowHeight = isGrid && isMeasured ? Math.floor(width / columns) : lineHeight
  const [from, to] = renderedRange({ total, columns, rowHeight, scrolled, height, spare: isGrid ? 1 : 8 })

  useEffect(() => {
    const timer = setTimeout(() => onRendered(from, to), SETTLE_MS)
    return () => clearTimeout(timer)
  }, [onRendered, from, to])

  const style = {
    height: `${Math.ceil(total / columns) * rowHeight}px`,
    paddingTop: `${(from / columns) * rowHeight}px`,
    gridTemplateColumns: `repeat(${columns}, minmax(0, 1fr))`,
    gridAutoRows: `${rowHeight}px`
  }

  return (
    <ul
      ref={list}
      class={isGrid ? 'items tiles' : 'items lines'}
      style={style}
      aria-label={label}
      onKeyDown={onKeyDown}
    >
      {Array.from({ length: isMeasured ? to - from : 0 }, (_, i) => {
        const index = from + i
        return (
          <li key={keyOf(index)} aria-posinset={index + 1} aria-setsize={total}>
            {children(index)}
          </li>
        )
      })}
    </ul>
  )
}

/**
 * Saves the scroll position in each history entry and restores it, because the browser's own restoration runs
 * before the list has its height.
 */
function useScrollRestoration(isReady: boolean): void {
  const at = hash.value
  useLayoutEffect(() => {
    if (!isReady) return undefined
    if (history.state?.scrollY !== undefined) scrollTo(0, history.state.scrollY)
    const save = (): void => {
      if (location.hash === at) history.replaceState({ scrollY }, '')
    }
    const ended = new AbortController()
    // Safari limits how often the history state may be replaced, so the position is not saved on scroll.
    for (const event of ['click', 'beforeunload'])
      addEventListener(event, save, { capture: true, signal: ended.signal })
    return () => ended.abort()
  }, [isReady, at])
}
