/**
 * Compares local paths, without accessing the disk.
 */
import { isAbsolute, relative, sep } from 'node:path'

/** Whether `path` is `folder` or is inside it. Both paths must be real and absolute. */
export function isInside(folder: string, path: string): boolean {
  const inside = relative(folder, path)
  return inside !== '..' && !inside.startsWith(`..${sep}`) && !isAbsolute(inside)
}

/** `isInside` for normalised paths, fast enough to run against every share. */
export function containsRealPath(folder: string, path: string): boolean {
  if (path.length === folder.length) return path === folder
  return (path[folder.length] === sep || folder.endsWith(sep)) && path.startsWith(folder)
}

export function realPathsOverlap(a: string, b: string): boolean {
  return containsRealPath(a, b) || containsRealPath(b, a)
}

/** Returns the `/`-separated path of `path` relative to `folder`. Both paths must be real and absolute. */
export function pathInside(folder: string, path: string): string {
  return relative(folder, path).split(sep).join('/')
}
