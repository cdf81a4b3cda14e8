import { Ellipsis } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'
import { Icon } from './icon.tsx'

/** The smallest distance from the window's edges, in px. */
const MARGIN = 8

interface MenuProps {
  /** What the actions apply to, for the button's accessible name. */
  about?: string | undefined
  /** Replaces the ⋯ symbol and its label. */
  opener?: ComponentChildren
  class?: string | undefined
  /**
   * Buttons and links. They exist only while the menu is open, so a dialog that one opens belongs to the
   * menu's owner.
   */
  children: ComponentChildren
}

/** A button with a list of actions, which always stays inside the window. */
export function Menu({ about, opener, class: className = 'plain', children }: MenuProps) {
  const { moreActions } = uiStrings.value
  const id = useId()
  const button = useRef<HTMLButtonElement>(null)
  const list = useRef<HTMLDivElement>(null)
  const [isOpen, setOpen] = useState(false)

  const place = (): void => {
    if (isOpen && button.current !== null && list.current !== null) placeBeside(list.current, button.current)
  }
  useLayoutEffect(place)
  const closeAfterAction = ({ target }: Event): void => {
    if ((target as Element).closest('a, button') !== null) list.current?.hidePopover()
  }
  useLayoutEffect(() => {
    if (!isOpen) return undefined
    const closed = new AbortController()
    list.current?.addEventListener('click', closeAfterAction, { signal: closed.signal })
    for (const type of ['scroll', 'resize'])
      addEventListener(type, place, { capture: true, signal: closed.signal })
    return () => closed.abort()
  }, [isOpen])

  return (
    <>
      <button
        ref={button}
        type="button"
        class={`menu-button ${className}`}
        popovertarget={id}
        aria-label={opener ? undefined : [moreActions, about].filter(Boolean).join(': ')}
      >
        {opener ?? <Icon of={Ellipsis} />}
      </button>
      <div
        ref={list}
        id={id}
        class="menu"
        popover="auto"
        onBeforeToggle={({ newState }) => setOpen(newState === 'open')}
        onToggle={place}
      >
        {isOpen && children}
      </div>
    </>
  )
}

function placeBeside(list: HTMLElement, button: HTMLElement): void {
  const { clientWidth, clientHeight } = document.documentElement
  const { top, right, bottom } = button.getBoundingClientRect()
  const { offsetWidth: width, offsetHeight: height } = list
  const within = (at: number, size: number, room: number): string =>
    `${Math.max(MARGIN, Math.min(at, room - size - MARGIN))}px`

  const fitsBelow = bottom + height + MARGIN <= clientHeight
  list.style.left = within(right - width, width, clientWidth)
  list.style.top = within(fitsBelow ? bottom + 4 : top - height - 4, height, clientHeight)
}
