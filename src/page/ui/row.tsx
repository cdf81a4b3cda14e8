/**
 * The row of every list except folder listings: an icon, a name with one line of detail, a person, a state, one action and a menu.
 */
import { ChevronDown } from 'lucide'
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
  /** Opens from the row. */
  details?: ComponentChildren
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
  isOpenAtFirst = false,
  class: className = '',
  children
}: RowProps) {
  const [choice, setOpen] = useState<boolean>()
  const isOpen = Boolean(details) && (choice ?? isOpenAtFirst)
  const label = <bdi>{name}</bdi>

  return (
    <li class={`row ${className}`}>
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
        {action}
        {details && (
          <button
            type="button"
            class="plain opener"
            aria-expanded={isOpen}
            aria-label={`${uiStrings.value.details}: ${name}`}
            onClick={() => setOpen(!isOpen)}
          >
            <Icon of={ChevronDown} />
          </button>
        )}
        {menu && <Menu about={name}>{menu}</Menu>}
      </div>
      {isOpen && <div class="details">{details}</div>}
      {children}
    </li>
  )
}
