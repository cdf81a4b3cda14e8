/**
 * Unavailable-path marks, which identify the paths that an author has published but cannot currently serve.
 * Pure.
 */

import { sha256 } from '../../../content/index.ts'
import { bytesToHex } from '../../../wire/fields.ts'
import { UNREADABLE_PATH_HASH_BYTES } from '../../../wire/limits.ts'

/**
 * Returns a hash that is the same for the author's spelling of a path and for its portable form on a
 * follower's disk.
 */
export function pathHash(parts: readonly string[], safeName: (name: string) => string): string {
  const portable = parts.map(part =>
    safeName(part)
      .normalize()
      .toLowerCase()
      .replace(/ \(\d+\)/g, '')
  )
  return bytesToHex(sha256(Buffer.from(portable.join('/'))).subarray(0, UNREADABLE_PATH_HASH_BYTES))
}

/**
 * Returns at most `limit` unavailable-path marks that cover all of `paths`. The deepest paths are replaced by
 * their parent folder first, starting with the folders that contain the most marks. Returns undefined if even
 * the top level has too many.
 */
export function collapseUnreadablePaths(paths: readonly string[], limit: number): string[] | undefined {
  const marks = new Set(paths)
  const depthOf = (path: string): number => path.split('/').length
  for (
    let depth = paths.reduce((most, path) => Math.max(most, depthOf(path)), 0);
    marks.size > limit;
    depth--
  ) {
    if (depth <= 1) return undefined
    const deepest = [...marks].filter(path => depthOf(path) === depth)
    const folders = Map.groupBy(deepest, path => path.slice(0, path.lastIndexOf('/')))
    for (const [folder, inside] of [...folders].sort(([, a], [, b]) => b.length - a.length)) {
      if (marks.size <= limit) break
      for (const path of inside) marks.delete(path)
      marks.add(folder)
    }
  }
  return [...marks]
}

/**
 * Whether the author cannot currently serve a path or one of its ancestors.
 * @param marks - the version's `unreadable` list
 */
export function isMarkedUnreadable(
  marks: ReadonlySet<string>,
  parts: readonly string[],
  safeName: (name: string) => string
): boolean {
  return marks.size > 0 && parts.some((_, i) => marks.has(pathHash(parts.slice(0, i + 1), safeName)))
}
