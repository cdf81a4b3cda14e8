import { useRef } from 'preact/hooks'
import type { Dropped } from './dropped.ts'

interface FileButtonProps {
  label: string
  /** For screen readers, where several buttons have one label. */
  name?: string
  class?: string
  onFiles(files: readonly Dropped[]): void
}

/** Chooses files of the device that shows the page. */
export function FileButton({ label, name, class: className, onFiles }: FileButtonProps) {
  const input = useRef<HTMLInputElement>(null)
  const take = (chooser: HTMLInputElement): void => {
    const files = [...(chooser.files ?? [])].map(file => ({ file, path: file.name }))
    // Otherwise choosing the same file again is no change.
    chooser.value = ''
    if (files.length > 0) onFiles(files)
  }
  return (
    <>
      <button type="button" class={className} aria-label={name} onClick={() => input.current?.click()}>
        {label}
      </button>
      <input ref={input} type="file" multiple hidden onChange={({ currentTarget }) => take(currentTarget)} />
    </>
  )
}
