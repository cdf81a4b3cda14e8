import { useRef } from 'preact/hooks'
import { Icon, type IconNode } from '../ui/icon.tsx'
import type { DroppedFile } from './dropped.ts'

interface FileButtonProps {
  icon?: IconNode
  label: string
  /** The accessible name, for when several buttons have the same label. */
  name?: string
  class?: string
  onFiles(files: readonly DroppedFile[]): void
}

/** A button that picks files on the device that shows the web interface. */
export function FileButton({ icon, label, name, class: className, onFiles }: FileButtonProps) {
  const input = useRef<HTMLInputElement>(null)
  const onChosen = (chooser: HTMLInputElement): void => {
    const files = [...(chooser.files ?? [])].map(file => ({ file, path: file.name }))
    // Otherwise, choosing the same file again would not fire a change event.
    chooser.value = ''
    if (files.length > 0) onFiles(files)
  }
  return (
    <>
      <button type="button" class={className} aria-label={name} onClick={() => input.current?.click()}>
        {icon && <Icon of={icon} />}
        {label}
      </button>
      <input
        ref={input}
        type="file"
        multiple
        hidden
        onChange={({ currentTarget }) => onChosen(currentTarget)}
      />
    </>
  )
}
