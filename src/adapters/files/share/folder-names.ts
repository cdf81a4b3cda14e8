/**
 * The names in a folder, apart from those that are not valid UTF-8.
 */
import { isUtf8 } from 'node:buffer'

/** `good` is sorted. `bad` is decoded as Latin-1. */
export interface FolderNames {
  good: string[]
  bad: string[]
}

/** Undefined if a name may have been malformed. The folder must then be read as bytes, which is much slower. */
export function namesOfText(names: string[]): FolderNames | undefined {
  return names.some(name => name.includes('\ufffd')) ? undefined : { good: names.sort(), bad: [] }
}

export function namesOfBytes(names: Buffer[]): FolderNames {
  const { good = [], bad = [] } = Object.groupBy(names, name => (isUtf8(name) ? 'good' : 'bad'))
  return { good: good.map(String).sort(), bad: bad.map(name => name.toString('latin1')) }
}
