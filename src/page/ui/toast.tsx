/**
 * Short messages that close by themselves.
 */
import { signal } from '@preact/signals'
import { X } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'
import { type ErrorText, explainError } from './attempt.ts'
import { Icon } from './icon.tsx'

export const TOAST_MS = 6_000
export const ERROR_TOAST_MS = 20_000

const message = signal<{ text: ErrorText; isError: boolean; actions?: ComponentChildren } | undefined>(
  undefined
)

/** A toast with actions stays as long as an error. */
export function showToast(text: string, actions?: ComponentChildren): void {
  message.value = { text, actions, isError: false }
}

export function showWarningToast(text: ErrorText, actions?: ComponentChildren): void {
  message.value = { text, actions, isError: true }
}

/** Shows an error as a toast, for actions that have no error display of their own. */
export function showErrorToast(error: unknown): void {
  showWarningToast(explainError(error))
}

export function CurrentToast() {
  const { value } = message
  if (value === undefined) return null
  const close = (): void => {
    message.value = undefined
  }
  return (
    <Toast about={value} ms={value.isError || value.actions ? ERROR_TOAST_MS : TOAST_MS} onClose={close}>
      <p class={value.isError ? 'trouble' : ''}>
        <bdi>{value.text}</bdi>
      </p>
      {value.actions}
    </Toast>
  )
}

interface ToastProps {
  /** The toast's auto-close timer restarts when this value changes. */
  about: unknown
  /** The display time. If undefined, the toast stays open and its button reads "Cancel". */
  ms: number | undefined
  onClose(): void
  children: ComponentChildren
}

/** A toast. It stays open while it is hovered or focused. */
export function Toast({ about, ms, onClose, children }: ToastProps) {
  const [isHeld, setHeld] = useState(false)
  useEffect(() => {
    if (ms === undefined || isHeld) return undefined
    const timer = setTimeout(onClose, ms)
    return () => clearTimeout(timer)
  }, [about, ms, isHeld])
  return (
    <div
      class="toast"
      onPointerEnter={() => setHeld(true)}
      onPointerLeave={() => setHeld(false)}
      onFocusIn={() => setHeld(true)}
      onFocusOut={() => setHeld(false)}
    >
      <div class="message">{children}</div>
      {ms === undefined ? (
        <button type="button" onClick={onClose}>
          {uiStrings.value.cancel}
        </button>
      ) : (
        <button type="button" class="plain" aria-label={uiStrings.value.close} onClick={onClose}>
          <Icon of={X} />
        </button>
      )}
    </div>
  )
}
