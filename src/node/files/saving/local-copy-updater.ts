/**
 * Applies one run of a download to the disk and the index: plans it, moves local files, finalizes fetched
 * files, removes old files and records the result.
 *
 * The plan is recorded before any file changes, and a file's cid before the file gets its final name. After a
 * crash, the rows that are still `pending` show the remaining work, and which files this download may have
 * written.
 */

import { basename, dirname, join, posix, relative, sep } from 'node:path'
import { hasIgnoreFileName } from '../../../base/left-behind.ts'
import { problemOf, reasonOf } from '../../../base/reasons.ts'
import type { Manifest } from '../../../content/index.ts'
import type { FileAtPath, FileAttributes } from '../../../wire/file-message.ts'
import type { UpdateReport } from '../../api/api.ts'
import { formatPathList, NodeError, noNewerVersionError } from '../../api/errors.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import {
  AWAITING_CONFIRMATION,
  type DownloadedFileRow,
  type FileAudience,
  type IndexChange,
  isFolderRow,
  isSpareVersion,
  LOST_IN_RESTORE_NOTE,
  type LocalCopy,
  pathKey,
  type ReceivedChanges,
  savedPathOf,
  unescapeSourcePath
} from '../downloaded-files/downloaded-file-index.ts'
import { writeInSlices } from '../downloaded-files/write-in-slices.ts'
import { foldersAbove } from '../share/published-paths.ts'
import type { FolderFile } from '../share/share-ports.ts'
import { withReceivedChanges } from './changed-files.ts'
import {
  holdUnconfirmedSteps,
  type NeedsConfirmationError,
  unconfirmedVersionError
} from './deletion-guard.ts'
import {
  cidOf,
  expectedContentOf,
  type InspectedFile,
  inspectPath,
  isUntouchedSince,
  manifestOf,
  writtenContentOf
} from './on-disk.ts'
import { fileAudienceOf, mayReuseContent } from './origins.ts'
import { OutdatedFileError } from './outdated-file.ts'
import { type PlanStep, UpdatePlanner } from './plan.ts'
import type {
  DiscardedFile,
  DownloadedFile,
  DownloadToSave,
  FinalizeResult,
  OverwritePolicy,
  ReplacedFile,
  SavingPorts,
  TargetStats
} from './ports.ts'
import type { PreviouslyDownloadedFiles } from './previously-downloaded-files.ts'
import { releaseFiles } from './take-over.ts'
import { KEEP_DAYS, MOVE_PART_ID, TRASH_FOLDER, withRemovals } from './trash-rules.ts'
import { isInInbox } from './withdrawn-files.ts'

const CONCURRENT_FILES = 32
const STAT_BATCH_SIZE = 250
const MAX_ADDED_PATHS = 1_000
/** The tolerance for comparing mtimes, which lose precision when converted to a double, in ms. */
const MTIME_TOLERANCE_MS = 2

const CHANGING_ACTIONS = new Set<PlanStep['action']>(['add', 'replace', 'remove', 'forget', 'orphan'])
const GONE_ACTIONS = new Set<PlanStep['action']>(['remove', 'forget', 'orphan', 'kept'])

export interface LocalCopyUpdaterPorts
  extends Pick<
    SavingPorts,
    | 'destinations'
    | 'files'
    | 'downloadedFiles'
    | 'placements'
    | 'clock'
    | 'localContent'
    | 'isPrivate'
    | 'onError'
  > {
  earlier: PreviouslyDownloadedFiles
  attributes: { request(files: FileAtPath[]): void; at(path: string): Promise<FileAttributes | undefined> }
  reshares: Pick<SavingPorts['reshares'], 'beforeRenames'>
}

/**
 * The changes in a new folder version. `rows` lists the files and folders to process, with `wanted` taken
 * from that version.
 */
export interface VersionChanges extends Pick<IndexChange, 'copy' | 'nodes' | 'cleared'> {
  rows: DownloadedFileRow[]
}

interface StepOutcome extends PlanStep {
  /** The saved file, set once the wanted content is at the row's path. */
  file?: FolderFile
  /** The audience of the file. Undefined for a file that this run has fetched. */
  audience?: FileAudience
}

export class LocalCopyUpdater {
  readonly copy: LocalCopy
  /** The confirmation request for the steps that are deferred until the user confirms, if any. */
  confirmation: NeedsConfirmationError | undefined
  /** Whether this run has deleted old files of a mirror, so that another run may fit more. */
  hasFreedSpace = false
  readonly #record: DownloadToSave
  readonly #ports: LocalCopyUpdaterPorts
  readonly #signal: AbortSignal
  readonly #planner: UpdatePlanner
  readonly #startedAt: number
  readonly #report = { addedPaths: [] as string[], replaced: [] as string[], removed: [] as string[] }
  readonly #moved: Array<{ from: string; to: string }> = []
  /** The steps for the files of the new version, by absolute destination path. */
  readonly #wanted = new Map<string, StepOutcome>()
  /** The trash path of each replaced or removed file. */
  readonly #trashed = new Map<StepOutcome, string>()
  readonly #foldersToSync = new Set<string>()
  /** In a mirror, the steps whose old file need not be kept. */
  #disposable: ReadonlySet<PlanStep> = new Set()
  /** The removals whose content is wanted under another name. */
  #donors: ReadonlySet<PlanStep> = new Set()
  /** The trashed files that `discardOldFiles` will delete or mark as expendable, with their former paths. */
  readonly #toDiscard: Array<DiscardedFile & { path: string }> = []
  /** The former paths of the files that were deleted instead of being kept in the trash. */
  readonly #discarded = new Set<string>()
  #deleted: StepOutcome[] = []
  /** The steps for the files that the author has added, changed or deleted since the last run. */
  #news: StepOutcome[] = []
  #folders: DownloadedFileRow[] = []
  /**
   * Whether this run, or an interrupted one, replaces files that the download had saved before the remote
   * folder changed.
   */
  #replacesOwn = false

  constructor(record: DownloadToSave, copy: LocalCopy, ports: LocalCopyUpdaterPorts, signal: AbortSignal) {
    this.#record = record
    this.copy = copy
    this.#ports = ports
    this.#signal = signal
    this.#startedAt = ports.clock.now()
    const prepareTrash = (path: string, found: InspectedFile): Promise<ReplacedFile> =>
      this.#prepareReplacedFile(path, found, { isDisposable: this.#isMirror, isDeleted: false })
    const onTrashed = (path: string): void => void this.#report.removed.push(path)
    this.#planner = new UpdatePlanner(record, copy, { ...ports, prepareTrash, onTrashed }, signal)
  }

  /**
   * Decides the action for every row, and performs the actions that need no source.
   *
   * @param isEmpty - whether the root folder has just been created
   * @throws NodeError `conflict` when the update needs confirmation, or `disk`
   */
  async begin({ rows, ...change }: VersionChanges, isEmpty = false): Promise<void> {
    if (!isEmpty) {
      await this.#planner.renumberConflictCopies(rows)
      await this.#planner.renumberRetainedFiles(rows)
    }

    this.#folders = rows.filter(isFolderRow)
    const steps = rows.flatMap((row): StepOutcome[] =>
      isFolderRow(row) ? [] : [{ row, action: row.wanted ? 'add' : 'forget', found: undefined }]
    )
    const wanted = steps.filter(({ row }) => row.wanted !== null)
    this.#deleted = steps.filter(({ row }) => row.wanted === null)
    const hasVersion = this.copy.hasFinished || (!this.copy.follow && steps.some(({ row }) => row.written))
    if (this.#record.update && this.copy.isFolder && hasVersion)
      this.#news = steps.filter(({ row }) => isChangedByAuthor(row))

    if (isEmpty) for (const { row } of steps) row.savedAs = null
    else {
      await this.#planner.decideActions(steps)
      await this.#planner.protectAdoptedFiles(steps)
      await this.#planner.preserveReplacedFiles(wanted)
    }

    for (const step of steps) if (step.row.placing !== null) await this.#recoverAudience(step)
    if (!isEmpty && this.copy.isFolder) this.#checkUnconfirmedVersion(steps)
    this.#deferUnconfirmedSteps(wanted)
    if (this.#isMirror && !this.copy.follow?.isDiverged)
      this.#disposable = new Set(steps.filter(({ row }) => isAuthorsOnly(row)))

    const donors = this.#findMovableFiles(wanted)
    this.#donors = new Set([...donors.values()].flat())
    // Delete the part files that an interrupted update may have left for these rows.
    if (this.copy.isFolder && this.#deleted.some(({ row }) => row.state === 'pending'))
      await this.#ports.files
        .removeAllInFolder({ id: MOVE_PART_ID, folder: this.copy.root })
        .catch(this.#ports.onError)
    for (const { row } of this.#deleted) {
      const mayHavePartFile =
        row.state === 'pending' || (row.state === 'waiting' && row.note !== AWAITING_CONFIRMATION)
      if (mayHavePartFile)
        await this.#ports.files
          .remove({ id: this.#record.id, target: this.#absolute(savedPathOf(row)) })
          .catch(error => this.#ports.onError(error))
    }

    if (await this.#removeBlocking(wanted, donors))
      await this.#planner.decideActions(
        wanted.filter(({ action }) => !['add', 'failed', 'held'].includes(action))
      )
    await this.#planner.nameConflictCopies(wanted)

    const moves = new Map<StepOutcome, PlanStep>()
    for (const step of wanted) {
      const { row, action } = step
      const { cid } = row.wanted as NonNullable<DownloadedFileRow['wanted']>
      const donor = action === 'add' || action === 'replace' ? donors.get(cid)?.pop() : undefined
      if (donor !== undefined) moves.set(step, donor)
      if (donor?.row.adoption !== undefined) row.adoption = donor.row.adoption

      // The existing file must stay recognisable until it is replaced.
      if (action === 'replace') row.written = (step.found as InspectedFile).content ?? null
      if (action === 'replace' || action === 'add') row.isUsers = false
      if (donor !== undefined || (action === 'adopt' && this.copy.follow)) row.placing = cid
      this.#wanted.set(this.#absolute(savedPathOf(row)), step)
    }

    this.#replacesOwn = this.#record.changed === true && steps.some(({ row }) => row.written !== null)
    for (const row of rows)
      Object.assign(row, { state: 'pending', note: row.note === 'empty' ? row.note : null })
    const follow = this.copy.follow && { ...this.copy.follow, isAdopting: false }
    const { cid } = this.#record
    const copy = {
      ...change.copy,
      cid,
      supersededCid: undefined,
      origin: fileAudienceOf(this.#record),
      follow
    }
    await writeInSlices(this.#ports.downloadedFiles, this.copy.id, { ...change, copy, rows }, this.#signal)

    if (this.#record.update !== undefined) {
      const changing = steps.filter(({ action }) => CHANGING_ACTIONS.has(action))
      releaseFiles(
        this.copy,
        changing.map(({ row }) => row),
        this.#ports
      )
    }
    if (!isEmpty) await forEachLimit(wanted, CONCURRENT_FILES, step => this.#registerExisting(step))

    const renames = Array.from(moves, ([step, donor]) => ({
      from: savedPathOf(donor.row),
      to: savedPathOf(step.row)
    }))
    this.#ports.attributes.request(
      Array.from(moves, ([{ row }, { found }]) => ({
        cid: cidOf(found) as string,
        path: unescapeSourcePath(row.source)
      }))
    )
    if (renames.length > 0) await this.#ports.reshares.beforeRenames(this.copy, renames)
    for (const [step, donor] of moves) await this.#move(donor, step)
  }

  /** Returns the files that still have to be fetched, with their destination paths. */
  missingFiles(): Array<{ row: DownloadedFileRow; target: string }> {
    return [...this.#wanted].flatMap(([target, { row, action, file }]) =>
      file === undefined && (action === 'add' || action === 'replace') ? { row, target } : []
    )
  }

  /** Returns the files of this run that are already at their destinations. */
  files(): FolderFile[] {
    return [...this.#wanted.values()].flatMap(({ file }) => file ?? [])
  }

  /** Whether an interrupted run of this download has already saved its files. */
  get wasSavedEarlier(): boolean {
    const isUpdate = this.#record.update !== undefined
    return this.#wanted
      .values()
      .every(
        ({ row, action, file }) => action === 'keep' && !file?.wasThere && (!isUpdate || row.placing !== null)
      )
  }

  /** Returns the files that were saved under a numbered name because their own name was taken. */
  numberedFiles(): Array<{ source: string; path: string }> {
    return [...this.#wanted.values()].flatMap(({ row, file }) =>
      file && row.savedAs !== null ? { source: row.source, path: file.placed } : []
    )
  }

  /**
   * Whether an empty folder must not be created, e.g. because a file whose deletion is on hold has the same
   * name.
   */
  isProtected(folder: string): Promise<boolean> {
    return this.#planner.isProtected(this.confirmation ? `${folder}/.` : folder)
  }

  /**
   * Records the cids of fetched files in the index. Must be called before the files get their final names.
   * @throws NodeError `disk`
   */
  markFinalizing(targets: readonly string[]): void {
    const rows = targets.flatMap(target => this.#wanted.get(target)?.row ?? [])
    for (const row of rows) row.placing = row.wanted?.cid ?? null
    this.#ports.downloadedFiles.write(this.copy.id, { placing: rows })
  }

  /**
   * Prepares the trash for any file that is replaced. Must be called just before a file gets its final name.
   * @returns the options for finalizing the file
   * @throws NodeError `disk`
   */
  async prepareToFinalize(
    target: string,
    attributes: FileAttributes | undefined
  ): Promise<{ onExists: OverwritePolicy; attributes: FileAttributes | undefined }> {
    const step = this.#wanted.get(target)
    const { update, onExists: requested } = this.#record
    // Overwriting an ignore file would publish what it excluded.
    const onExists = requested === 'overwrite' && hasIgnoreFileName(target) ? 'rename' : requested
    if (step?.action !== 'replace')
      return { onExists: update ? { replaces: undefined } : onExists, attributes }
    const replaces = await this.#prepareTrash(step)
    // The replacement of a file that only its owner could read is owner-only too.
    const isPrivate = (step.found as InspectedFile).stats.attributes?.private === true
    return { onExists: { replaces }, attributes: isPrivate ? { ...attributes, private: true } : attributes }
  }

  onFinalized(target: string, { path, manifest, outcome, stamp }: DownloadedFile): FolderFile | undefined {
    const step = this.#wanted.get(target) as StepOutcome
    this.#markForSync(path)
    if (outcome === 'skipped') return void Object.assign(step, { action: 'skipped' })
    step.row.adoption = undefined
    if (path !== target) this.#onSavedBeside(step.row, path)
    if (step.action === 'replace' && path === target) this.#report.replaced.push(target)
    else if (step.row.savedAs === null) this.#report.addedPaths.push(path)
    step.file = { path: step.row.path, placed: path, manifest, placedAt: this.#ports.clock.now(), stamp }
    return step.file
  }

  onFailed(target: string, error: unknown): void {
    Object.assign(this.#wanted.get(target) as StepOutcome, { action: 'failed', error })
  }

  /** Returns the errors of the steps that have failed so far. */
  failures(): unknown[] {
    return [...this.#wanted.values(), ...this.#deleted].flatMap(({ action, error }) =>
      action === 'failed' && !(error instanceof OutdatedFileError) ? [error] : []
    )
  }

  /**
   * Whether a file that a download (not an update) found at its destination has since been deleted, so that
   * the download must be planned again.
   */
  async hasLostFiles(): Promise<boolean> {
    const found = this.#record.update
      ? []
      : [...this.#wanted.values()].filter(({ action }) => action !== 'add')
    let isLost = false
    await forEachLimit(found, CONCURRENT_FILES, async ({ file }) => {
      if (file !== undefined && (await this.#ports.files.lstat(file.placed)) === undefined) isLost = true
    })
    return isLost
  }

  /**
   * Verifies the saved files, and removes the files that the new version no longer has.
   * @throws NodeError `incomplete` or `disk`
   */
  async finish(): Promise<void> {
    const { files, clock, onError } = this.#ports
    const changed: string[] = []
    await this.#restoreEdited([...this.#wanted.values()])
    const placed = [...this.#wanted.values()].flatMap(step => (step.file ? { step, file: step.file } : []))
    const starts = [...placed.keys()].filter(i => i % STAT_BATCH_SIZE === 0)
    // Two batches of files run concurrently: the write thread stats one while this thread verifies the other.
    await forEachLimit(starts, 2, async first => {
      const slice = placed.slice(first, first + STAT_BATCH_SIZE)
      const now = clock.now()
      const stats = await files.lstatAll(slice.map(({ file }) => file.placed))
      await forEachLimit([...slice.entries()], CONCURRENT_FILES, async ([i, { step, file }]) => {
        if (await this.#verifySavedFile(step, file, stats[i], now)) return
        // A locally edited file does not fail a folder update; it is listed in the update's report instead.
        if (this.#record.update === undefined || step.action !== 'edited') changed.push(file.placed)
      })
    })
    if (changed.length > 0 && this.copy.follow === undefined) {
      const message = `${formatPathList(changed.sort())} changed or disappeared on this disk during the download; repeat the download`
      throw new NodeError({ code: 'incomplete', message })
    }
    for (const step of this.#deleted) if (step.action === 'remove') await this.#remove(step)
    await this.#restoreEdited(this.#deleted)
    await this.discardOldFiles()
    await this.#removeFolders(this.#folders)
    await forEachLimit([...this.#foldersToSync], CONCURRENT_FILES, files.syncFolder)
    if ((this.#record.update || this.#replacesOwn) && !isInInbox(this.copy, this.#ports.destinations))
      await files.trash.prune(this.copy.root, clock.now(), this.#startedAt).catch(onError)
  }

  /**
   * Deletes a mirror's replaced files, and lets its deleted files expire early. Both pass through the ordinary
   * trash, because the run may reuse their blocks, and a program that has one open may still save to it. Must be
   * called however the run ends. Never rejects.
   */
  async discardOldFiles(): Promise<void> {
    const old = this.#toDiscard.splice(0)
    if (old.length === 0 || !this.#isMirror) return

    for (const { path, isDeleted } of old) if (!isDeleted) this.#discarded.add(path)
    if (await this.#ports.files.trash.discard(this.copy.root, old).catch(this.#ports.onError))
      this.hasFreedSpace = true
  }

  /** The user may end a mirror during a run. */
  get #isMirror(): boolean {
    return this.copy.follow !== undefined && this.#ports.destinations.isMirror(this.copy.follow.id)
  }

  /**
   * Writes the outcome of every step to the index, and resolves once it is durable. @throws NodeError `disk`
   */
  async saveToIndex(): Promise<void> {
    const isDropped = ({ action }: PlanStep): boolean => action === 'forget' || action === 'remove'
    const steps = [...this.#wanted.values(), ...this.#deleted.filter(step => !isDropped(step))]
    const [kept, deleted] = [
      this.#folders.filter(({ wanted }) => wanted),
      // Removed folders stay pending while any step awaits confirmation, because they may contain files whose
      // deletion is on hold.
      this.#folders.filter(({ wanted }) => !wanted && !this.confirmation)
    ]
    for (const row of kept)
      Object.assign(row, {
        state: null,
        written: row.wanted && { ...row.wanted, stamp: null, digests: null }
      })
    const trashed = (this.copy.follow ? this.#report.removed : []).flatMap(path =>
      this.#discarded.has(path) ? [] : this.#relative(path)
    )
    const removed = withRemovals(
      this.copy.removed,
      trashed,
      this.#startedAt,
      KEEP_DAYS[this.#isMirror ? 'mirror' : 'ordinary']
    )
    const outcome = {
      copy: { hasFinished: true, origin: fileAudienceOf(this.#record), removed, changes: this.#changes() },
      dropped: [...this.#deleted.filter(isDropped).map(({ row }) => row), ...deleted].map(
        ({ source }) => source
      ),
      rows: [...steps, ...kept].values().map(each => ('action' in each ? this.#finalRow(each) : each))
    }
    await writeInSlices(this.#ports.downloadedFiles, this.copy.id, outcome, this.#signal)
    await this.#ports.downloadedFiles.sync()
  }

  /** Returns the author's latest changes, including those that this run has applied. */
  #changes(): ReceivedChanges | undefined {
    const saved = this.#news.filter(({ file }) => file !== undefined)
    const gone = this.#news.filter(({ row, action }) => row.wanted === null && GONE_ACTIONS.has(action))
    const pathOf = ({ row }: PlanStep): string => unescapeSourcePath(row.source)
    const files = [
      ...saved.map(step => ({ path: pathOf(step) })),
      ...gone.map(step => ({ path: pathOf(step), isGone: true }))
    ]

    // Only a follow receives one change in several updates.
    const earlier = this.copy.follow || files.length === 0 ? this.copy.changes : undefined
    return withReceivedChanges(earlier, files, this.#ports.clock.now())
  }

  /** Returns the absolute paths that no longer hold a file of the author's version. */
  withdrawnPaths(): string[] {
    return [
      ...this.#deleted.map(({ row }) => savedPathOf(row)),
      ...this.#wanted.values().flatMap(({ row }) => (row.savedAs ? [row.path] : []))
    ].map(path => this.#absolute(path))
  }

  skippedPaths(): string[] {
    const isSkipped = ({ action }: PlanStep): boolean =>
      action === 'skipped' || (action === 'edited' && !this.#record.update)
    return [...this.#wanted].flatMap(([target, step]) => (isSkipped(step) ? target : []))
  }

  /** Returns the trash folder if it holds files that this download saved before the remote folder changed. */
  async trashFolderIfUsed(): Promise<string | undefined> {
    const trash = join(this.copy.root, TRASH_FOLDER)
    return this.#replacesOwn && (await this.#ports.files.lstat(trash)) ? trash : undefined
  }

  /** Returns the update report, or undefined if the download is not an update. */
  report(): UpdateReport | undefined {
    if (this.#record.update === undefined) return undefined
    const wanted = [...this.#wanted.values()]
    const pathOf = ({ row }: PlanStep): string => this.#absolute(row.path)
    const beside = wanted.filter(({ row, file }) => file && row.savedAs !== null)
    const newConflicts = beside.filter(({ action }) => action === 'add').length
    const edited = wanted.filter(({ action }) => action === 'edited').map(pathOf)
    const { follow, id } = this.copy
    const { addedPaths, removed } = this.#report
    const { marks, isSameFolder } = this.#record.update
    const unavailable = this.#deleted.filter(({ action }) => action === 'unavailable').map(pathOf)
    const kept = isSameFolder ? this.#ports.downloadedFiles.rowsWithState(id, ['kept']) : []
    return {
      added: addedPaths.length,
      ...(addedPaths.length > 0 && { addedPaths: addedPaths.toSorted().slice(0, MAX_ADDED_PATHS) }),
      ...(newConflicts > 0 && follow && { newConflicts }),
      removed,
      ...(unavailable.length > 0 && { unavailable }),
      ...(marks === 'all' && this.copy.isFolder && { isOwnerUnavailable: true }),
      ...(kept.length > 0 && { kept: kept.map(row => this.#absolute(savedPathOf(row))) }),
      // A file is replaced twice if its conflict ends and the author has changed it again.
      replaced: [...new Set(this.#report.replaced)],
      conflicts: [
        ...beside.map(step => ({ path: pathOf(step), savedAs: this.#absolute(savedPathOf(step.row)) })),
        ...this.#deleted
          .filter(({ action }) => action === 'orphan')
          .map(step => ({ path: pathOf(step), savedAs: null }))
      ],
      ...(edited.length > 0 && { edited }),
      ...(this.#moved.length > 0 && { moved: this.#moved }),
      trash: join(this.copy.root, TRASH_FOLDER)
    }
  }

  /**
   * Records that a file was saved under another name than planned. The index gets the name immediately, or an
   * update would count the file as the user's after an interruption.
   */
  #onSavedBeside(row: DownloadedFileRow, path: string): void {
    row.savedAs = this.#relative(path)
    try {
      this.#ports.downloadedFiles.write(this.copy.id, { rows: [row] })
    } catch (error) {
      this.#ports.onError(error)
    }
  }

  /** Returns the removed files whose content is wanted under another name, by cid. */
  #findMovableFiles(wanted: readonly PlanStep[]): Map<string, PlanStep[]> {
    const spare = this.#deleted.filter(({ action }) => action === 'remove' || action === 'kept')
    const needed = Map.groupBy(
      spare.length > 0 ? wanted.filter(({ action }) => !['keep', 'edited', 'held'].includes(action)) : [],
      ({ row }) => row.wanted?.cid
    )
    const donors = Map.groupBy(spare, ({ found }) => cidOf(found) as string)
    for (const [cid, same] of donors) same.splice(needed.get(cid)?.length ?? 0)
    return donors
  }

  /** @throws NodeError if the update must not proceed without its owner */
  #checkUnconfirmedVersion(steps: readonly PlanStep[]): void {
    const { mustChange, replacesNothing } = this.#record.update ?? {}
    const changes = steps.filter(({ action }) => ['add', 'replace', 'remove'].includes(action)).length
    const isResumed = steps.some(({ row }) => row.state === 'pending')

    if (mustChange && changes === 0 && !isResumed) throw noNewerVersionError(this.copy.root)
    if (replacesNothing && changes > 0) throw unconfirmedVersionError(this.copy, changes)
  }

  /**
   * Defers the steps that need the user's confirmation.
   * @throws NeedsConfirmationError, except for a follow, which applies the other steps
   */
  #deferUnconfirmedSteps(wanted: readonly PlanStep[]): void {
    const { copy } = this
    const { update, only } = this.#record
    const isConfirmed = this.#isMirror || update?.isConfirmed
    if (copy.shrinking && isConfirmed)
      this.#ports.downloadedFiles.write(copy.id, { copy: { shrinking: undefined } })
    if (isConfirmed !== false) return

    const donors = new Set([...this.#findMovableFiles(wanted).values()].flat())
    const isPart = only !== undefined && copy.follow === undefined
    this.confirmation = holdUnconfirmedSteps(
      { copy, wanted, removals: this.#deleted, donors, isPart, now: this.#startedAt },
      this.#ports
    )
    if (this.confirmation !== undefined && copy.follow === undefined) throw this.confirmation
  }

  /**
   * Removes files that block the new version: a file that becomes a folder, the files of a folder that
   * becomes a file, and a name that changes only in case.
   */
  async #removeBlocking(
    wanted: readonly PlanStep[],
    donors: ReadonlyMap<string, PlanStep[]>
  ): Promise<boolean> {
    if (this.#deleted.length === 0 && this.#folders.every(row => row.wanted)) return false
    const taken = new Set(wanted.map(({ row }) => pathKey(row.path)))
    // Parent folders are also derived from the file paths, because a retry has index rows only for the files
    // that failed.
    const needed = [
      ...wanted.flatMap(({ row }) => foldersAbove(row.path)),
      ...this.#folders.flatMap(({ path, wanted }) => (wanted ? path : []))
    ]
    const folders = new Map(needed.map(path => [pathKey(path), path]))
    const isBlocking = (path: string): boolean =>
      folders.has(pathKey(path)) ||
      [path, ...foldersAbove(path)].some(
        at => taken.has(pathKey(at)) || (folders.get(pathKey(at)) ?? at) !== at
      )
    const isSpare = (step: PlanStep): boolean =>
      step.action === 'remove' ||
      (step.action === 'kept' && donors.get(cidOf(step.found) ?? '')?.includes(step) === true)
    const steps = this.#deleted.filter(step => isSpare(step) && isBlocking(savedPathOf(step.row)))
    for (const step of steps) await this.#remove(step)
    const emptied = this.#folders.filter(({ path }) => isBlocking(path))
    await this.#removeFolders(emptied)
    return steps.length > 0 || emptied.some(row => !row.wanted)
  }

  /**
   * Restores the audience of a file written by an interrupted run, which did not record it. The file would
   * otherwise count as local when it is moved or replaced.
   */
  async #recoverAudience({ row, action, found }: PlanStep): Promise<void> {
    const cid = cidOf(found)
    if (cid === undefined || cid === row.written?.cid || (action !== 'replace' && row.wanted !== null)) return
    const isPlaced =
      cid === row.placing && !(await this.#ports.isPrivate(this.#absolute(savedPathOf(row)), cid))
    row.origin = (isPlaced && this.copy.origin) || 'local'
  }

  /** Registers a file that is already at its destination. */
  async #registerExisting(step: StepOutcome): Promise<void> {
    const { earlier, localContent, isPrivate } = this.#ports
    const { row, action, found } = step
    if (action !== 'keep' && action !== 'adopt' && action !== 'found') return
    const { stats, content } = found as InspectedFile
    if (content === undefined) return
    const placed = this.#absolute(savedPathOf(row))
    const isOld = action === 'keep' && row.written?.cid === content.cid && row.origin !== 'changed'
    const before = earlier.findWrittenRow(placed, content.cid)?.origin
    const isTrusted =
      row.placing === content.cid || row.origin === 'changed' || mayReuseContent(before, this.#record)
    if (isOld) step.audience = row.origin
    else if (!isTrusted || (await isPrivate(placed, content.cid))) step.audience = 'local'
    if (step.audience === 'local' && this.#record.finish === 'hold' && localContent.isPublic(content.cid))
      step.audience = 'public'
    if (!isOld) row.isUsers = action === 'found'
    step.file = {
      path: row.path,
      placed,
      manifest: manifestOf(content),
      placedAt: Math.max(stats.mtimeMs, this.#startedAt),
      wasThere: step.audience !== undefined && step.audience !== 'public',
      stamp: content.stamp ?? undefined
    }
  }

  /** Moves a local file to its new name. If the move fails, the file is fetched like any other. */
  async #move(donor: PlanStep, step: StepOutcome): Promise<void> {
    const { files, onError } = this.#ports
    this.#signal.throwIfAborted()
    const [from, to] = [this.#absolute(savedPathOf(donor.row)), this.#absolute(savedPathOf(step.row))]
    const trashed = this.#trashed.get(donor)
    const attributes = await this.#ports.attributes.at(unescapeSourcePath(step.row.source))
    let moved: FinalizeResult | undefined
    try {
      const replaces = step.action === 'replace' ? await this.#prepareTrash(step) : undefined
      moved = await files.move(trashed ?? from, to, {
        expected: expectedContentOf(donor.found as InspectedFile),
        replaces,
        attributes
      })
    } catch (error) {
      onError(error)
    }
    if (moved === undefined) return
    const { stats, content } = donor.found as InspectedFile
    const manifest: Manifest = manifestOf(content as NonNullable<typeof content>)
    const audience = donor.row.origin
    if (trashed !== undefined) this.#report.removed.splice(this.#report.removed.lastIndexOf(from), 1)
    if (moved.path !== to) this.#onSavedBeside(step.row, moved.path)
    else if (step.action === 'replace') this.#report.replaced.push(to)
    if (from !== to) this.#moved.push({ from, to })
    donor.action = donor.row.savedAs === null ? 'forget' : 'orphan'
    step.audience = audience
    step.row.adoption = donor.row.adoption
    step.file = {
      path: step.row.path,
      placed: moved.path,
      stamp: moved.stamp,
      manifest,
      placedAt: stats.mtimeMs,
      wasThere: audience !== 'public'
    }
    for (const path of [from, to]) this.#markForSync(path)
  }

  async #remove(step: PlanStep): Promise<void> {
    this.#signal.throwIfAborted()
    const path = this.#absolute(savedPathOf(step.row))
    try {
      if (await this.#trashOrDelete(step, path)) this.#report.removed.push(path)
      const isLeft = (await this.#ports.files.lstat(this.#absolute(step.row.path)))?.kind === 'file'
      step.action = isLeft ? 'orphan' : 'forget'
    } catch (error) {
      Object.assign(step, { action: 'failed', error })
    }
  }

  /**
   * Moves a file to the trash. If the disk has no room for that, a mirror deletes it, unless it was only renamed.
   * @returns false if the file was edited and is therefore kept
   */
  async #trashOrDelete(step: PlanStep, path: string): Promise<boolean> {
    const { files } = this.#ports
    const [found, isDisposable] = [step.found as InspectedFile, this.#disposable.has(step)]

    try {
      const old = await this.#prepareReplacedFile(path, found, { isDisposable, isDeleted: true })
      const isTrashed = await files.trash.add(this.copy.root, path, old)
      if (isTrashed) this.#trashed.set(step, old.trashed)
      return isTrashed
    } catch (error) {
      const mayDelete = isDisposable && this.#isMirror && !this.#donors.has(step)
      if (reasonOf(error) !== 'disk-full' || !mayDelete) throw error
    }

    const isUnlinked = await files.unlink(path, expectedContentOf(found))
    this.hasFreedSpace ||= isUnlinked
    return isUnlinked
  }

  /**
   * Restores files that were edited after being trashed, as conflicts. A program that had a file open keeps
   * saving to the trashed file.
   */
  async #restoreEdited(steps: readonly StepOutcome[]): Promise<void> {
    const { files } = this.#ports
    // The file of a single-file download was checked just before it was replaced.
    if (!this.copy.isFolder) return
    await forEachLimit(
      steps.filter(step => this.#trashed.has(step)),
      CONCURRENT_FILES,
      async step => {
        const { row, file, found } = step
        const trashed = this.#trashed.get(step) as string
        const [before, now] = [(found as InspectedFile).stats, await files.lstat(trashed)]
        if (now === undefined || (now.size === before.size && now.mtimeMs === before.mtimeMs)) return
        const path = this.#absolute(savedPathOf(row))
        for (const list of ['replaced', 'removed'] as const)
          this.#report[list] = this.#report[list].filter(each => each !== path)
        if (file === undefined) {
          const isTaken =
            (await files.lstat(path)) !== undefined ||
            foldersAbove(row.path).some(at => this.#wanted.has(this.#absolute(at)))
          // The new version may need the file's name, or the name of a parent folder.
          const to = isTaken
            ? this.#absolute(await this.#planner.findFreeName(posix.basename(row.path)))
            : path
          await files.move(trashed, to)
          if (!isTaken && row.wanted === null) step.action = 'orphan'
          return this.#markForSync(to)
        }
        file.placed = await files.trash.restore(trashed, path)
        if (file.placed !== path) this.#onSavedBeside(row, file.placed)
      }
    )
  }

  /** Removes the empty folders that the new folder version no longer has, deepest first. */
  async #removeFolders(rows: readonly DownloadedFileRow[]): Promise<void> {
    const paths = rows.flatMap(({ path, wanted }) => (wanted === null && path !== '' ? path : []))
    const kept = new Set(this.#folders.flatMap(({ path, wanted }) => (wanted ? path : [])))
    for (const path of paths.sort((a, b) => b.length - a.length))
      if (!kept.has(path) && !(await this.#planner.isProtected(`${path}/.`)))
        await this.#ports.files.removeEmptyFolder(this.#absolute(path)).catch(this.#ports.onError)
  }

  /**
   * Verifies a saved file, because other programs may modify files during a long download.
   * @returns whether the file is unchanged
   */
  async #verifySavedFile(
    step: StepOutcome,
    file: FolderFile,
    stats: TargetStats | undefined,
    now: number
  ): Promise<boolean> {
    const { placed, manifest, placedAt, stamp } = file
    this.#signal.throwIfAborted()
    const isSame =
      stamp === undefined ? isUntouchedSince(stats, manifest.size, placedAt) : stamp === stats?.stamp
    // A later mtime alone does not prove a change, because the disk may have its own clock.
    const isIntact =
      isSame ||
      cidOf(await inspectPath(placed, { size: manifest.size }, this.#ports, this.#signal)) === manifest.root
    step.row.written = writtenContentOf(manifest, isIntact ? stats : undefined, now)
    if (!isIntact) Object.assign(step, { action: stats === undefined ? 'add' : 'edited', file: undefined })
    else if (stats !== undefined && cidOf(step.local) === manifest.root)
      await this.#dropDuplicate(step, file, stats)
    return isIntact
  }

  /**
   * Deletes the downloaded file of a conflict when the local file has the same content. If the mtimes match
   * too, the local file is treated as an earlier download that is missing from the index.
   */
  async #dropDuplicate(step: StepOutcome, file: FolderFile, fetched: TargetStats): Promise<void> {
    const { row } = step
    const { stats, content = null } = step.local as InspectedFile
    const path = this.#absolute(row.path)
    if ((await this.#ports.files.lstat(path))?.stamp !== stats.stamp) return
    const expected = expectedContentOf({ stats: fetched, content: row.written ?? undefined })
    if (!(await this.#ports.files.unlink(file.placed, expected))) return
    const wasOurs = row.origin !== 'local' || Math.abs(stats.mtimeMs - fetched.mtimeMs) < MTIME_TOLERANCE_MS
    Object.assign(row, { savedAs: null, written: content, isUsers: !wasOurs })
    Object.assign(file, { placed: path, placedAt: stats.mtimeMs })
  }

  #finalRow({ row, action, file, audience, error }: StepOutcome): DownloadedFileRow {
    if (file !== undefined) {
      const wanted = { cid: file.manifest.root, size: file.manifest.size }
      const state = row.savedAs === null ? null : 'conflict'
      return { ...row, wanted, placing: null, origin: audience ?? fileAudienceOf(this.#record), state }
    }
    // Record the wanted content, so that the file is recognised if the user undoes the edit.
    if (action === 'edited') row.written ??= row.wanted && { ...row.wanted, stamp: null, digests: null }
    if (action === 'held') return { ...row, state: 'waiting', note: AWAITING_CONFIRMATION }
    if (action === 'failed') return { ...row, state: 'waiting', note: JSON.stringify(problemOf(error)) }
    const state = (['edited', 'skipped', 'orphan', 'unavailable', 'kept'] as const).find(
      each => each === action
    )
    if (state === 'kept' && this.copy.follow?.isDiverged) row.note = LOST_IN_RESTORE_NOTE
    return { ...row, state: state ?? 'pending', savedAs: state === 'orphan' ? null : row.savedAs }
  }

  async #prepareTrash(step: StepOutcome): Promise<ReplacedFile> {
    const old = await this.#prepareReplacedFile(
      this.#absolute(savedPathOf(step.row)),
      step.found as InspectedFile,
      { isDisposable: this.#disposable.has(step), isDeleted: false }
    )
    this.#trashed.set(step, old.trashed)
    return old
  }

  async #prepareReplacedFile(
    path: string,
    found: InspectedFile,
    { isDisposable, isDeleted }: { isDisposable: boolean; isDeleted: boolean }
  ): Promise<ReplacedFile> {
    const { files, earlier } = this.#ports
    const trashed = await files.trash.prepare(this.copy.root, path, {
      at: this.#startedAt,
      size: found.stats.size
    })
    earlier.onTrashed(path, trashed)
    const { size, mtimeMs } = found.stats
    if (isDisposable) this.#toDiscard.push({ path, trashed, size, mtimeMs, isDeleted })
    return { ...expectedContentOf(found), trashed }
  }

  /**
   * Marks the parent folders of `path` for syncing, so that its name and the names of new parent folders
   * become durable.
   */
  #markForSync(path: string): void {
    if (!this.copy.isFolder) return
    for (
      let at = dirname(path);
      at.length >= this.copy.root.length && !this.#foldersToSync.has(at);
      at = dirname(at)
    )
      this.#foldersToSync.add(at)
  }

  #absolute(inside: string): string {
    return join(this.copy.root, inside)
  }

  #relative(path: string): string {
    return this.copy.isFolder ? relative(this.copy.root, path).replaceAll(sep, '/') : basename(path)
  }
}

/** Whether a file is neither the user's own, nor one that the follow has retained for the user or the author. */
function isAuthorsOnly({ adoption, state }: DownloadedFileRow): boolean {
  return adoption === undefined && state !== 'kept'
}

function isChangedByAuthor(row: DownloadedFileRow): boolean {
  const isKnownDeletion = row.wanted === null && (row.state === 'orphan' || row.state === 'kept')
  return row.wanted?.cid !== row.written?.cid && !isKnownDeletion && !isSpareVersion(row)
}
