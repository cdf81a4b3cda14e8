/**
 * A button that copies text to the clipboard and briefly shows a confirmation.
 */
import { useEffect, useState } from 'preact/hooks'
import { uiStrings } from '../words/ui-strings.ts'

const CONFIRMATION_MS = 2_000

/**
 * Copies text to the clipboard. Must be called in a click handler, even if the text is still pending, because
 * Safari refuses a later write.
 *
 * @returns false if the browser refused; the text is then shown for copying by hand
 */
export async function copyText(text: string | Promise<string>): Promise<boolean> {
  const isCopied = await write(text).catch(error => {
    console.debug('the clipboard refused', error)
    return false
  })
  if (!isCopied) prompt(uiStrings.value.copyByHand, await text)
  return isCopied
}

async function write(content: string | Promise<string>): Promise<boolean> {
  if (isSecureContext) {
    if (typeof content === 'string') await navigator.clipboard.writeText(content)
    else {
      const blob = content.then(text => new Blob([text], { type: 'text/plain' }))
      await Promise.all([blob, navigator.clipboard.write([new ClipboardItem({ 'text/plain': blob })])])
    }
    return true
  }
  // A page served from another machine without TLS has no `navigator.clipboard`.
  const text = await content
  let isFilled = false
  const fill = (event: ClipboardEvent): void => {
    event.preventDefault()
    event.clipboardData?.setData('text/plain', text)
    isFilled = event.clipboardData !== null
  }
  addEventListener('copy', fill)
  const isAccepted = document.execCommand('copy')
  removeEventListener('copy', fill)
  return isAccepted && isFilled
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
    const timer = setTimeout(() => setCopied(false), CONFIRMATION_MS)
    return () => clearTimeout(timer)
  }, [isCopied])
  const copy = async (): Promise<void> => {
    setCopied(await copyText(text))
  }
  return (
    <button type="button" class={className} onClick={() => void copy()} aria-live="polite">
      {isCopied ? uiStrings.value.copied : label}
    </button>
  )
}
