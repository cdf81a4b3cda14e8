/**
 * Resolves the symlinks in a local path.
 */
import { basename, dirname, join, resolve } from 'node:path'

export interface PathInspector {
  /** Returns the real path, or the reason why the path cannot be used. */
  inspect(path: string): Promise<string | { real: string }>
}

/** Returns the real path that a file at `path` has, or would have if it existed. */
export async function realPathAllowingMissing(path: string, scanner: PathInspector): Promise<string> {
  if (dirname(path) === path) return resolve(path)
  return (
    (await realPath(path, scanner)) ??
    join(await realPathAllowingMissing(dirname(path), scanner), basename(path))
  )
}

/** Returns the real path, or undefined if the path is missing, unreadable or a special file. */
export async function realPath(path: string, scanner: PathInspector): Promise<string | undefined> {
  const root = await scanner.inspect(path)
  return typeof root === 'string' ? undefined : root.real
}
