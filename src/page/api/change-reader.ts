/**
 * Reads a list from the node again when a counter of its changes has moved.
 */
import type { Signal } from '@preact/signals'

/** The minimum interval between two reads of a list, in ms. */
const REFRESH_MS = 500

/**
 * Returns a function for an effect, which calls `read` until the list is current.
 * @param seen - the count for which no read is needed
 */
export function changeReader(changes: Signal<number>, read: () => Promise<void>, seen?: number): () => void {
  let isReading = false
  const catchUp = async (): Promise<void> => {
    isReading = true
    while (seen !== changes.peek()) {
      seen = changes.peek()
      // A lost connection is shown elsewhere, and reconnecting triggers another read.
      await read().catch(error => console.debug('a list could not be read', error))
      await new Promise(resolve => setTimeout(resolve, REFRESH_MS))
    }
    isReading = false
  }
  return () => void (changes.value !== seen && !isReading && catchUp())
}
