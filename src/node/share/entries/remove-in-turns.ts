/**
 * Removes many files from a share without blocking the event loop.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { KnownFile } from '../share-files.ts'
import { REMOVAL_BATCH } from './entry-batches.ts'
import type { ShareEntries } from './share-entries.ts'

/** @param isWanted - asked after each turn @returns whether all were removed */
export async function removeInTurns(
  entries: ShareEntries,
  files: KnownFile[],
  isWanted: () => boolean
): Promise<boolean> {
  // Emptying the list lets each batch be collected.
  for (files.reverse(); ; ) {
    for (const known of files.splice(-REMOVAL_BATCH).reverse()) entries.remove(known)
    if (files.length === 0) return true
    await yieldToOthers()
    if (!isWanted()) return false
  }
}
