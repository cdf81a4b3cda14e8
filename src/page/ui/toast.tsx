/**
 * Short messages that close by themselves.
 */
import { signal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { words } from '../words/words.ts'
import { type Explanation, explain } from './attempt.ts'

export const SHORT_MS = 6_000
/** For a message that reports a problem. */
export const LONG_MS = 20_000

const message = signal<{ text: Explanation; isTrouble: boolean } | undefined>(undefined)

export function showToast(text: string): void {
  message.value = { text, isTrouble: false }
}

export function warn(text: Explanation): void {
  message.value = { text, isTrouble: true }
}

/** Shows the failure of an action that has no place of its own for one. */
export function report(error: unknown): void {
  warn(explain(error))
}

export function Message() {
  const { value } = message
  if (value === undefined) return null
  const close = (): void => {
    message.value = undefined
  }
  return (
    <Toast about={value} ms={value.isTrouble ? LONG_MS : SHORT_MS} onClose={close}>
      <p class={value.isTrouble ? 'trouble' : ''}>
        <bdi>{value.text}</bdi>
      </p>
    </Toast>
  )
}

interface ToastProps {
  /** The time starts again when this changes. */
  about: unknown
  /** Without it, the toast stays, and its button cancels. */
  ms: number | undefined
  onClose(): void
  children: ComponentChildren
}

/** Stays while the pointer or the focus is in it. */
export function Toast({ about, ms, onClose, children }: ToastProps) {
  const [isRead, setRead] = useState(false)
  useEffect(() => {
    if (ms === undefined || isRead) return undefined
    const timer = setTimeout(onClose, ms)
    return () => clearTimeout(timer)
  }, [about, ms, isRead])
  return (
    <div
      class="toast"
      onPointerEnter={() => setRead(true)}
      onPointerLeave={() => setRead(false)}
      onFocusIn={() => setRead(true)}
      onFocusOut={() => setRead(false)}
    >
      {children}
      <button type="button" class="link" onClick={onClose}>
        {ms === undefined ? words.value.cancel : words.value.close}
      </button>
    </div>
  )
}
