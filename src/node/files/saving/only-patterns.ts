/**
 * Glob patterns that select which files of a folder to download.
 *
 * `*` and `?` match within a name, and `**` matches across folders. A pattern without a slash matches names
 * at any depth. A matching folder is selected with all its contents. Matching is case-insensitive, because
 * cameras write `.JPG`.
 */

import { posix } from 'node:path'
import { withoutShareIdSuffix } from '../../../wire/list-message.ts'

/**
 * Returns a filter for paths inside the folder. Without patterns, every path matches. `shown` is the
 * provider's spelling of the path, which searches display; it differs from `path` if that was sanitised to be
 * safe on every disk.
 */
export function pathFilterFor(
  patterns: readonly string[] | undefined
): (path: string, shown?: string) => boolean {
  if (patterns === undefined) return () => true
  const globs = patterns.flatMap(pattern => {
    const given = normalise(pattern).replaceAll('\\', '/')
    const glob = given.replace(/^\/|\/+$/g, '')
    const anywhere = !given.replace(/\/+$/, '').includes('/')
    // Also match brackets literally: `[2009]` is a character class, but is also part of many names.
    return [glob, glob.replace(/[[\](]/g, '[$&]')].map(glob => ({ glob, anywhere }))
  })
  return (path, shown = path) =>
    [...prefixesOf(normalise(path)), ...(shown === path ? [] : prefixesOf(normalise(shown)))].some(prefix =>
      globs.some(
        ({ glob, anywhere }) =>
          prefix === glob || posix.matchesGlob(anywhere ? posix.basename(prefix) : prefix, glob)
      )
    )
}

/**
 * Makes patterns relative to the folder, because `browse` prints paths that start with the share's name. A
 * pattern that matches nothing is treated as such a path, and is replaced by its part inside the folder.
 *
 * @param name - the name of the folder
 * @param matches - whether a pattern matches anything in the folder
 */
export function relativizePatterns(
  patterns: readonly string[],
  name: string,
  matches: (pattern: string) => boolean
): string[] {
  return patterns.map(pattern => {
    const parts = pattern.split(/[/\\]/)
    const inside = parts.flatMap((part, i) =>
      withoutShareIdSuffix(normalise(part)) === withoutShareIdSuffix(normalise(name))
        ? `/${parts.slice(i + 1).join('/') || '**'}`
        : []
    )
    return inside.length === 0 || matches(pattern) ? pattern : (inside.find(matches) ?? pattern)
  })
}

/** Normalises case and Unicode form, because macOS uses separate combining characters for accents. */
function normalise(text: string): string {
  return text.normalize('NFC').toLowerCase()
}

/** Returns the path and its ancestors, e.g. `a`, `a/b` and `a/b/c` for `a/b/c`. */
function prefixesOf(path: string): string[] {
  const parts = path.split('/')
  return parts.map((_, i) => parts.slice(0, i + 1).join('/'))
}
