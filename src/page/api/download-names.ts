/**
 * Matches downloads with the rows of a list. Pure.
 */
import { folderTarget } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'

/** Each cid and `PEER/PATH` whose whole content a download fetches. Of a selection, these are its files and not their folder. */
export function namesOfDownload({ cid, place, names, filtered, skipped, unmatched }: Download): string[] {
  const target = place ? folderTarget(place.peerId, place.path) : ''
  if (skipped?.length) return []
  if (names === undefined) return filtered ? [] : [cid, target].filter(Boolean)
  const missing = new Set(unmatched)
  return names.flatMap(name => (missing.has(name) ? [] : `${target}/${name}`))
}
