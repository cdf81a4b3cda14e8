/**
 * The last stage of a download: what its record, the index and the shares learn of the result.
 */

import { basename, join } from 'node:path'
import type { RenamedFile } from '../api/api.ts'
import { type LocalCopy, type PlacedIndex, savedPathOf } from '../placed/placed-index.ts'
import type { DownloadResult, PartFiles, Reshared } from './download-ports.ts'
import type { DownloadRecord } from './download-record.ts'
import { shownPath } from './jobs/folder-listing.ts'
import type { Placement } from './placing/placement.ts'

/** Everything that is not where its name says. */
export function renamedAndSkippedOf(
  record: DownloadRecord,
  result: DownloadResult
): Pick<DownloadRecord, 'renamed' | 'skipped' | 'updated' | 'trash' | 'wasWritten'> {
  const { path } = result
  const name = record.sourceName ?? basename(record.target)
  const isBeside = basename(path) !== (record.sourceName === undefined ? name : record.name)
  const root: RenamedFile[] =
    isBeside || record.sourceName !== undefined
      ? [{ name, path, reason: isBeside ? 'exists' : 'not-portable' }]
      : []
  const inside = ('files' in result ? result.renamed : []).map(
    (each): RenamedFile =>
      Object.hasOwn(record.apart ?? {}, each.name) ? { ...each, reason: 'exists' } : each
  )
  const renamed = [...root, ...inside]
  const skipped = 'files' in result ? result.skipped : result.outcome === 'skipped' ? [path] : []
  return {
    renamed: renamed.length > 0 ? renamed : undefined,
    skipped: skipped.length > 0 ? skipped : undefined,
    updated: result.updated,
    trash: 'files' in result ? result.trash : undefined,
    wasWritten: 'files' in result ? undefined : result.outcome === 'written'
  }
}

type Saved = Array<{ path: string; cid: string }>

/** With the cid of what is on disk. A decrypted file is hashed for that. */
export async function filesOf(
  record: DownloadRecord,
  result: DownloadResult,
  files: Pick<PartFiles, 'manifestOf'>,
  signal: AbortSignal
): Promise<Saved> {
  if ('files' in result)
    return result.files.map(({ placed, manifest }) => ({ path: placed, cid: manifest.root }))
  const { path, manifest, outcome } = result
  if (outcome === 'skipped') return []
  const plain = record.finish === 'decrypt' ? await files.manifestOf(path, manifest.size, signal) : undefined
  return [{ path, cid: (plain ?? manifest).root }]
}

/** The files that an unfinished download may have placed. */
export function placedSoFar({ id, copy: copyId = id }: DownloadRecord, placed: PlacedIndex): Saved {
  const copy = placed.copy(copyId)
  if (copy === undefined) return []
  return placed
    .withState(copyId, ['pending'])
    .flatMap(row =>
      row.placing === null ? [] : { path: join(copy.root, savedPathOf(row)), cid: row.placing }
    )
}

/** Entries that got a portable name. What is inside a renamed folder is not listed again. */
export function renamedIn({ id, root }: LocalCopy, placed: PlacedIndex, limit?: number): RenamedFile[] {
  return placed
    .renamed(id, limit)
    .filter(({ wanted }) => wanted !== null)
    .map(row => ({ name: shownPath(row.source), path: join(root, savedPathOf(row)), reason: 'not-portable' }))
}

export function resharedOf(record: DownloadRecord, { path }: DownloadResult, placement: Placement): Reshared {
  return {
    path,
    name: record.sourceName === undefined ? basename(record.target) : record.name,
    tree: record.tree,
    copy: placement.copy,
    files: placement.files(),
    withdrawn: placement.withdrawn(),
    isUpdate: record.update !== undefined
  }
}
