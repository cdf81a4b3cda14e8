/**
 * Tracks the paths that one share has published. A path that no longer has an entry is either marked as
 * unavailable, so that followers keep their local copy, or forgotten as deleted.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { WaitingFile } from '../../api/api.ts'
import type { FileRow } from '../../network/library/ports.ts'
import type { PublishedPathStore } from './share-ports.ts'

/**
 * The number of changes that are batched into one transaction, unless a new folder version is published
 * first.
 */
const MAX_UNSAVED = 5_000
const COMPARE_BATCH_SIZE = 1_000

export type UnavailableReason = WaitingFile['why'] | 'lacking'

/** Says why the absent paths at and below `at` are not deleted. */
export interface Mark {
  at: string
  why: UnavailableReason
  /** Set if their disk or top folder was replaced: its path inside the share. */
  mount?: string
  /** Set if they wait only because they may be in a folder that cannot be listed. */
  isGuess?: true
}

/**
 * The placeholder cid of a path whose content is unknown, e.g. because the path was recovered from the hash
 * cache.
 */
export const UNKNOWN_CONTENT = ''

/** The index rows of the share's files that are not withheld from peers. */
export interface ServedRows {
  count(): number
  cidAt(path: string): string | undefined
  all(): Iterable<FileRow[]>
}

export class PublishedPaths {
  readonly #share: string
  readonly #store: PublishedPathStore
  readonly #onError: (error: unknown) => void
  /** The paths without an entry that `classifyAbsentPaths` has not classified yet, each with its last cid. */
  #absent = new Map<string, string>()
  /** For each path that is marked as unavailable, the reason and the absent paths at or below it. */
  readonly #marks = new Map<string, Mark & { paths: Map<string, string> }>()
  readonly #unsaved = new Map<string, string | null>()
  #saveAt = MAX_UNSAVED
  #hasPublished = false
  #isCompared = true

  constructor(share: string, store: PublishedPathStore, onError: (error: unknown) => void) {
    this.#share = share
    this.#store = store
    this.#onError = onError
  }

  /** Whether the share has published a complete folder version, before or since the node started. */
  get hasPublished(): boolean {
    return this.#hasPublished
  }

  get unavailableMarks(): ReadonlyMap<string, Mark & { paths: { size: number } }> {
    return this.#marks
  }

  /**
   * False until `compareWithRows` has found the previously published paths that have no index row.
   * `classifyAbsentPaths` must not be called until then.
   */
  get isComparedWithRows(): boolean {
    return this.#isCompared
  }

  /**
   * Loads the stored state. Call it before the first scan.
   *
   * @param recover - finds the paths if none are stored, e.g. after an upgrade or damage to the store
   */
  async load(rows: ServedRows, recover: () => Promise<string[]>): Promise<void> {
    this.#isCompared = false
    this.#hasPublished = Boolean(this.#tryWithStore(store => store.pathsAfter(this.#share, '', 1).length))
    if (this.#hasPublished) return
    for (const path of await recover()) this.#set(path, UNKNOWN_CONTENT)
    this.#hasPublished =
      this.#unsaved.size > 0 || this.#tryWithStore(store => store.pathsAfter(this.#share, '', 1).length) === 1
    this.#hasPublished = (await this.#addAll(rows)) > 0 || this.#hasPublished
    this.save()
  }

  /** Called when the index has lost rows without a call to `onRemoved`. */
  onRowsLost(): void {
    this.#isCompared = false
  }

  /**
   * Compares the stored paths with the share's index rows. They differ after a crash, and if the index was
   * rebuilt.
   */
  async compareWithRows(rows: ServedRows, signal: AbortSignal): Promise<void> {
    this.#isCompared = true
    try {
      let matched = 0
      for (const [path, cid] of this.#allPaths()) {
        const current = rows.cidAt(path)
        if (current === undefined && !this.isMarked(path)) this.#absent.set(path, cid)
        if (current === undefined) continue
        if (current !== cid) this.#set(path, current)
        if (++matched % COMPARE_BATCH_SIZE === 0) await yieldToOthers(undefined, { signal })
      }
      if (matched !== rows.count()) await this.#addAll(rows)
    } catch (error) {
      this.#isCompared = false
      throw error
    }
  }

  /** Yields every published path that is not deleted, with its cid. @throws if the store cannot be read */
  *#allPaths(): Generator<[path: string, cid: string]> {
    this.save()
    const unsaved = new Map(this.#unsaved)
    for (const [path, cid] of unsaved) if (cid !== null) yield [path, cid]
    for (let after: string | undefined = ''; after !== undefined;) {
      const batch = this.#store.pathsAfter(this.#share, after, COMPARE_BATCH_SIZE)
      yield* batch.filter(([path]) => !unsaved.has(path))
      after = batch.at(-1)?.[0]
    }
  }

  /** Returns every published path that is not deleted. @throws if the store cannot be read */
  paths(): Set<string> {
    return new Set(this.#allPaths().map(([path]) => path))
  }

  onAdded(path: string, cid: string): void {
    if (path !== '' && this.#removeAbsent(path) !== cid) this.#set(path, cid)
  }

  onRemoved(path: string, cid: string): void {
    if (path !== '') this.#absent.set(path, cid)
  }

  /** Whether a path has lost its entry, and is not classified yet. */
  isAbsent(path: string): boolean {
    return this.#absent.has(path)
  }

  /** Whether a path was last published with this content. */
  wasPublishedWith(path: string, cid: string): boolean {
    return this.#lastCidAt(path) === cid
  }

  /**
   * Forgets the cid of a file that has turned out to be a secret, so that its earlier publication cannot
   * justify publishing it again.
   */
  forgetCidAt(path: string): void {
    if (!this.#lastCidAt(path)) return
    if (this.#removeAbsent(path) !== undefined) this.#absent.set(path, UNKNOWN_CONTENT)
    this.#unsaved.set(path, UNKNOWN_CONTENT)
    this.save()
  }

  /** Whether the share has published this content, at any path that is not deleted. */
  hasContent(cid: string): boolean {
    this.save()
    return this.#tryWithStore(store => store.hasContent(this.#share, cid)) ?? false
  }

  /**
   * Classifies each absent path as unavailable or deleted. Call it before each folder version, and only when
   * the share is fully scanned. Its cost is proportional to the number of changes and unavailable-path marks.
   *
   * @param holds - whether a mark is known to apply still, so that its paths need not be judged again
   * @param judge - returns undefined for a deleted path
   */
  classifyAbsentPaths(holds: (mark: Mark) => boolean, judge: (path: string) => Mark | undefined): void {
    for (const mark of this.#marks.values()) {
      if (holds(mark)) continue
      this.#marks.delete(mark.at)
      for (const [path, cid] of mark.paths) this.#absent.set(path, cid)
    }

    for (const [path, cid] of this.#absent) {
      const mark = judge(path)
      if (mark === undefined) this.#unsaved.set(path, null)
      else
        this.#marks.getOrInsertComputed(mark.at, () => ({ ...mark, paths: new Map() })).paths.set(path, cid)
    }
    this.#absent = new Map()
    this.#hasPublished = true
    this.save()
  }

  /** Writes the unsaved changes. If that fails, they are written by a later call. */
  save(): void {
    if (this.#unsaved.size === 0) return
    this.#tryWithStore(store => {
      store.update(this.#share, this.#unsaved)
      this.#unsaved.clear()
    })
    this.#saveAt = 2 * this.#unsaved.size + MAX_UNSAVED
  }

  /** Deletes the stored paths of a share that was removed. */
  async forget(): Promise<void> {
    this.#unsaved.clear()
    await this.#store.forget(this.#share).catch(this.#onError)
  }

  #lastCidAt(path: string): string | undefined {
    return this.#unsaved.has(path)
      ? (this.#unsaved.get(path) ?? undefined)
      : this.#tryWithStore(store => store.cidAt(this.#share, path))
  }

  #set(path: string, cid: string): void {
    if (this.#unsaved.set(path, cid).size >= this.#saveAt) this.save()
  }

  /** Records the paths of all served files. @returns the number of paths */
  async #addAll(rows: ServedRows): Promise<number> {
    let count = 0
    for (const batch of rows.all()) {
      for (const { path, cid, withheld } of batch)
        if (path !== '' && withheld === undefined && ++count) this.#set(path, cid)
      await yieldToOthers()
    }
    return count
  }

  isMarked(path: string): boolean {
    return [...foldersAbove(path), path].some(each => this.#marks.get(each)?.paths.has(path))
  }

  /** Whether a published path may be without an entry. */
  lacks(path: string): boolean {
    return !this.#isCompared || this.#absent.has(path) || this.isMarked(path)
  }

  markedPaths(isWanted: (mark: Mark) => boolean): string[] {
    return [...this.#marks.values()].flatMap(mark => (isWanted(mark) ? [...mark.paths.keys()] : []))
  }

  /**
   * Removes a path from the unclassified absent paths and from the paths marked as unavailable.
   * @returns its last cid
   */
  #removeAbsent(path: string): string | undefined {
    const absent = this.#absent.get(path)
    if (this.#absent.delete(path) || this.#marks.size === 0) return absent
    for (const marked of [...foldersAbove(path), path]) {
      const paths = this.#marks.get(marked)?.paths
      const cid = paths?.get(path)
      if (paths?.delete(path) !== true) continue
      if (paths.size === 0) this.#marks.delete(marked)
      return cid
    }
    return undefined
  }

  #tryWithStore<Result>(run: (store: PublishedPathStore) => Result): Result | undefined {
    try {
      return run(this.#store)
    } catch (error) {
      this.#onError(error)
      return undefined
    }
  }
}

/** Returns the ancestor folders of a path, outermost first, without the share's root. */
export function foldersAbove(path: string): string[] {
  const folders: string[] = []
  for (let slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1))
    folders.push(path.slice(0, slash))
  return folders
}
