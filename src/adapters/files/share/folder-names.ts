/**
 * Splits the names in a folder into those that are valid UTF-8 and those that are not.
 */
import { isUtf8 } from 'node:buffer'

/**
 * The names in a folder: `good` has the valid UTF-8 names, sorted; `bad` has the others, decoded as Latin-1.
 */
export interface FolderNames {
  good: string[]
  bad: string[]
}

/**
 * Sorts names that were read as text. Returns undefined if a name may have been malformed; the folder must
 * then be read as bytes, which is much slower.
 */
export function folderNamesFromStrings(names: string[]): FolderNames | undefined {
  return names.some(name => name.includes('\ufffd')) ? undefined : { good: names.sort(), bad: [] }
}

export function folderNamesFromBuffers(names: Buffer[]): FolderNames {
  const { good = [], bad = [] } = Object.groupBy(names, name => (isUtf8(name) ? 'good' : 'bad'))
  return { good: good.map(String).sort(), bad: bad.map(name => name.toString('latin1')) }
}
