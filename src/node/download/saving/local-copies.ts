/**
 * Selects the local copy that a download writes to, and drops unused local copies from the index.
 */

import { basename, dirname, resolve } from 'node:path'
import { type LocalCopy, newRow, UNKNOWN_SHARE } from '../../downloaded-files/downloaded-file-index.ts'
import type { DownloadsOptions } from '../download-ports.ts'
import type { DownloadRecord } from '../download-record.ts'
import { hasSameSource } from '../folder-source.ts'
import { isOrigin } from './cancelled-folders.ts'
import { LocalCopyUpdater, type LocalCopyUpdaterPorts } from './local-copy-updater.ts'
import { inheritedUnsharedState } from './unshared.ts'

/** The `source` of the only index row of a single-file download. */
export const SINGLE_FILE_SOURCE = '.'

/**
 * Returns the local copy for a download. An update continues the local copy named in its record; any other download gets its own.
 * @param isNew - whether the folder has just been created
 */
export function openCopy(
  record: DownloadRecord,
  { placed, reshares }: Pick<DownloadsOptions, 'placed' | 'reshares'>,
  folder?: string,
  isNew = false
): LocalCopy {
  const isFolder = folder !== undefined
  const root = resolve(folder ?? dirname(record.target))
  const matches = (copy: LocalCopy | undefined): copy is LocalCopy =>
    copy?.isFolder === isFolder && copy.root === root
  const known = [record.copy ?? record.id, record.id].map(id => placed.localCopy(id)).find(matches)
  const isLost = record.copy !== undefined && record.copy !== record.id && !placed.localCopy(record.copy)
  const own = placed.localCopy(record.id)
  const wasUnsharedInQueue = own !== undefined && isQueuePlaceholder(own)
  if (known !== undefined && !wasUnsharedInQueue) return known
  const isSameFolder = (each: LocalCopy): boolean =>
    isFolder && record.owner === 'user' && hasSameSource(each, record)
  // Unrelated content may reuse the name of a deleted download.
  const isEarlier = (each: LocalCopy): boolean => {
    if (each.target === '' && each.root === record.target && (!isFolder || isQueuePlaceholder(each)))
      return true
    if (each.isFolder ? each.root !== root : each.target !== record.target) return false
    const isInPlace = each.isFolder ? !isNew : record.update !== undefined || record.onExists === 'overwrite'
    return isInPlace || hasSameSource(each, record)
  }
  const share =
    isLost || wasUnsharedInQueue
      ? { id: UNKNOWN_SHARE, real: root }
      : inheritedUnsharedState(root, { isEarlier, isSameFolder }, { placed, reshares })
  const { id, target, identity, cid, place } = record
  const copy = { id, target, root, isFolder, identity, share, ...(isFolder && { requested: { cid, place } }) }
  placed.drop(copy.id)
  placed.create(copy)
  return copy
}

/** Whether a local copy only records that its download was unshared while it was queued. */
function isQueuePlaceholder({ id, target, share }: LocalCopy): boolean {
  return target === '' && share?.id === id
}

/** Plans the download of a single file. @param size - null for at most one block */
export async function planSingleFile(
  record: DownloadRecord,
  copy: LocalCopy,
  size: number | null,
  ports: LocalCopyUpdaterPorts,
  signal: AbortSignal
): Promise<LocalCopyUpdater> {
  const row =
    ports.placed.row(copy.id, SINGLE_FILE_SOURCE) ?? newRow(SINGLE_FILE_SOURCE, basename(record.target))
  const placement = new LocalCopyUpdater(record, copy, ports, signal)
  await placement.begin({ rows: [{ ...row, wanted: { cid: record.cid, size: size ?? 0 } }] })
  return placement
}

/** Drops from the index each of `copies` that no download, follow or share refers to. */
export function dropUnusedCopies(
  copies: readonly LocalCopy[],
  records: Iterable<DownloadRecord>,
  { placed, destinations, reshares }: Pick<DownloadsOptions, 'placed' | 'destinations' | 'reshares'>
): void {
  const used = new Set([...records].map(({ copy, id }) => copy ?? id))
  for (const copy of copies) {
    const { id, target, follow, root, isFolder, identity, cid, share } = copy
    if (used.has(id) || isOrigin(copy) || (follow !== undefined && destinations.follows.has(target))) continue
    const isUnshared = isFolder && reshares?.isUnshared(id) === true
    if (reshares?.usesCopy(copy) === true) {
      // The files are still reshared, but no download or follow owns their folder.
      if (target !== '') placed.write(id, { copy: { target: '' } })
    } else if (!isUnshared || target !== '' || copy.hasFinished) {
      placed.drop(id)
      // Retain only the user's decision to unshare, and what identifies the folder.
      const requested = cid === undefined ? copy.requested : { ...copy.requested, cid }
      if (isUnshared) placed.create({ id, target: '', root, isFolder, identity, requested, share })
    }
  }
}
