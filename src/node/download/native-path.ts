import { normalize, sep } from 'node:path'

/** A path on this machine with the system's separator. Paths inside a shared folder always use `/`. */
export function nativePath(path: string): string {
  return sep === '/' ? path : normalize(path)
}
