/**
 * Assigns `get N` row numbers to the subfolders in a result list, which have no catalog entry. Subfolders are numbered after the
 * entries, whose numbers scripts rely on. The node and the CLI derive the same numbers independently. Pure.
 */
import { compareNames, displayLocationOf, remoteFolderPath } from '../../base/hit-folders.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { Entry } from '../../wire/entry.ts'
import type { Hit } from '../api/api.ts'
import { MAX_LISTED_ROWS } from '../api/limits.ts'
import type { SavedResultRow } from '../node-ports.ts'

export interface NumberedFolder extends SavedResultRow {
  row: number
  path: string
  peerId: PeerKey
  /** The number of listed files below the folder. `size` is their total size. */
  files: number
}

/** Matches the path prefix of announced replicas, which is not a folder that can be fetched. */
export const REPLICA_PATH_PREFIX = /^replica of \w{40,}$/

type Listed = Pick<Entry, 'path' | 'size' | 'mime'>

/**
 * Numbers the ancestor folders of hits, except folders that are hits themselves. Most are not shown, but they keep their numbers
 * because older CLI versions print them.
 */
export function hitFolderRows(hits: Iterable<Hit>): NumberedFolder[] {
  const all = [...hits]
  const last = all.reduce((most, { row }) => Math.max(most, row), 0)
  if (last >= MAX_LISTED_ROWS) return []
  const rows = Map.groupBy(all, hit => displayLocationOf(hit).provider?.peerId ?? '')
    .entries()
    .flatMap(([peerId, own]) =>
      subfolderRows(
        own.map(hit => ({ ...hit, path: displayLocationOf(hit).path })),
        peerId
      )
    )
    .filter(({ path, files }) => path.includes('/') || files > 1)
    .toArray()
  return rows
    .sort((a, b) => compareNames(a.path, b.path) || compareNames(a.peerId, b.peerId))
    .map((folder, i) => ({ ...folder, row: last + i + 1 }))
}

/** Whether a folder is an ancestor of the browsed folder. Such a folder has a row number, but is not shown. */
export function isAboveListing({ path }: NumberedFolder, browsedPath = ''): boolean {
  return path.split('/').length < browsedPath.split('/').length
}

export function subfolderRows(entries: readonly Listed[], peerId: PeerKey): NumberedFolder[] {
  const listed = new Set(entries.map(({ path }) => path))
  const folders = new Map<string, { files: number; size: number }>()
  for (const { path, size, mime } of entries)
    for (let end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
      const sums = folders.get(path.slice(0, end)) ?? { files: 0, size: 0 }
      const isFile = mime !== 'inode/directory'
      folders.set(path.slice(0, end), isFile ? { files: sums.files + 1, size: sums.size + size } : sums)
    }
  return [...folders]
    .filter(([path]) => !listed.has(path) && !REPLICA_PATH_PREFIX.test(path))
    .sort(([a], [b]) => compareNames(a, b))
    .map(([path, sums], i) => ({
      ...sums,
      row: entries.length + i + 1,
      cid: remoteFolderPath(peerId, path),
      name: path.slice(path.lastIndexOf('/') + 1),
      path,
      peerId
    }))
}
