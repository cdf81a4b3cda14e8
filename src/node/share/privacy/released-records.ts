/**
 * Converts between the ledger's paths and the records of versions up to 0.3.0, which kept them in each share.
 */
import { join } from 'node:path'
import { isFolderRow, type PlacedIndex, placeOf } from '../../placed/placed-index.ts'
import type { SavedShare } from '../share-ports.ts'
import { containsReal, pathInside } from '../share-refusals.ts'
import type { PrivatePath } from './ports.ts'
import { isAllowedIn } from './receipts.ts'

/** An `incoming` entry that only version 0.2.0 heeds: it then publishes nothing of a share whose state it would misread. */
const GUARD = { id: 'needs-newer-version', path: '', shared: [] }
const FOLLOW = 'follow:'

/** @returns whether `share` changed */
export function setGuard(share: SavedShare, isNeeded: boolean): boolean {
  const { incoming = [] } = share
  if (isNeeded === incoming.some(({ id }) => id === GUARD.id)) return false
  share.incoming = isNeeded ? [...incoming, GUARD] : incoming.filter(({ id }) => id !== GUARD.id)
  return true
}

/** The paths that a share's own record lists. */
export function pathsListedIn({
  path: root,
  withheld = [],
  incoming = [],
  privateUntil = 0
}: SavedShare): PrivatePath[] {
  const at = privateUntil + 1
  return [
    ...withheld.map((path): PrivatePath => ({ kind: 'file', path: join(root, path), at })),
    ...incoming
      .filter(({ id }) => id !== GUARD.id)
      .map(
        ({ id, path, shared }): PrivatePath => ({
          ...(id.startsWith(FOLLOW) ? { kind: 'follow' } : { kind: 'download', download: id }),
          path: join(root, path),
          shared,
          at
        })
      )
  ]
}

/** A share's record that lists those of `paths` that it must withhold, and no others. */
export function listingPaths(share: SavedShare, paths: readonly PrivatePath[]): SavedShare {
  const withheld: string[] = []
  const incoming = share.incoming?.filter(({ id }) => id === GUARD.id) ?? []
  for (const record of paths) {
    if (!containsReal(share.path, record.path) || (record.kind !== 'follow' && isAllowedIn(share, record)))
      continue
    const path = pathInside(share.path, record.path).normalize()
    if (record.kind === 'file') withheld.push(path)
    else incoming.push({ id: record.download ?? FOLLOW + path, path, shared: record.shared ?? [] })
  }
  return { ...share, withheld, incoming }
}

/** Those versions recorded no path outside a share, but the index knows where private downloads were saved. */
export function* pathsPlacedIn(placed: PlacedIndex): Generator<PrivatePath> {
  for (const { id, root, origin, follow } of placed.copies()) {
    if (!origin?.startsWith('from ')) continue
    if (follow !== undefined) yield { kind: 'follow', path: root, at: 0 }
    else
      for (const row of placed.rows(id))
        if (row.written !== null && !row.isUsers && !isFolderRow(row))
          yield { kind: 'file', path: join(root, placeOf(row)), at: 0 }
  }
}
