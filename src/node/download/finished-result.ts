/**
 * What a finished download left on disk, and whether it is still there.
 */

import { basename, join } from 'node:path'
import type { RenamedFile } from '../api/api.ts'
import type { FolderNodes } from '../holdings/ports.ts'
import type { PlacedFile } from '../share/finished-downloads.ts'
import { forEachLimit } from '../timing/for-each-limit.ts'
import type { DownloadResult, DownloadsOptions, FolderResult } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'

/** The files of a larger folder are not remembered: it is listed and hashed again. A guess. */
const MAX_FILES = 100_000
const CONCURRENT_STATS = 16

/**
 * Path inside the folder (with a final slash for an empty folder), bytes, when it was placed (ms since the epoch), and its cid:
 * null when no download wrote it, and absent in the lists of released versions. `isForeign`: a download with other sources or another
 * audience wrote it. `stamp` and `digests` (base64, of a file with several blocks) let the next update skip hashing it.
 */
type RememberedFile = [
  path: string,
  size: number,
  placedAt: number,
  cid?: string | null,
  isForeign?: boolean,
  stamp?: string,
  digests?: string
]

export interface RememberedEntry {
  /** Absolute. */
  path: string
  cid: string | undefined
  size: number
  placedAt: number
  isForeign?: boolean | undefined
  stamp?: string | undefined
  digests?: string | undefined
}

type Ports = Pick<DownloadsOptions, 'files' | 'store' | 'onError'>

/** Everything that is not where its name says. */
export function deviationsOf(
  record: DownloadRecord,
  result: DownloadResult
): Pick<DownloadRecord, 'renamed' | 'skipped' | 'updated' | 'wasWritten'> {
  const { path } = result
  const name = record.sourceName ?? basename(record.target)
  const isBeside = basename(path) !== basename(record.target)
  const root: RenamedFile[] =
    isBeside || record.sourceName !== undefined
      ? [{ name, path, reason: isBeside ? 'exists' : 'not-portable' }]
      : []
  const renamed = 'files' in result ? [...root, ...result.renamed] : root
  const skipped = 'files' in result ? result.skipped : result.outcome === 'skipped' ? [path] : []
  return {
    renamed: renamed.length > 0 ? renamed : undefined,
    skipped: skipped.length > 0 ? skipped : undefined,
    updated: result.updated,
    wasWritten: 'files' in result ? undefined : result.outcome === 'written'
  }
}

export function filesOf(result: DownloadResult): PlacedFile[] {
  if ('files' in result) return result.files
  return result.outcome === 'skipped' ? [] : [{ placed: result.path, manifest: result.manifest }]
}

/** Remembers the files of a folder, so that requesting it again needs no source while they are unchanged. Never rejects. */
export async function rememberFolder(
  { id, update }: DownloadRecord,
  result: FolderResult,
  { store, onError }: Ports
): Promise<void> {
  if (result.files.length > MAX_FILES) return
  const list = [
    ...result.files.map(
      ({ placed, manifest, placedAt, wasThere, wasDownloaded, stamp }): RememberedFile => [
        placed.slice(result.path.length + 1),
        manifest.size,
        placedAt,
        wasThere && !wasDownloaded ? null : manifest.root,
        wasThere === true,
        (update && stamp) ?? '',
        update && manifest.blocks > 1 ? Buffer.from(manifest.digests).toString('base64') : ''
      ]
    ),
    ...result.emptyFolders.map((inside): RememberedFile => [`${inside}/`, 0, 0])
  ]
  await store.saveData(id, 'files', Buffer.from(JSON.stringify(list))).catch(error => onError?.(error))
  if (update === undefined) return
  const nodes = [...result.nodes].map(([cid, all]) => [
    cid,
    all.map(node => Buffer.from(node).toString('base64'))
  ])
  await store.saveData(id, 'nodes', Buffer.from(JSON.stringify(nodes))).catch(error => onError?.(error))
}

/** The directory nodes of a finished update, by cid. Not verified. Never rejects. */
export async function rememberedNodes(
  { id }: DownloadRecord,
  { store, onError }: Ports
): Promise<FolderNodes> {
  try {
    const saved = await store.loadData(id, 'nodes')
    const list: Array<[string, string[]]> =
      saved === undefined ? [] : JSON.parse(Buffer.from(saved).toString())
    return new Map(list.map(([cid, nodes]) => [cid, nodes.map(node => Buffer.from(node, 'base64'))]))
  } catch (error) {
    onError?.(error)
    return new Map()
  }
}

/** The files that a finished download wrote, by absolute path. Never rejects. */
export async function rememberedFiles(
  { id, cid, path, size, isFolder, finishedAt, wasWritten, sources }: DownloadRecord,
  { store, onError }: Ports
): Promise<RememberedEntry[]> {
  if (path === null) return []
  if (!isFolder) {
    const isWritten = wasWritten ?? sources.some(({ bytes }) => bytes > 0)
    return isWritten ? [{ path: join(path), cid, size: size ?? 0, placedAt: finishedAt ?? 0 }] : []
  }
  try {
    const saved = await store.loadData(id, 'files')
    const list: RememberedFile[] = saved === undefined ? [] : JSON.parse(Buffer.from(saved).toString())
    return list.flatMap(([inside, size, placedAt, cid, isForeign, stamp, digests]) =>
      cid === null || inside.endsWith('/')
        ? []
        : { path: join(path, inside), cid, size, placedAt, isForeign, stamp, digests }
    )
  } catch (error) {
    onError?.(error)
    return []
  }
}

export async function isUnchanged(record: DownloadRecord, ports: Ports): Promise<boolean> {
  const { path, size, mtimeMs, isFolder, skipped } = record
  if (path === null || skipped !== undefined) return false
  try {
    const facts = await ports.files.stat(path)
    if (isFolder) return facts?.isFolder === true && (await isFolderUnchanged(record, ports))
    return facts !== undefined && facts.size === size && facts.mtimeMs === mtimeMs
  } catch (error) {
    ports.onError?.(error)
    return false
  }
}

async function isFolderUnchanged(
  { id, path, size }: DownloadRecord,
  { store, files }: Ports
): Promise<boolean> {
  const saved = await store.loadData(id, 'files')
  if (saved === undefined) return false
  // The list is not durable, so it may be damaged.
  const list: RememberedFile[] = JSON.parse(Buffer.from(saved).toString())
  let isSame = list.reduce((sum, [, bytes]) => sum + bytes, 0) === size
  await forEachLimit(list, CONCURRENT_STATS, async ([inside, bytes, placedAt]) => {
    const facts = isSame ? await files.stat(`${path}/${inside}`) : undefined
    isSame &&= inside.endsWith('/')
      ? facts?.isFolder === true
      : facts?.isFolder === false && facts.size === bytes && facts.mtimeMs < placedAt + 1
  })
  return isSame
}
