/**
 * The files of one share: which are known, which are hashed, and what was wrong with others.
 */

import { asSliceOf } from '../../base/as-slice-of.ts'
import { problemOf } from '../../base/reasons.ts'
import type { RefusedEntry } from '../../catalog/index.ts'
import { checkEntry, type Entry } from '../../wire/entry.ts'
import type { Share, ShareError } from '../api/api.ts'
import { shareError } from './left-out.ts'
import type { HashedAs } from './privacy/private-files.ts'
import { foldersAbove, type PublishedPaths, type WaitReason } from './published-paths.ts'
import { announcedName } from './share-name.ts'
import type { FileFacts, FoundError, SavedShare } from './share-ports.ts'

/** Errors that a share tells; the first ones. */
const MAX_ERRORS = 100
/** Why peers would not take an entry, for people. */
const REFUSALS: Readonly<Record<RefusedEntry['reason'], string>> = {
  'too-long': 'others cannot find it: its path is too long',
  'too-many': 'others cannot find it: a node announces at most a million files',
  malformed: 'others cannot find it: they would reject its name'
}

export interface KnownFile {
  /** Inside the share; empty when the share is the file. */
  path: string
  file: FileFacts
  /** Undefined until it is hashed. */
  entry: Entry | undefined
  /** Number of the last scan that found it. */
  scan: number
  /** It could not be hashed; the errors say why. */
  failed: boolean
  /** Why its entry is not announced, when peers would not take it. */
  refused?: string
  /** Its state when it was found again while it was being hashed. */
  seen?: FileFacts
  /** The ledger's `arrivals` when it was found. It is no copy of what arrived later. */
  foundAfter: number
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

type KnownError = ShareError & Pick<FoundError, 'isUnreadable'> & { withheld?: HashedAs }
type Lateness = Extract<WaitReason, 'busy' | 'hashing'>

export class ShareFiles {
  readonly #saved: SavedShare
  readonly #mimeOf: (name: string) => string
  /** Links that lead to nothing that is shared. They are not errors, but their paths are not deleted either. */
  readonly deadLinks = new Set<string>()
  readonly #known = new Map<string, KnownFile>()
  /** Of those that lie elsewhere in the share: path, and where that is. */
  readonly #links = new Map<string, string>()
  /** By path, without duplicates. */
  readonly #errors = new Map<string, KnownError[]>()
  /** Includes every folder that has errors below it. */
  readonly #errorFolders = new Set<string>()
  readonly #pending = new Set<KnownFile>()
  readonly #failed = new Set<KnownFile>()
  readonly #refused = new Set<KnownFile>()
  readonly #late = new Map<string, Lateness>()
  #errorCount = 0
  #isCut = false
  #newest = { modified: 0, isStale: false }
  #bytes = 0
  #hashed = 0
  #hashedBytes = 0

  constructor(saved: SavedShare, mimeOf: (name: string) => string) {
    this.#saved = saved
    this.#mimeOf = mimeOf
  }

  get size(): number {
    return this.#known.size
  }

  /** Files that are neither hashed nor given up. */
  get pending(): number {
    return this.#pending.size
  }

  /** Pending files that the next version of the folder does not wait for, by path. */
  get late(): ReadonlyMap<string, Lateness> {
    return this.#late
  }

  /** All pending files, if any, are being written. */
  get isOnlyBusyLeft(): boolean {
    return this.pending === this.#late.size && this.#late.values().every(why => why === 'busy')
  }

  /** Some file is left out for lack of room, or the catalog has refused its entry. */
  get hasRefused(): boolean {
    return this.#isCut || this.#refused.size > 0
  }

  get isCut(): boolean {
    return this.#isCut
  }

  /** The share is full. The error names the file's folder, because there may be millions of such files. */
  leaveOut(path: string, maxFiles: number): void {
    const folder = foldersAbove(path).at(-1)
    const what = folder === undefined ? 'it is' : 'files in this folder are'
    const message = `${what} left out: a share holds at most ${maxFiles} files`
    this.#isCut = true
    // As for an unreadable path, followers keep their copies.
    this.addError({ path: folder ?? path, message, isUnreadable: true })
  }

  withoutEntry(): KnownFile[] {
    return [...this.#pending, ...this.#failed]
  }

  /** @returns whether that is news */
  setLate(known: KnownFile, why: Lateness): boolean {
    if (!this.#pending.has(known) || this.#late.get(known.path) === why) return false
    this.#late.set(known.path, why)
    return true
  }

  #endPending(known: KnownFile): void {
    if (this.#pending.delete(known)) this.#late.delete(known.path)
  }

  get hashed(): number {
    return this.#hashed
  }

  get lateBytes(): number {
    return this.#late.keys().reduce((sum, path) => sum + (this.#known.get(path)?.file.size ?? 0), 0)
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Bytes of the files that are hashed. */
  get hashedBytes(): number {
    return this.#hashedBytes
  }

  get(path: string): KnownFile | undefined {
    return this.#known.get(path)
  }

  values(): Iterable<KnownFile> {
    return this.#known.values()
  }

  /**
   * Links to what lies at and below some paths: they change with it. Those whose names can be written in two ways are left to
   * the next look at everything, since only the disk knows in which.
   */
  linksTo(paths: ReadonlySet<string>): string[] {
    const links = [...this.#links].filter(([, place]) => isUnderAny(place, paths))
    return links.map(([link]) => link).filter(link => link.normalize('NFD') === link)
  }

  /** Time of the file that was changed last, ms since the epoch; 0 without files. */
  newest(): number {
    if (this.#newest.isStale) {
      let modified = 0
      for (const { entry } of this.#known.values()) modified = Math.max(modified, entry?.modified ?? 0)
      this.#newest = { modified, isStale: false }
    }
    return this.#newest.modified
  }

  isCurrent(known: KnownFile): boolean {
    return this.#known.get(known.path) === known
  }

  /**
   * A file that is there and not yet hashed.
   *
   * @param place - path inside at which it lies; another one than `path` when that is, or leads through, a symlink
   */
  add(path: string, place: string, file: FileFacts, scan: number, foundAfter: number): KnownFile {
    const known: KnownFile = { path, file, entry: undefined, scan, failed: false, foundAfter }
    this.#known.set(path, known)
    this.#pending.add(known)
    if (place !== path) this.#links.set(path, place)
    this.#bytes += file.size
    return known
  }

  delete(known: KnownFile): void {
    if (!this.#known.delete(known.path)) return
    this.#links.delete(known.path)
    this.#failed.delete(known)
    this.#refused.delete(known)
    this.#bytes -= known.file.size
    if (known.entry != null) {
      this.#hashed--
      this.#hashedBytes -= known.file.size
      if (known.entry.modified === this.#newest.modified) this.#newest.isStale = true
    }
    this.#endPending(known)
  }

  /** The file was hashed, in state `file`. Undefined when peers would not take its name. */
  onHashed(known: KnownFile, file: FileFacts, cid: string): Entry | undefined {
    this.#bytes += file.size - known.file.size
    known.file = file
    const shared = announcedName(this.#saved)
    const path = known.path === '' ? shared : asSliceOf(file.absolute, `${shared}/${known.path}`)
    const name = path.slice(path.lastIndexOf('/') + 1)
    const modified = Math.max(0, Number(file.mtimeNs / 1_000_000n))
    const entry: Entry = { cid, name, path, size: file.size, mime: this.#mimeOf(name), modified }
    try {
      checkEntry(entry)
    } catch (error) {
      this.onFailed(known, error)
      this.#refused.add(known)
      return undefined
    }
    known.entry = entry
    this.#endPending(known)
    if (modified >= this.#newest.modified) this.#newest = { modified, isStale: false }
    this.#hashed++
    this.#hashedBytes += file.size
    return entry
  }

  onFailed(known: KnownFile, error: unknown): void {
    known.failed = true
    this.#failed.add(known)
    this.#endPending(known)
    this.addError({
      path: known.path,
      ...problemOf(error),
      isUnreadable: true
    })
  }

  /** The file is found again. */
  onSeen(known: KnownFile, scan: number): void {
    known.scan = scan
    // Errors are forgotten before a scan.
    if (known.refused != null) this.addError({ path: known.path, message: known.refused })
  }

  /** The catalog was full, and may not be any more. */
  awaitsRoom({ refused }: KnownFile): boolean {
    return refused === REFUSALS['too-many']
  }

  onRefused(known: KnownFile, reason: RefusedEntry['reason']): void {
    if (!this.isCurrent(known)) return
    known.refused = REFUSALS[reason]
    this.#refused.add(known)
    this.addError({ path: known.path, message: known.refused })
  }

  addError({ isUnreadable, ...error }: KnownError): void {
    this.#keepError({ ...shareError(error), ...(isUnreadable && { isUnreadable }) })
  }

  /** Leaves out a file that is, or may be, private. */
  withhold(known: KnownFile, withheld: HashedAs, why: Omit<ShareError, 'path'>): void {
    this.delete(known)
    this.#keepError({ ...why, path: known.path, withheld })
  }

  /** The files at and below a path that are left out as private. */
  *withheldAt(path: string): Generator<HashedAs & { path: string }, undefined> {
    const scope = new Set([path.normalize('NFC')])
    for (const { path, withheld } of this.#allErrors())
      if (withheld !== undefined && isUnderAny(path, scope)) yield { ...withheld, path }
  }

  hasError(path: string): boolean {
    return this.#errors.has(path)
  }

  /** Some file waits for `shares --confirm` after a restore. */
  get awaitsConfirmation(): boolean {
    return this.#allErrors().some(({ reason }) => reason === 'not-in-backup')
  }

  #keepError(error: KnownError): void {
    const errors = this.#errors.get(error.path) ?? []
    if (errors.some(({ message }) => message === error.message)) return
    this.#errors.set(error.path, [...errors, error])
    this.#errorCount++
    for (const folder of foldersAbove(error.path)) this.#errorFolders.add(folder)
  }

  *#allErrors(): Generator<KnownError, undefined> {
    for (const errors of this.#errors.values()) yield* errors
  }

  /** Why exactly this path exists, or may exist, without an entry. For the empty path: a scan has failed as a whole. */
  whyUnavailable(path: string): WaitReason | undefined {
    const errors = this.#errors.get(path) ?? []
    if (errors.some(({ isUnreadable }) => isUnreadable || path === '')) return 'unreadable'
    if (errors.some(({ withheld, reason }) => withheld !== undefined || reason === 'possible-secret'))
      return 'withheld'
    return this.#late.get(path)
  }

  /** Forgets errors at and below some paths, or all. */
  clearErrors(paths?: ReadonlySet<string>): void {
    if (paths === undefined || paths.has('')) {
      this.#errors.clear()
      this.#errorFolders.clear()
      this.#errorCount = 0
      this.#isCut = false
      return
    }
    for (const path of paths.isDisjointFrom(this.#errorFolders) ? paths : this.#errors.keys()) {
      if (!isUnderAny(path, paths)) continue
      this.#errorCount -= this.#errors.get(path)?.length ?? 0
      this.#errors.delete(path)
    }
  }

  view(state: Share['state']): Share {
    const { id, path, name, to } = this.#saved
    return {
      id,
      path,
      name,
      to,
      cid: this.#known.get('')?.entry?.cid ?? null,
      files: this.#known.size,
      bytes: this.#bytes,
      hashed: this.#hashed,
      pending: this.pending,
      errors: [...this.#allErrors().take(MAX_ERRORS)].map(shareError),
      moreErrors: Math.max(0, this.#errorCount - MAX_ERRORS),
      warning: null,
      remarks: [],
      state,
      progress: null
    }
  }
}

/** Whether `path` is one of `paths` or lies below one. The empty path is the whole share. */
export function isUnderAny(path: string, paths: ReadonlySet<string>): boolean {
  if (paths.has('') || paths.has(path)) return true
  for (let slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
    if (paths.has(path.slice(0, slash))) return true
  }
  return false
}

export function isSameState(a: FileFacts, b: FileFacts): boolean {
  return (
    a.size === b.size &&
    a.mtimeNs === b.mtimeNs &&
    a.birthtimeNs === b.birthtimeNs &&
    a.inode === b.inode &&
    a.absolute === b.absolute
  )
}
