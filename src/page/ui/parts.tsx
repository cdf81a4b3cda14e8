/**
 * Small components that several views use.
 */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'
import { openDialogs } from './routes.ts'
import { ifMayEnd, useUnfinishedWork, type Work } from './unfinished-work.ts'

/** The bar is decorative, because the progress is also given as text. @param fraction - from 0 to 1 */
export function ProgressBar({ fraction }: { fraction: number }) {
  return <div class="progress" style={{ '--done': `${Math.min(1, fraction) * 100}%` }} />
}

/** An activity indicator, shown while the node is querying or waiting. */
export function ActivityIndicator() {
  return (
    <svg class="wave" width="32" height="12" viewBox="0 0 32 12" aria-hidden="true">
      <path d="M-16 6q4-9 8 0t8 0 8 0 8 0 8 0 8 0 8 0" />
    </svg>
  )
}

/**
 * A modal dialog. Escape, Back or a click on the backdrop dismisses it, and the focus returns to where it was. It
 * asks first if that would end its `work`, or discard typed text.
 */
export function Dialog({
  title,
  class: className,
  work,
  onClose,
  children
}: {
  title: string
  class?: string
  work?: Work | false
  onClose(): void
  children: ComponentChildren
}) {
  const dialog = useRef<HTMLDialogElement>(null)
  const [hasText, setHasText] = useState(false)
  const unfinished = work || (hasText && uiStrings.value.work.text)
  useUnfinishedWork(unfinished, 'dialog')

  const close = useRef(onClose)
  close.current = () => ifMayEnd(unfinished, onClose)
  useLayoutEffect(() => {
    const { current } = dialog
    const { activeElement: before } = document
    current?.showModal()

    // Selecting text can end on the backdrop too, so the press must have started there.
    let pressed: EventTarget | null = null
    const dismiss = (): void => close.current()
    current?.addEventListener('pointerdown', ({ target }) => (pressed = target))
    current?.addEventListener('click', ({ target }) => target === current && pressed === current && dismiss())
    openDialogs.add(dismiss)

    return () => {
      openDialogs.delete(dismiss)
      current?.close()
      // The browser restores the focus itself only for a dialog that stays in the DOM.
      if (before instanceof HTMLElement) before.focus()
    }
  }, [])
  return (
    <dialog
      ref={dialog}
      aria-label={title}
      class={className}
      onCancel={event => {
        event.preventDefault()
        if (event.target === event.currentTarget) close.current()
      }}
      // Chromium closes a dialog at the second Escape, whatever the page says.
      onClose={({ currentTarget }) => currentTarget.isConnected && dialog.current?.showModal()}
      onInput={({ currentTarget }) => setHasText(hasTypedText(currentTarget))}
      onSubmit={() => setHasText(false)}
    >
      <div class="inside">{children}</div>
    </dialog>
  )
}

function hasTypedText(dialog: HTMLElement): boolean {
  const fields = dialog.querySelectorAll<HTMLInputElement>(
    ':is(textarea, input:not([type]), input[type=text], input[type=password]):not([readonly])'
  )
  return [...fields].some(field => field.closest('dialog') === dialog && field.value.trim() !== '')
}
