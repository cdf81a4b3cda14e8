/**
 * Which copy a download writes, and when a copy is forgotten.
 */
import { basename, dirname, resolve } from 'node:path'
import { type Copy, newRow, type PlacedIndex, UNKNOWN_SHARE } from '../../placed/placed-index.ts'
import type { DownloadsOptions } from '../download-ports.ts'
import type { DownloadRecord } from '../download-record.ts'
import { Placement, type PlacementPorts } from './placement.ts'

/** The source of the only row of a single file. */
export const SINGLE_FILE = '.'

/** An update continues the copy that its record names. Any other download has its own. @param folder - where the folder is */
export function openCopy(record: DownloadRecord, placed: PlacedIndex, folder?: string): Copy {
  const isFolder = folder !== undefined
  const root = resolve(folder ?? dirname(record.target))
  const fits = (copy: Copy | undefined): copy is Copy => copy?.isFolder === isFolder && copy.root === root
  const known = [record.copy ?? record.id, record.id].map(id => placed.copy(id)).find(fits)
  const isLost = record.copy !== undefined && record.copy !== record.id && !placed.copy(record.copy)
  const share = isLost ? { id: UNKNOWN_SHARE, real: root } : undefined
  record.copy = known?.id ?? record.id
  if (known !== undefined) return known
  const copy = { id: record.id, target: record.target, root, isFolder, identity: record.identity, share }
  placed.drop(copy.id)
  placed.create(copy)
  return copy
}

/** Plans the download of a single file. @param size - null for at most one block */
export async function placeOneFile(
  record: DownloadRecord,
  size: number | null,
  ports: PlacementPorts,
  signal: AbortSignal
): Promise<Placement> {
  const copy = openCopy(record, ports.placed)
  const row = ports.placed.row(copy.id, SINGLE_FILE) ?? newRow(SINGLE_FILE, basename(record.target))
  const placement = new Placement(record, copy, ports, signal)
  await placement.begin({ rows: [{ ...row, wanted: { cid: record.cid, size: size ?? 0 } }] })
  return placement
}

/** Forgets those of `copies` that no download, follow or share refers to. */
export function dropUnused(
  copies: readonly Copy[],
  records: Iterable<DownloadRecord>,
  { placed, destinations, reshares }: Pick<DownloadsOptions, 'placed' | 'destinations' | 'reshares'>
): void {
  const used = new Set([...records].map(({ copy, id }) => copy ?? id))
  for (const copy of copies) {
    const { id, target, follow } = copy
    if (used.has(id) || (follow !== undefined && destinations.follows.has(target))) continue
    if (reshares?.uses(copy) !== true) placed.drop(id)
    // The files are still reshared, but nothing owns their folder.
    else if (target !== '') placed.write(id, { copy: { target: '' } })
  }
}
