/**
 * Tracks the user's own files in a directory that a follow has adopted, so that the author's changes never
 * remove them.
 */
import { join } from 'node:path'
import { containsRealPath, pathInside, realPathsOverlap } from '../../paths.ts'
import {
  type Adoption,
  type DownloadedFileRow,
  type LocalCopy,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import type { PathAction } from './decide.ts'
import { entriesIn, type FileCheckPorts } from './local-changes.ts'
import { cidOf, type InspectedPath, inspectPath, isIntact } from './on-disk.ts'

/** The part of an update's plan for one path that adoption depends on. */
export interface PlannedPath {
  row: DownloadedFileRow
  action: PathAction | 'failed' | 'held'
  found: InspectedPath
}

/** Marks the adopted files that no download wrote. Call it with all steps of a follow's first update. */
export async function markAdoptedFiles(
  copy: LocalCopy,
  steps: readonly PlannedPath[],
  ports: FileCheckPorts
): Promise<void> {
  const { isAdopting, adoption } = copy.follow ?? {}
  if (!isAdopting || adoption === undefined) return

  const { downloadedFiles } = ports
  const others = downloadedFiles
    .copies()
    .filter(({ id, root }) => id !== copy.id && realPathsOverlap(root, copy.root))
  const wasDownloaded = ({ row, found }: PlannedPath): boolean => {
    const path = join(copy.root, savedPathOf(row))
    return others
      .filter(({ root }) => containsRealPath(root, path))
      .flatMap(({ id, root }) => downloadedFiles.rowsAt(id, pathInside(root, path)))
      .some(other => other.written?.cid === cidOf(found) && !other.isUsers && other.adoption === undefined)
  }
  const own = steps.filter(
    step => step.row.adoption !== undefined || (step.action === 'adopt' && !wasDownloaded(step))
  )
  if (own.length === 0) return

  const isMixed = await hasOtherFiles(copy, steps, ports)
  for (const { row } of own) row.adoption = isMixed ? 'original' : (row.adoption ?? adoption)
}

/** Whether the directory has a file that the author lacks. */
async function hasOtherFiles(
  { root }: LocalCopy,
  steps: readonly PlannedPath[],
  ports: FileCheckPorts
): Promise<boolean> {
  const known = new Set(
    steps.filter(({ action }) => action !== 'conflict').map(({ row }) => savedPathOf(row))
  )

  for await (const { path, isFolder } of entriesIn(root, '', ports))
    if (!isFolder && !known.has(path)) return true
  return false
}

/**
 * Keeps each adopted file that the author has deleted. A rename may arrive as an addition and a later
 * deletion, so if the content stays under another name, that file becomes the adopted one instead.
 */
export async function keepAdoptedFiles(
  copy: LocalCopy,
  steps: readonly PlannedPath[],
  ports: FileCheckPorts,
  signal: AbortSignal
): Promise<void> {
  const removals = steps.filter(({ row, action }) => action === 'remove' && row.adoption !== undefined)
  if (removals.length === 0) return

  const changing = new Set(steps.map(({ row }) => row.source))
  const isSettled = (row: DownloadedFileRow): boolean => row.state === null && !changing.has(row.source)

  for (const step of removals) {
    step.action = 'kept'
    const twin = ports.downloadedFiles.rowsWithCid(copy.id, cidOf(step.found) ?? '').find(isSettled)
    if (twin === undefined) continue

    const found = await inspectPath(join(copy.root, twin.path), twin, ports, signal).catch(
      error => void ports.onError(error)
    )
    if (!isIntact(found, twin.written)) continue

    ports.downloadedFiles.write(copy.id, { rows: [{ ...twin, adoption: adoptionOf([twin, step.row]) }] })
    step.action = 'remove'
  }
}

/** Whether an adopted file stays under a numbered name when the author's file takes its path. */
export function survivesReplacement({ adoption, state }: DownloadedFileRow): boolean {
  return adoption === 'original' || (adoption === 'copy' && state === 'kept')
}

/** Returns the strongest protection that any of the rows has. */
export function adoptionOf(rows: Iterable<DownloadedFileRow>): Adoption | undefined {
  const kinds = new Set(Iterator.from(rows).map(({ adoption }) => adoption))
  return (['original', 'copy'] as const).find(kind => kinds.has(kind))
}
