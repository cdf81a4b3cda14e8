/**
 * Matches downloads with the rows of a list. Pure.
 */
import { remoteFolderPath } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'

/**
 * Returns each cid and `PEER/PATH` whose complete content the download fetches. For a selection, these are
 * the selected files, not their folder.
 */
export function targetsOfDownload({ cid, place, names, filtered, skipped, unmatched }: Download): string[] {
  const target = place ? remoteFolderPath(place.peerId, place.path) : ''
  if (skipped?.length) return []
  if (names === undefined) return filtered ? [] : [cid, target].filter(Boolean)
  const missing = new Set(unmatched)
  return names.flatMap(name => (missing.has(name) ? [] : `${target}/${name}`))
}
