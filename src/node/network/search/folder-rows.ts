/**
 * Assigns `get N` row numbers to the subfolders in a result list, which have no catalog entry. Subfolders are
 * numbered after the entries, whose numbers scripts rely on. The node and the CLI derive the same numbers
 * independently. For a terminal, the node lists subfolders as entries instead. Pure.
 */
import { compareNames, displayLocationOf, folderOf, remoteFolderPath } from '../../../base/hit-folders.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { Entry, ListedEntry } from '../../../wire/entry.ts'
import type { Hit } from '../../api/api.ts'
import { MAX_LISTED_ROWS } from '../../api/limits.ts'
import type { BrowseSummary } from '../../api/listing-shapes.ts'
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

/** Not imported from the wire codecs, which would slow down the start of every command. */
const FOLDER_MIME = 'inode/directory'

type Listed = Pick<Entry, 'path' | 'size' | 'mime'>

/**
 * Numbers the ancestor folders of hits, except folders that are hits themselves. Most are not shown, but they
 * keep their numbers for the API's clients.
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

/**
 * Whether a folder is an ancestor of the browsed folder. Such a folder has a row number, but is not shown.
 */
export function isAboveListing({ path }: NumberedFolder, browsedPath = ''): boolean {
  return path.split('/').length < browsedPath.split('/').length
}

/**
 * Yields a listing's folders and then its files, both in natural order. A subfolder that has no entry gets
 * one without a cid. To bound memory, a listing that is too long to number is sorted in batches, and gains no
 * entries.
 *
 * @param summary - filled in while `entries` is read
 */
export async function* inDisplayOrder(
  entries: AsyncIterable<ListedEntry>,
  summary: BrowseSummary = {}
): AsyncGenerator<ListedEntry> {
  const batch: ListedEntry[] = []
  let count = 0
  for await (const entry of entries) {
    batch.push(entry)
    if (++count % MAX_LISTED_ROWS === 0) yield* batch.splice(0).sort(compareEntries)
  }

  const hasAllFiles = count < MAX_LISTED_ROWS && !summary.collapsed
  const folders = hasAllFiles ? subfolderEntries(batch, summary.path) : []
  yield* [...folders, ...batch].sort(compareEntries)
}

function subfolderEntries(entries: readonly ListedEntry[], browsedPath?: string): ListedEntry[] {
  const listed = entries.map(entry => ({ ...entry, path: entry.uniquePath ?? entry.path }))

  const latest = new Map<string, number>()
  for (const { path, modified } of listed)
    for (let folder = folderOf(path); folder !== ''; folder = folderOf(folder))
      latest.set(folder, Math.max(latest.get(folder) ?? 0, modified))

  return subfolderRows(listed, '')
    .filter(folder => !isAboveListing(folder, browsedPath))
    .map(({ name, path, size }) => ({
      cid: '',
      name,
      path,
      size,
      mime: FOLDER_MIME,
      modified: latest.get(path) ?? 0
    }))
}

function compareEntries(a: ListedEntry, b: ListedEntry): number {
  return (
    Number(b.mime === FOLDER_MIME) - Number(a.mime === FOLDER_MIME) ||
    comparePaths(a.uniquePath ?? a.path, b.uniquePath ?? b.path)
  )
}

/** Compares paths in natural order, segment by segment, so that each folder's content stays together. */
export function comparePaths(a: string, b: string): number {
  const others = b.split('/')
  for (const [i, segment] of a.split('/').entries()) {
    const other = others[i] ?? ''
    if (segment !== other) return compareNames(segment, other) || (segment < other ? -1 : 1)
  }

  return a.length - b.length
}

export function subfolderRows(entries: readonly Listed[], peerId: PeerKey): NumberedFolder[] {
  const listed = new Set(entries.map(({ path }) => path))
  const folders = new Map<string, { files: number; size: number }>()
  for (const { path, size, mime } of entries)
    for (let end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
      const sums = folders.get(path.slice(0, end)) ?? { files: 0, size: 0 }
      const isFile = mime !== FOLDER_MIME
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
