/**
 * Locates this node's own copy of a search result.
 */
import { allDownloads, shares } from '../api/live.ts'
import type { FileListRow } from './rows.ts'

/**
 * Returns where a row's `ownFolder` can be listed. Its first segment is the name of a share, or of the
 * directory of a download that is not shared. Undefined if downloads in different directories have that name.
 */
export function locateOwnFolder(
  ownFolder: string | undefined
): Pick<FileListRow, 'place' | 'path'> | undefined {
  if (ownFolder === undefined) return undefined
  const [root, ...below] = ownFolder.split('/')
  const isShared = shares.value.some(({ name }) => name === root)
  const named = isShared
    ? []
    : allDownloads.value.filter(
        ({ state, isFolder, missing, path }) =>
          state === 'done' && isFolder && !missing && path.split(/[/\\]/).at(-1)?.normalize() === root
      )
  const latest = named.at(-1)
  if (latest === undefined) return { place: 'shares', path: ownFolder }
  return named.every(({ path }) => path === latest.path)
    ? { place: `download:${latest.id}`, path: below.join('/') }
    : undefined
}
