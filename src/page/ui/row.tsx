/**
 * The row of every list except folder listings: an icon, a name with one line of detail, a person, a state,
 * one action and a menu.
 */
import { Info } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'
import { Icon } from './icon.tsx'
import { Menu } from './menu.tsx'

export interface RowProps {
  /** A `Kind`, an `Avatar` or a cover. */
  icon: ComponentChildren
  name: string
  href?: string | undefined
  detail?: ComponentChildren
  /** Appears under the detail, such as a progress bar. */
  below?: ComponentChildren
  /** A `Person`, or a short text. A phone omits it. */
  person?: ComponentChildren
  /** A `Chip`, or a date. */
  state?: ComponentChildren
  /** One button. A phone shows only its icon, if it has one. */
  action?: ComponentChildren
  menu?: ComponentChildren
  /** Opens from the menu, or by a click on the row. */
  details?: ComponentChildren
  /** If set, the row's action is a button with this label, which opens the details. */
  detailsAction?: string | undefined
  isOpenAtFirst?: boolean | undefined
  class?: string | undefined
  /** The dialogs of the row's actions. */
  children?: ComponentChildren
}

/** Put rows in `<ul class="list">`. */
export function Row({
  icon,
  name,
  href,
  detail,
  below,
  person,
  state,
  action,
  menu,
  details,
  detailsAction,
  isOpenAtFirst = false,
  class: className = '',
  children
}: RowProps) {
  const [choice, setOpen] = useState<boolean>()
  const isOpen = Boolean(details) && (choice ?? isOpenAtFirst)
  const label = <bdi>{name}</bdi>

  const toggle = (): void => setOpen(!isOpen)
  const toggleOnBlankSpace = ({ target }: MouseEvent): void => {
    const isControl = (target as Element).closest('a, button, input, label, dialog, .menu, .details') !== null
    if (details && !isControl && getSelection()?.isCollapsed) toggle()
  }

  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the menu has the same action for the keyboard
    <li class={`row ${className}`} data-open={details ? isOpen : undefined} onClick={toggleOnBlankSpace}>
      {icon}
      <div class="subject">
        <h3 class="cut" title={name}>
          {href === undefined ? label : <a href={href}>{label}</a>}
        </h3>
        {detail && <p class="cut">{detail}</p>}
        {below}
      </div>
      <div class="who">{person}</div>
      <div class="state">{state}</div>
      <div class="actions">
        {detailsAction === undefined ? (
          action
        ) : (
          <button
            type="button"
            aria-expanded={isOpen}
            aria-label={`${detailsAction}: ${name}`}
            onClick={toggle}
          >
            {detailsAction}
          </button>
        )}
        {(menu || details) && (
          <Menu about={name}>
            {details && (
              <button type="button" class="opener" onClick={toggle}>
                <Icon of={Info} />
                {isOpen ? uiStrings.value.hideDetails : uiStrings.value.showDetails}
              </button>
            )}
            {menu}
          </Menu>
        )}
      </div>
      {isOpen && <div class="details">{details}</div>}
      {children}
    </li>
  )
}
