/**
 * Small components that several views use.
 */
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { progressStripPaths } from './shapes.ts'

/** A progress strip that shows a file's pieces in order. It is decorative, because the progress is also given as text. */
export function ProgressStrip({ pieces }: { pieces: string }) {
  const { missing, arriving, checked } = progressStripPaths(pieces)
  return (
    <svg
      class="strip"
      viewBox={`0 0 ${pieces.length * 10 - 1} 10`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      <path class="missing" d={missing} />
      <path class="checked" d={checked} />
      <path class="arriving" d={arriving} />
    </svg>
  )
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
