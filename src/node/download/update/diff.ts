/**
 * Decides what an update does with each path. The author's version is the truth, but only files that a download wrote, and that
 * nobody has edited since, are replaced or removed. Pure.
 */

/** An update that removes more than half of a folder with more files than this needs confirmation. */
const GUARDED_FILES = 20

/** What is at a path. `other`: a folder or a symlink. */
export type OnDisk = { cid: string; isUnedited: boolean } | 'other'

/** `conflict`: the local file stays, and the author's version is saved beside it. */
export type Change = 'add' | 'keep' | 'replace' | 'conflict' | 'skip'

export interface Diff {
  changes: Map<string, Change>
  removed: string[]
  /** Deleted by the author, but edited here. They stay. */
  orphans: string[]
  isMassDeletion: boolean
}

/**
 * @param lastApplied - paths of the previous version
 * @param next - cids by path; undefined for a file that exists but is not wanted
 * @param isProtected - updates never write or delete there
 */
export function diff(
  lastApplied: ReadonlySet<string>,
  next: ReadonlyMap<string, string | undefined>,
  disk: ReadonlyMap<string, OnDisk>,
  isProtected: (path: string) => boolean
): Diff {
  const changes = new Map<string, Change>()
  for (const [path, cid] of next) {
    const change = cid === undefined ? undefined : changeOf(cid, disk.get(path))
    if (change !== undefined) changes.set(path, change !== 'keep' && isProtected(path) ? 'skip' : change)
  }
  const removed: string[] = []
  const orphans: string[] = []
  for (const path of lastApplied) {
    const there = disk.get(path)
    if (next.has(path) || there === undefined || there === 'other') continue
    if (there.isUnedited && !isProtected(path)) removed.push(path)
    else orphans.push(path)
  }
  // A file that reappears under another name is not lost.
  const cids = new Set(next.values())
  const deleted = removed.filter(path => !cids.has((disk.get(path) as { cid: string }).cid)).length
  return {
    changes,
    removed,
    orphans,
    isMassDeletion: lastApplied.size > GUARDED_FILES && 2 * deleted > lastApplied.size
  }
}

function changeOf(cid: string, there: OnDisk | undefined): Change {
  if (there === undefined) return 'add'
  if (there === 'other') return 'conflict'
  return there.cid === cid ? 'keep' : there.isUnedited ? 'replace' : 'conflict'
}
