/**
 * A button that copies a text, and says so for a moment.
 */
import { useEffect, useState } from 'preact/hooks'
import { words } from '../words/words.ts'

const SAID_MS = 2_000

export async function copyText(text: string): Promise<void> {
  if (isSecureContext) return await navigator.clipboard.writeText(text)
  // A page that came from another machine without TLS has no `navigator.clipboard`.
  const fill = (event: ClipboardEvent): void => {
    event.preventDefault()
    event.clipboardData?.setData('text/plain', text)
  }
  addEventListener('copy', fill)
  document.execCommand('copy')
  removeEventListener('copy', fill)
}

export function CopyButton({
  text,
  label,
  class: className
}: {
  text: string
  label: string
  class?: string
}) {
  const [isCopied, setCopied] = useState(false)
  useEffect(() => {
    if (!isCopied) return undefined
    const timer = setTimeout(() => setCopied(false), SAID_MS)
    return () => clearTimeout(timer)
  }, [isCopied])
  const copy = async (): Promise<void> => {
    await copyText(text)
    setCopied(true)
  }
  return (
    <button type="button" class={className} onClick={() => void copy()} aria-live="polite">
      {isCopied ? words.value.copied : label}
    </button>
  )
}
