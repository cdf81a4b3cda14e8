/**
 * Small components that several views use.
 */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'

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

/** A modal dialog. Escape or a click on the backdrop closes it, and the focus returns to where it was. */
export function Dialog({
  title,
  class: className,
  onClose,
  children
}: {
  title: string
  class?: string
  onClose(): void
  children: ComponentChildren
}) {
  const dialog = useRef<HTMLDialogElement>(null)
  const close = useRef(onClose)
  close.current = onClose
  useLayoutEffect(() => {
    const { current } = dialog
    const { activeElement: before } = document
    current?.showModal()
    current?.addEventListener('click', ({ target }) => target === current && close.current())
    return () => {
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
        onClose()
      }}
    >
      <div class="inside">{children}</div>
    </dialog>
  )
}
