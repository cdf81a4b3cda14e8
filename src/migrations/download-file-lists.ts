/**
 * Up to 0.2.0, each download had its own file lists. They move into the index of downloaded files.
 */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { basename, dirname, join, relative, resolve, sep } from 'node:path'
import { diskPartFiles } from '../adapters/files/index.ts'
import type { DownloadRecord } from '../node/files/download/download-record.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  newRow,
  SINGLE_FILE_SOURCE
} from '../node/files/downloaded-files/downloaded-file-index.ts'
import { isUntouchedSince } from '../node/files/saving/on-disk.ts'
import { fileAudienceOf } from '../node/files/saving/origins.ts'
import type { PartFiles } from '../node/files/saving/ports.ts'
import type { MigrationContext } from './migration.ts'

/** The suffixes of a download's lists. */
export const FILE_LISTS = ['files', 'nodes', 'fetched', 'inherited']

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

interface Ports extends Pick<MigrationContext, 'onError'> {
  files: Pick<PartFiles, 'lstat'>
  /** Returns one of the download's lists, or an empty string. */
  read(suffix: string): Promise<string>
}

/**
 * Creates a download's local copy, under the id of the download.
 *
 * @param folder - the folder of the record and its lists
 * @throws NodeError `disk`
 */
export async function indexFileLists(
  record: DownloadRecord,
  folder: string,
  placed: DownloadedFileIndex,
  { onError }: MigrationContext
): Promise<void> {
  const { id, target, path, state, cid, only } = record
  if (path === null || record.finish === 'decrypt') return

  const isFolder = record.isFolder === true
  const root = resolve(isFolder ? path : dirname(path))
  const read = async (suffix: string): Promise<string> => {
    const list = join(folder, `${id}.${suffix}`)
    return existsSync(list) ? await readFile(list, 'utf8') : ''
  }
  const ports = { files: diskPartFiles(), read, onError }

  const rows = new Map<string, DownloadedFileRow>()
  const listed = state === 'done' ? await listOf(record, ports) : []
  for (const file of listed) {
    const row = await rowOf(record, root, file, ports)
    rows.set(row.source, row)
  }

  for (const fetched of isFolder ? await fetchedBy(ports) : []) {
    const inside = relativePath(root, fetched.path)
    if (fetched.kind === 'inherited' || state !== 'done')
      rows.set(inside, {
        ...(rows.get(inside) ?? newRow(inside, inside)),
        placing: fetched.cid,
        state: 'pending'
      })
  }

  const hasFinished = listed.length > 0
  placed.drop(id)
  placed.create({ id, target, root, isFolder, cid, hasFinished, only: only && { typed: only, inside: only } })
  placed.write(id, { rows: [...rows.values()], isDurable: true })
}

async function listOf(record: DownloadRecord, { read, onError }: Ports): Promise<ListedFile[]> {
  const { cid, path, size, isFolder, finishedAt, wasWritten, sources } = record
  const isWritten = wasWritten ?? sources.some(({ bytes }) => bytes > 0)
  if (!isFolder) return [[basename(path ?? ''), size ?? 0, finishedAt ?? 0, isWritten ? cid : null]]

  const saved = await read('files')
  try {
    const list: ListedFile[] = JSON.parse(saved || '[]')
    return list.filter(([inside, bytes]) => typeof inside === 'string' && Number.isFinite(bytes))
  } catch (error) {
    // The list was not written durably, so it may be corrupt.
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
    origin: isForeign || cid === null ? 'local' : fileAudienceOf(record)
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
async function fetchedBy({ read }: Ports): Promise<Array<{ kind: string; cid: string; path: string }>> {
  const all = []
  for (const kind of ['inherited', 'fetched'])
    for (const line of (await read(kind)).split('\n')) {
      const [cid = '', path = ''] = line.split(' ')
      if (path !== '') all.push({ kind, cid, path: Buffer.from(path, 'base64').toString() })
    }

  return all.filter(({ path }) => path.includes(sep))
}

function relativePath(root: string, path: string): string {
  return relative(root, path).replaceAll(sep, '/')
}
