/**
 * What views are made of, besides rows: a title, notices and an empty state.
 */
import type { ComponentChildren } from 'preact'
import { TONE_ICONS, type Tone } from './chip.tsx'
import { Icon, type IconNode } from './icon.tsx'
import { type IconKind, Kind } from './kind-icon.tsx'

/** @param children - the view's actions */
export function Title({
  text,
  detail,
  children
}: {
  text: string
  detail?: ComponentChildren
  children?: ComponentChildren
}) {
  return (
    <div class="title">
      <div>
        <h1 tabIndex={-1}>
          <bdi>{text}</bdi>
        </h1>
        {detail && <p>{detail}</p>}
      </div>
      {children}
    </div>
  )
}

/** Something that needs attention, with the actions that settle it. */
export function Notice({
  tone = 'wait',
  icon = TONE_ICONS[tone],
  actions,
  class: className = '',
  children
}: {
  tone?: Tone
  icon?: IconNode
  actions?: ComponentChildren
  class?: string
  children: ComponentChildren
}) {
  return (
    <div class={`notice ${tone} ${className}`}>
      <Icon of={icon} />
      <div class="message">{children}</div>
      {actions && <div class="acts">{actions}</div>}
    </div>
  )
}

/** @param children - the actions that would fill the view */
export function EmptyState({
  kind,
  title,
  text,
  children
}: {
  kind: IconKind
  title: string
  text?: ComponentChildren
  children?: ComponentChildren
}) {
  return (
    <div class="empty-state">
      <Kind of={kind} />
      <h2>{title}</h2>
      {text && <p>{text}</p>}
      {children && <div class="acts">{children}</div>}
    </div>
  )
}
