/**
 * Migrates the file lists that older p2pnode versions stored with each download into the downloaded-file
 * index.
 */
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import {
  type DownloadedFileRow,
  newRow,
  SINGLE_FILE_SOURCE
} from '../downloaded-files/downloaded-file-index.ts'
import { isUntouchedSince } from '../saving/on-disk.ts'
import { originOf } from '../saving/origins.ts'
import type { DownloadsOptions } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'

/**
 * An element of `ID.files`. The path of an empty folder ends in a slash. The cid is null if no download wrote
 * the file, and absent in version 0.1.0. `isForeign` means that the file existed before this download.
 */
type ListedFile = [
  path: string,
  size: number,
  placedAt: number,
  cid?: string | null,
  isForeign?: boolean,
  stamp?: string,
  digests?: string
]

type Ports = Pick<DownloadsOptions, 'files' | 'store' | 'downloadedFiles' | 'onError'>

/**
 * Migrates a legacy record, and returns it with the id of its local copy. Safe to repeat after a crash.
 * @throws NodeError `disk`
 */
export async function migrateRecord(record: DownloadRecord, ports: Ports): Promise<DownloadRecord> {
  const { id, target, path, state, cid, only } = record
  const isFolder = record.isFolder === true

  if (path !== null && record.finish !== 'decrypt') {
    const root = resolve(isFolder ? path : dirname(path))

    const rows = new Map<string, DownloadedFileRow>()
    const listed = state === 'done' ? await listOf(record, ports) : []
    for (const file of listed) {
      const row = await rowOf(record, root, file, ports)
      rows.set(row.source, row)
    }

    for (const fetched of await fetchedBy(record, ports)) {
      const inside = relativePath(root, fetched.path)
      const isInherited = fetched.kind === 'inherited' || state !== 'done'
      const row = rows.get(inside) ?? (isInherited ? newRow(inside, inside) : undefined)
      if (row !== undefined && isInherited)
        rows.set(inside, { ...row, placing: fetched.cid, state: 'pending' })
    }

    ports.downloadedFiles.drop(id)
    const copy = {
      id,
      target,
      root,
      isFolder,
      cid,
      hasFinished: listed.length > 0,
      only: only && { typed: only, inside: only }
    }
    ports.downloadedFiles.create(copy)
    ports.downloadedFiles.write(id, { rows: rows.values(), isDurable: true })
  }

  const migrated = { ...record, copy: id }
  await ports.store
    .save(migrated)
    .then(() => ports.store.removeData(id, ['files', 'nodes', 'fetched', 'inherited']))
    .catch(error => ports.onError(error))
  return migrated
}

async function listOf(record: DownloadRecord, { store, onError }: Ports): Promise<ListedFile[]> {
  const { id, cid, path, size, isFolder, finishedAt, wasWritten, sources } = record
  const isWritten = wasWritten ?? sources.some(({ bytes }) => bytes > 0)
  if (!isFolder) return [[basename(path ?? ''), size ?? 0, finishedAt ?? 0, isWritten ? cid : null]]

  const saved = await store.loadData(id, 'files')
  try {
    const list: ListedFile[] = saved === undefined ? [] : JSON.parse(Buffer.from(saved).toString())
    return list.filter(([inside, bytes]) => typeof inside === 'string' && Number.isFinite(bytes))
  } catch (error) {
    // The legacy file list was not written durably, so it may be corrupt.
    onError(error)
    return []
  }
}

async function rowOf(
  record: DownloadRecord,
  root: string,
  file: ListedFile,
  { files, onError }: Ports
): Promise<DownloadedFileRow> {
  const [listed, size, placedAt, cid, isForeign, stamp, digests] = file
  const savedPath = listed.replaceAll(sep, '/')
  if (savedPath.endsWith('/')) return { ...newRow(savedPath, savedPath.slice(0, -1)), note: 'empty' }

  const { source, path } = namesOf(record, root, savedPath)
  const stats = cid ? undefined : await files.lstat(join(root, savedPath)).catch(error => void onError(error))
  const written = {
    cid: cid ?? '',
    size,
    stamp: (isUntouchedSince(stats, size, placedAt) ? stats?.stamp : stamp) || null,
    digests: digests ? new Uint8Array(Buffer.from(digests, 'base64')) : null
  }

  return {
    ...newRow(source, path),
    isRenamed: record.isFolder === true && basename(source) !== basename(path),
    savedAs: path === savedPath ? null : savedPath,
    state: path === savedPath ? null : 'conflict',
    wanted: { cid: written.cid, size },
    written,
    isUsers: cid === null,
    origin: isForeign || cid === null ? 'local' : originOf(record)
  }
}

/** Returns the author's path of a file, and its intended local path. */
function namesOf(
  { isFolder, target, renamed = [] }: DownloadRecord,
  root: string,
  savedPath: string
): { source: string; path: string } {
  if (!isFolder) return { source: SINGLE_FILE_SOURCE, path: basename(target) }

  const moves = new Map(renamed.map(each => [relativePath(root, each.path), each]))
  const parts = savedPath.split('/')
  const depth = parts.findLastIndex((_, i) => moves.has(parts.slice(0, i + 1).join('/'))) + 1
  const move = depth === 0 ? undefined : moves.get(parts.slice(0, depth).join('/'))

  const source = move === undefined ? savedPath : [move.name, ...parts.slice(depth)].join('/')
  const isBeside = move?.reason === 'exists' && depth === parts.length
  return { source, path: isBeside ? savedPath.replace(/ \(\d+\)(?=(\.[^./]*)*$)/, '') : savedPath }
}

/**
 * Returns the files that unfinished downloads had already saved. A partially written line matches no file.
 */
async function fetchedBy(
  { id, isFolder }: DownloadRecord,
  { store }: Ports
): Promise<Array<{ kind: string; cid: string; path: string }>> {
  const all = []
  for (const kind of isFolder ? (['inherited', 'fetched'] as const) : [])
    for (const line of Buffer.from((await store.loadData(id, kind)) ?? [])
      .toString()
      .split('\n')) {
      const [cid = '', path = ''] = line.split(' ')
      if (path !== '') all.push({ kind, cid, path: Buffer.from(path, 'base64').toString() })
    }

  return all.filter(({ path }) => path.includes(sep))
}

function relativePath(root: string, path: string): string {
  return relative(root, path).replaceAll(sep, '/')
}
