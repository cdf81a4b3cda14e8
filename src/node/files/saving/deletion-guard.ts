/**
 * Finds the steps of an update that need confirmation: a large deletion, steps that would overflow the trash,
 * and steps that depend on either.
 */
import { formatBytes } from '../../../base/format-bytes.ts'
import { conflictError, NodeError } from '../../api/errors.ts'
import {
  AWAITING_CONFIRMATION,
  type DownloadedFileIndex,
  isSpareVersion,
  type LocalCopy,
  pathKey,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import { foldersAbove } from '../share/published-paths.ts'
import { accumulateDeletions, type FileCounts, removesMostFiles } from './decide.ts'
import { cidOf, type InspectedFile } from './on-disk.ts'
import type { PlanStep } from './plan.ts'
import type { SavingPorts } from './ports.ts'
import { MAX_TRASH_BYTES } from './trash-rules.ts'
import { isInInbox } from './withdrawn-files.ts'

export interface PlannedUpdate {
  copy: LocalCopy
  wanted: readonly PlanStep[]
  removals: readonly PlanStep[]
  /** The steps in `removals` whose files are moved to another name. */
  donors: ReadonlySet<PlanStep>
  /** Whether the update is partial, so that only the files selected by `only` or `names` are counted. */
  isPart: boolean
  now: number
}

export class NeedsConfirmationError extends NodeError {
  /** The message without its advice. */
  readonly summary: string

  constructor(effect: string, { follow }: LocalCopy) {
    const advice = follow
      ? 'Other changes were applied. To confirm or decline, see: p2pnode follows'
      : 'Nothing was changed. To confirm, add --yes'
    super({ code: 'conflict', message: `the update ${effect}. ${advice}` })
    this.summary = `the update ${effect}`
  }
}

export function unconfirmedVersionError({ root }: LocalCopy, files: number): NodeError {
  const message = `the owner has not confirmed this version, which may be older than your copy; the update would change ${files === 1 ? '1 file' : `${files} files`} in ${root}`
  return conflictError(message, 'unconfirmed-version')
}

/**
 * Defers the steps that need the user's confirmation by setting their action to `held`, and records the
 * deletion series.
 * @returns the confirmation request, if any
 */
export function holdUnconfirmedSteps(
  update: PlannedUpdate,
  { downloadedFiles, destinations }: Pick<SavingPorts, 'downloadedFiles' | 'destinations'>
): NeedsConfirmationError | undefined {
  const { copy, wanted, removals: gone, donors } = update
  const removals = (): PlanStep[] => gone.filter(step => step.action === 'remove' && !donors.has(step))
  const lost = lostFiles(update, downloadedFiles)
  const large = largeDeletion(
    update,
    countsOf(update, lost.length, removals().length - lost.length, downloadedFiles),
    downloadedFiles
  )
  if (large !== undefined) hold(lost)
  const reasons = large === undefined ? [] : [large]

  const replaced = wanted.filter(({ action }) => action === 'replace')
  // The trash of an inbox has no limit.
  const bytes = isInInbox(copy, destinations) ? 0 : bytesOf([...removals(), ...replaced])
  if (bytes > MAX_TRASH_BYTES) {
    reasons.push(
      `would fill the trash with ${formatBytes(bytes)}; files from earlier updates are deleted when the trash exceeds ${formatBytes(MAX_TRASH_BYTES)}`
    )
    holdOverflow(removals(), replaced)
  }

  if (reasons.length === 0) return undefined
  // If a rename is deferred, the file remains at its old path, where it may block another file.
  do hold(blockedBy(update))
  while (hold(lostFiles(update, downloadedFiles)))
  return new NeedsConfirmationError(reasons.join(', and '), copy)
}

/**
 * Holds the removals, and the largest replacements until the others fit into the trash. The held steps alone
 * exceed the limit, so a follow that tries again cannot apply them in instalments.
 */
function holdOverflow(removals: readonly PlanStep[], replaced: readonly PlanStep[]): void {
  const total = bytesOf([...removals, ...replaced])
  let held = bytesOf(removals)
  hold(removals)

  for (const step of replaced.toSorted((a, b) => sizeOf(b) - sizeOf(a))) {
    const isEnough = held > MAX_TRASH_BYTES && total - held <= MAX_TRASH_BYTES
    if (isEnough && step.row.note !== AWAITING_CONFIRMATION) continue
    held += sizeOf(step)
    hold([step])
  }
}

function hold(steps: readonly PlanStep[]): boolean {
  for (const step of steps) step.action = 'held'
  return steps.length > 0
}

function sizeOf({ found }: PlanStep): number {
  return (found as InspectedFile).stats.size
}

function bytesOf(steps: readonly PlanStep[]): number {
  return steps.reduce((sum, step) => sum + sizeOf(step), 0)
}

/** Returns the removals whose content does not remain under another name. */
function lostFiles(
  { copy, wanted, removals }: PlannedUpdate,
  downloadedFiles: DownloadedFileIndex
): PlanStep[] {
  const removed = Map.groupBy(
    removals.filter(({ action, row }) => action === 'remove' && !isSpareVersion(row)),
    ({ found }) => cidOf(found) as string
  )
  if (removed.size === 0) return []
  const changing = new Set([...wanted, ...removals].map(({ row }) => row.source))
  for (const { row, action } of wanted)
    if (action !== 'held' && action !== 'edited') removed.delete(row.wanted?.cid ?? '')
  const remains = (cid: string): boolean =>
    downloadedFiles.rowsWithCid(copy.id, cid).some(row => row.state === null && !changing.has(row.source))
  return [...removed].flatMap(([cid, steps]) => (remains(cid) ? [] : steps))
}

/**
 * Returns the additions whose path collides with a file whose deletion is on hold, or with one of that file's
 * parent folders.
 */
function blockedBy({ wanted, removals }: PlannedUpdate): PlanStep[] {
  const files = new Set(
    removals.flatMap(({ row, action }) => (action === 'held' ? pathKey(savedPathOf(row)) : []))
  )
  const folders = new Set([...files].flatMap(path => foldersAbove(path)))
  return wanted.filter(({ row, action }) => {
    const key = pathKey(row.path)
    return action !== 'keep' && (folders.has(key) || [key, ...foldersAbove(key)].some(at => files.has(at)))
  })
}

type Counts = FileCounts & { duplicates: number }

/** Counts the files that the update affects. Removed duplicates are excluded from the totals. */
function countsOf(
  { copy, wanted, removals, donors, isPart }: PlannedUpdate,
  removed: number,
  duplicates: number,
  downloadedFiles: DownloadedFileIndex
): Counts {
  const known = isPart
    ? [...removals, ...wanted.filter(({ row }) => row.written)]
    : [...removals, ...wanted].filter(({ row }) => row.written || row.placing !== null)
  const all = isPart
    ? known.length
    : downloadedFiles.totals(copy.id).written + known.filter(({ row }) => !row.written).length
  const recorded = all - duplicates
  const present = recorded - known.filter(({ found }) => found === undefined).length
  const added = Math.max(0, wanted.filter(({ action }) => action === 'add').length - donors.size)
  return { recorded, present, removed, added, duplicates }
}

function largeDeletion(
  { copy, now }: PlannedUpdate,
  counts: Counts,
  downloadedFiles: DownloadedFileIndex
): string | undefined {
  const { id, root, follow, shrinking: stored } = copy
  const { removed, present, duplicates } = counts
  const earlier = stored?.until && duplicates > 0 ? { ...stored, from: stored.from - duplicates } : stored
  const shrinking =
    follow && accumulateDeletions(earlier, { ...counts, keepsDeleted: follow.keepsDeleted }, now)
  if (shrinking !== stored) downloadedFiles.write(id, { copy: { shrinking } })
  if (!removesMostFiles(counts) && shrinking?.until !== null) return undefined
  const before = shrinking?.lost ? `, which had ${shrinking.from} files before recent deletions` : ''
  return `would remove ${removed} of ${present} files from ${root}${before}`
}
