/**
 * The rows of Settings and of the group's page: a label with a hint, and a control or folded content.
 */
import { ChevronRight } from 'lucide'
import type { ComponentChildren } from 'preact'
import { Icon } from './icon.tsx'

export function Options({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <section class="options">
      <h2>{title}</h2>
      {children}
    </section>
  )
}

interface OptionProps {
  label: string
  hint?: ComponentChildren
  /** The id of the field that the label names. The hint's id is then `${field}-hint`. */
  field?: string
  /** Spans the row, such as an error. */
  below?: ComponentChildren
  /** The control. */
  children?: ComponentChildren
}

export function Option({ label, hint, field, below, children }: OptionProps) {
  return (
    <div class="option">
      <div class="subject">
        {field === undefined ? (
          <h3>
            <bdi>{label}</bdi>
          </h3>
        ) : (
          <label for={field}>{label}</label>
        )}
        {hint && <p id={field && `${field}-hint`}>{hint}</p>}
      </div>
      <div class="actions">{children}</div>
      {below}
    </div>
  )
}

interface FoldProps {
  label: string
  hint: string
  /** A `Chip`. */
  state?: ComponentChildren
  /** Opens the fold when it becomes true. */
  isOpen?: boolean
  children: ComponentChildren
}

export function Fold({ label, hint, state, isOpen, children }: FoldProps) {
  return (
    <details class="fold" open={isOpen || undefined}>
      <summary class="option">
        <span class="subject">
          <b>{label}</b>
          <small>{hint}</small>
        </span>
        <span class="actions">
          {state}
          <Icon of={ChevronRight} />
        </span>
      </summary>
      {children}
    </details>
  )
}

interface SwitchProps {
  id: string
  disabled?: boolean
  isOn: boolean
  onChange(isOn: boolean): void
}

/** It shows `isOn` alone, so it does not move before a confirmed change has succeeded. */
export function Switch({ id, isOn, disabled, onChange }: SwitchProps) {
  return (
    <button
      id={id}
      disabled={disabled}
      type="button"
      role="switch"
      aria-checked={isOn}
      aria-describedby={`${id}-hint`}
      onClick={() => onChange(!isOn)}
    />
  )
}
