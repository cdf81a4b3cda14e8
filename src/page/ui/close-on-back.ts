/**
 * Gives an open dialog a history entry, so that the browser's Back closes it instead of changing the view
 * behind it.
 */
import { useLayoutEffect, useRef } from 'preact/hooks'

/** @returns a function that closes the dialog by going back from its history entry */
export function useCloseOnBack(isOpen: boolean, onClosed: () => void): () => void {
  const hasEntry = useRef(false)
  useLayoutEffect(() => {
    if (!isOpen) return undefined
    history.pushState(history.state, '')
    hasEntry.current = true
    const controller = new AbortController()
    const onLeft = (): void => {
      hasEntry.current = false
      onClosed()
    }
    addEventListener('popstate', onLeft, { signal: controller.signal })
    return () => controller.abort()
  }, [isOpen])
  return () => {
    // Going back is asynchronous: a second click must not go back again.
    if (hasEntry.current) history.back()
    hasEntry.current = false
  }
}
