/**
 * What one share keeps in memory about its files: those that have no row yet, and what was wrong with others.
 */

import { problemOf } from '../../base/reasons.ts'
import type { Share, ShareError } from '../api/api.ts'
import { stampOf } from '../holdings/stamp.ts'
import type { CachedHash, FileIndex, FileRow, SectionKey } from '../library/ports.ts'
import { shareError } from './left-out.ts'
import type { LedgerGap } from './privacy/ports.ts'
import { withheldIn } from './privacy/verdicts.ts'
import { foldersAbove, type PublishedPaths, type UnavailableReason } from './published-paths.ts'
import { announcedName } from './share-name.ts'
import type { FileMetadata, FoundError, SavedShare } from './share-ports.ts'
import { WITHHOLDING_REASONS } from './share-summary.ts'

/** Errors that a share lists. Withheld files and other errors can each claim half of them. */
const MAX_ERRORS = 100

/** A file that was found, until its row is written. */
export interface KnownFile {
  /** Inside the share; empty when the share is the file. */
  path: string
  /** See `NewRow`. */
  place?: string | undefined
  since: number | null
  file: FileMetadata
  /** Set once it is hashed. */
  cid?: string | undefined
  /** What the index knew about it, perhaps under another name. */
  earlier?: CachedHash | undefined
  /** The last scan that found it. */
  merge?: { keepRow(row: Pick<FileRow, 'id'>): void } | undefined
  /** It could not be hashed; the errors say why. */
  failed?: boolean
  /** Its state when it was found again while it was being hashed. */
  seen?: FileMetadata | undefined
}

/** What each stage knows of the share that it works for. */
export interface ShareState {
  saved: SavedShare
  files: ShareFiles
  published: PublishedPaths
  /** Aborts when the share ends. */
  signal: AbortSignal
  /** There are more files, or more of them is hashed. */
  onProgress(): void
  /** The state of the share may be another one. */
  onChange(): void
  /** Scans a path inside again. */
  lookAgain(path: string): void
}

type KnownError = ShareError & Pick<FoundError, 'isUnreadable'>
type Lateness = Extract<UnavailableReason, 'busy' | 'hashing'>

export class ShareFiles {
  readonly section: SectionKey
  /** Links that lead to nothing that is shared. They are not errors, but their paths are not deleted either. */
  readonly deadLinks = new Set<string>()
  /** Files that wait to be hashed, and are not known by their path meanwhile. */
  backlog = { files: 0, bytes: 0 }
  readonly #saved: SavedShare
  readonly #index: FileIndex | undefined
  readonly #known = new Map<string, KnownFile>()
  /** The sizes of the rows that are about to be replaced or removed, by path. */
  readonly #goneRows = new Map<string, number>()
  /** By path, without duplicates. */
  readonly #errors = new Map<string, KnownError[]>()
  /** Includes every folder that has errors below it. */
  readonly #errorFolders = new Set<string>()
  /** Paths with an error that withholds them, such as a possible secret. */
  readonly #protected = new Set<string>()
  /** Paths that peers would not take. */
  readonly #refused = new Set<string>()
  /** Paths that peers can list and fetch, but that fit into no catalog page. */
  readonly #unannounced = new Set<string>()
  readonly #late = new Map<string, Lateness>()
  #errorCount = 0
  #isCut = false
  /** Of `#known`, and of `#goneRows`. */
  #bytes = 0
  #goneBytes = 0
  readonly #counts = { unhashed: 0, hashed: 0, failed: 0 }

  /** @param index - undefined for a share that is not offered */
  constructor(saved: SavedShare, index?: FileIndex) {
    this.#saved = saved
    this.#index = index
    this.section = { id: saved.id, name: announcedName(saved), root: saved.path }
  }

  get size(): number {
    return this.hashed + this.#known.size + this.backlog.files
  }

  /** Files that have neither a row nor an error. */
  get pending(): number {
    return this.#counts.unhashed + this.#counts.hashed + this.backlog.files
  }

  /** Files that are with the hasher. */
  get unhashed(): number {
    return this.#counts.unhashed
  }

  /** Files that have a current row, and are not withheld. */
  get hashed(): number {
    return Math.max(0, (this.#index?.section(this.section.id)?.files ?? 0) - this.#goneRows.size)
  }

  get hashedBytes(): number {
    return Math.max(0, (this.#index?.section(this.section.id)?.bytes ?? 0) - this.#goneBytes)
  }

  /** Pending files that the next version of the folder does not wait for, by path. */
  get late(): ReadonlyMap<string, Lateness> {
    return this.#late
  }

  /** All pending files, if any, are being written. */
  get isOnlyBusyLeft(): boolean {
    return this.pending === this.#late.size && this.#late.values().every(why => why === 'busy')
  }

  /** Some file is left out for lack of room, or cannot be announced. */
  get hasRefused(): boolean {
    return this.#isCut || this.#refused.size + this.#unannounced.size > 0
  }

  get isCut(): boolean {
    return this.#isCut
  }

  /** Some file waits for `shares --confirm` after a restore. */
  get awaitsConfirmation(): boolean {
    return this.withheldAt('').some(({ withheld }) => withheld === 'restored')
  }

  /** The share is full. The error names the file's folder, because there may be millions of such files. */
  leaveOut(path: string, maxFiles: number): void {
    const folder = foldersAbove(path).at(-1)
    const what = folder === undefined ? 'it is' : 'files in this folder are'
    const message = `${what} left out: a share can contain at most ${maxFiles} files`
    this.#isCut = true
    // As for an unreadable path, followers keep their copies.
    this.addError({ path: folder ?? path, message, isUnreadable: true })
  }

  /** @returns whether that is news */
  setLate(known: KnownFile, why: Lateness): boolean {
    if (!this.isCurrent(known) || stageOf(known) !== 'unhashed' || this.#late.get(known.path) === why)
      return false
    this.#late.set(known.path, why)
    return true
  }

  get(path: string): KnownFile | undefined {
    return this.#known.get(path)
  }

  values(): Iterable<KnownFile> {
    return this.#known.values()
  }

  /**
   * Links to what is at and below some paths: they change with it. Those whose names can be written in two ways are left to
   * the next scan of everything, since only the disk knows in which.
   */
  linksTo(paths: ReadonlySet<string>): string[] {
    return [...(this.#index?.links(this.section.id) ?? []), ...this.#known.values()]
      .filter(
        ({ path, place }) => place !== undefined && isUnderAny(place, paths) && path.normalize('NFD') === path
      )
      .map(({ path }) => path)
  }

  isCurrent(known: KnownFile): boolean {
    return this.#known.get(known.path) === known
  }

  add(known: KnownFile): void {
    const before = this.#known.get(known.path)
    if (before !== undefined) this.delete(before)
    this.#known.set(known.path, known)
    this.#count(known, 1)
  }

  delete(known: KnownFile): void {
    if (!this.isCurrent(known)) return
    this.#known.delete(known.path)
    this.#count(known, -1)
  }

  onHashed(known: KnownFile, file: FileMetadata, cid: string): void {
    this.#update(known, { file, cid })
  }

  onFailed(known: KnownFile, error: unknown): void {
    this.#update(known, { failed: true })
    this.addError({ path: known.path, ...problemOf(error), isUnreadable: true })
  }

  /** Peers will not learn of a file. Its error says why. */
  onRefused(path: string): void {
    this.#refused.add(path)
  }

  onUnannounced(path: string): void {
    this.#unannounced.add(path)
  }

  /** The row no longer counts, although it is still in the index. */
  onRowGone({ path, size }: FileRow): void {
    if (this.#goneRows.has(path)) return
    this.#goneRows.set(path, size)
    this.#goneBytes += size
  }

  isRowGone(path: string): boolean {
    return this.#goneRows.has(path)
  }

  onWritten(paths: Iterable<string>): void {
    for (const path of this.#goneRows.size > 0 ? paths : []) {
      this.#goneBytes -= this.#goneRows.get(path) ?? 0
      this.#goneRows.delete(path)
    }
  }

  addError({ isUnreadable, ...rest }: KnownError): void {
    const error = { ...shareError(rest), ...(isUnreadable && { isUnreadable }) }
    const errors = this.#errors.get(error.path) ?? []
    if (errors.some(({ message }) => message === error.message)) return
    this.#errors.set(error.path, [...errors, error])
    this.#errorCount++
    if (WITHHOLDING_REASONS.has(error.reason)) this.#protected.add(error.path)
    for (const folder of foldersAbove(error.path)) this.#errorFolders.add(folder)
  }

  /** The rows at and below a path that are left out because they are, or may be, private. */
  *withheldAt(path: string): Generator<FileRow, undefined> {
    const scope = new Set([path.normalize('NFC')])
    for (const row of this.#index?.withheldRows(this.section.id) ?? [])
      if (isUnderAny(row.path, scope)) yield row
  }

  hasError(path: string): boolean {
    return this.#errors.has(path) || this.#isWithheld(path)
  }

  /** Why exactly this path exists, or may exist, without an entry. For the empty path: a scan has failed as a whole. */
  whyUnavailable(path: string): UnavailableReason | undefined {
    const errors = this.#errors.get(path) ?? []
    if (errors.some(({ isUnreadable }) => isUnreadable || path === '')) return 'unreadable'
    if (errors.some(({ reason }) => reason === 'possible-secret') || this.#isWithheld(path)) return 'withheld'
    return this.#late.get(path)
  }

  /** Forgets errors at and below some paths, or all. */
  clearErrors(paths?: ReadonlySet<string>): void {
    if (paths === undefined || paths.has('')) {
      for (const all of [this.#errors, this.#errorFolders, this.#protected, this.#refused, this.#unannounced])
        all.clear()
      this.#errorCount = 0
      this.#isCut = false
      return
    }
    for (const path of this.#unannounced) if (isUnderAny(path, paths)) this.#unannounced.delete(path)
    for (const path of paths.isDisjointFrom(this.#errorFolders) ? paths : this.#errors.keys()) {
      if (!isUnderAny(path, paths)) continue
      this.#errorCount -= this.#errors.get(path)?.length ?? 0
      this.#errors.delete(path)
      this.#protected.delete(path)
      this.#refused.delete(path)
    }
  }

  /** @param doubt - replaces the verdicts of the rows */
  view(state: Share['state'], doubt?: LedgerGap): Share {
    const { id, path, name, to } = this.#saved
    const isMissing = state === 'paused' && this.#errors.has('')
    const withheld = isMissing ? 0 : (this.#index?.section(id)?.withheld ?? 0)
    const held = [...this.#withheldErrors(withheld > 0, doubt).take(MAX_ERRORS)]
    const others = this.#otherErrors().take(Math.max(MAX_ERRORS - held.length, MAX_ERRORS / 2))
    const errors = [...others, ...held].slice(0, MAX_ERRORS)
    return {
      id,
      path,
      name,
      to,
      cid: null,
      files: this.size,
      bytes: this.hashedBytes + this.#bytes + this.backlog.bytes,
      hashed: this.hashed,
      pending: this.pending,
      errors: errors.map(shareError),
      moreErrors: Math.max(0, this.#errorCount + withheld - MAX_ERRORS),
      warning: null,
      remarks: this.#unannouncedRemarks(),
      state,
      progress: null
    }
  }

  /** Those of the share as a whole come first. */
  *#otherErrors(): Generator<KnownError, undefined> {
    yield* this.#errors.get('') ?? []
    for (const [path, errors] of this.#errors) if (path !== '' && !this.#protected.has(path)) yield* errors
  }

  *#withheldErrors(withRows: boolean, doubt: LedgerGap | undefined): Generator<KnownError, undefined> {
    for (const path of this.#protected) if (path !== '') yield* this.#errors.get(path) ?? []
    for (const { path, withheld } of withRows ? this.withheldAt('') : [])
      if (withheld) yield { path, ...withheldIn(this.#saved.id, doubt ?? withheld) }
  }

  #unannouncedRemarks(): string[] {
    const [first] = this.#unannounced
    if (first === undefined) return []
    const more = this.#unannounced.size > 1 ? ` and ${this.#unannounced.size - 1} more` : ''
    return [
      `peers can browse and download these files, but searches may miss them, because their paths are too long to be announced: ${first || this.#saved.name}${more}`
    ]
  }

  #isWithheld(path: string): boolean {
    const { id } = this.section
    return Boolean(this.#index?.section(id)?.withheld) && this.#index?.row(id, path)?.withheld !== undefined
  }

  #update(known: KnownFile, change: Partial<KnownFile>): void {
    this.#count(known, -1)
    this.#count(Object.assign(known, change), 1)
  }

  #count(known: KnownFile, sign: 1 | -1): void {
    this.#counts[stageOf(known)] += sign
    this.#bytes += sign * known.file.size
    if (sign === -1) this.#late.delete(known.path)
  }
}

export function stageOf({ failed, cid }: KnownFile): 'failed' | 'hashed' | 'unhashed' {
  return failed ? 'failed' : cid === undefined ? 'unhashed' : 'hashed'
}

/** Whether `path` is one of `paths` or lies below one. The empty path is the whole share. */
export function isUnderAny(path: string, paths: ReadonlySet<string>): boolean {
  if (paths.has('') || paths.has(path)) return true
  for (let slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
    if (paths.has(path.slice(0, slash))) return true
  }
  return false
}

export function isSameState(a: FileMetadata, b: FileMetadata): boolean {
  return a.absolute === b.absolute && stampOf(a) === stampOf(b)
}
