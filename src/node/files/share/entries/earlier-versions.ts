/**
 * Decides whether peers may still list the folder version that a batch of changes replaces.
 */
import type { Library } from '../../../network/library/library.ts'
import { forEachLimit } from '../../../timing/for-each-limit.ts'
import type { ShareFiles } from '../share-files.ts'
import type { ShareScanner } from '../share-ports.ts'
import type { RowChange } from './row-batches.ts'

/** Beyond this many removals in a batch, the earlier versions are dropped without checking the files. */
const MAX_CHECKED_FILES = 1_000
const CONCURRENT_CHECKS = 32

export interface EarlierVersionsPorts {
  library: Pick<Library, 'replaced'>
  scanner: Pick<ShareScanner, 'metadata'>
  onError(error: unknown): void
}

/** Retains the listing that the changes replace, unless they hide a file: then no earlier listing stays. */
export async function retainListing(
  files: ShareFiles,
  changes: ReadonlyMap<string, RowChange>,
  { library: { replaced }, scanner, onError }: EarlierVersionsPorts
): Promise<void> {
  try {
    if (!(await hidesFile(files, changes, scanner))) return replaced.retain(files.section.id, changes.keys())
  } catch (error) {
    onError(error)
  }
  replaced.drop(files.section.id)
}

/** A file that leaves the share but not the disk has become ignored, withheld or restricted. */
async function hidesFile(
  files: ShareFiles,
  changes: ReadonlyMap<string, RowChange>,
  scanner: EarlierVersionsPorts['scanner']
): Promise<boolean> {
  const removed = [...changes].flatMap(([path, { removedFile }]) =>
    files.get(path) ? [] : (removedFile ?? [])
  )

  let isHiding = removed.length > MAX_CHECKED_FILES || changes.values().some(({ row }) => row?.withheld)
  await forEachLimit(removed, CONCURRENT_CHECKS, async file => {
    if (!isHiding && (await scanner.metadata(file)) !== undefined) isHiding = true
  })
  return isHiding
}
