/**
 * What is wanted of a folder, as patterns.
 *
 * `*` and `?` stay inside a name, `**` goes through folders. A pattern without a slash means names at any depth. A folder
 * that matches is wanted with all in it. Capitals do not count: cameras write `.JPG`.
 */

import { posix } from 'node:path'
import { plainName } from '../../../wire/list-message.ts'

/**
 * Whether a path inside the folder is wanted; everything is without patterns. `shown`: the same path as its provider has it,
 * which searches show, where another one is safe on every disk.
 */
export function pathFilterFor(
  patterns: readonly string[] | undefined
): (path: string, shown?: string) => boolean {
  if (patterns === undefined) return () => true
  const globs = patterns.flatMap(pattern => {
    const given = plain(pattern).replaceAll('\\', '/')
    const glob = given.replace(/^\/|\/+$/g, '')
    const anywhere = !given.replace(/\/+$/, '').includes('/')
    // `[2009]` is one of four digits, and a part of many names.
    return [glob, glob.replace(/[[\](]/g, '[$&]')].map(glob => ({ glob, anywhere }))
  })
  return (path, shown = path) =>
    [...ways(plain(path)), ...(shown === path ? [] : ways(plain(shown)))].some(way =>
      globs.some(
        ({ glob, anywhere }) => way === glob || posix.matchesGlob(anywhere ? posix.basename(way) : way, glob)
      )
    )
}

/**
 * `browse` prints paths from the share's name on. A pattern that matches nothing is read as such a path, and is replaced by its part
 * inside the folder.
 *
 * @param name - of the folder
 * @param matches - whether a pattern matches anything in it
 */
export function insideFolder(
  patterns: readonly string[],
  name: string,
  matches: (pattern: string) => boolean
): string[] {
  return patterns.map(pattern => {
    const parts = pattern.split(/[/\\]/)
    const inside = parts.flatMap((part, i) =>
      plainName(plain(part)) === plainName(plain(name)) ? `/${parts.slice(i + 1).join('/') || '**'}` : []
    )
    return inside.length === 0 || matches(pattern) ? pattern : (inside.find(matches) ?? pattern)
  })
}

/** macOS types accents as characters of their own. */
function plain(text: string): string {
  return text.normalize('NFC').toLowerCase()
}

/** `a/b/c` lies in `a` and in `a/b`, and is itself. */
function ways(path: string): string[] {
  const parts = path.split('/')
  return parts.map((_, i) => parts.slice(0, i + 1).join('/'))
}
