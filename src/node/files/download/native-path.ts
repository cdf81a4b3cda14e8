import { normalize, sep } from 'node:path'

/** Converts a local path to the system's separator. Paths inside a shared folder always use `/`. */
export function nativePath(path: string): string {
  return sep === '/' ? path : normalize(path)
}
