/**
 * The paths that one share has published. One that has no entry now is either marked as unavailable, so that followers keep
 * their copy, or forgotten as deleted.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { WaitingFile } from '../api/api.ts'
import type { FileRow } from '../library/ports.ts'
import type { PublishedStore } from './share-ports.ts'

/** Changes that are collected for one transaction, unless a version is due first. */
const MAX_UNSAVED = 5_000
const COMPARED_AT_ONCE = 1_000

export type UnavailableReason = WaitingFile['why'] | 'lacking'

/** In place of a cid, for a path that is known only from the hash cache. */
export const UNKNOWN_CONTENT = ''

/** The rows of the share that are not withheld. */
export interface ServedRows {
  count(): number
  cidAt(path: string): string | undefined
  all(): Iterable<FileRow[]>
}

export class PublishedPaths {
  readonly #share: string
  readonly #store: PublishedStore
  readonly #onError: (error: unknown) => void
  /** Paths without an entry that `settle` has yet to judge, with their last cid. */
  #absent = new Map<string, string>()
  /** By marked path: why, and the absent paths at or below it. */
  readonly #marks = new Map<string, { why: UnavailableReason; paths: Map<string, string> }>()
  readonly #unsaved = new Map<string, string | null>()
  #saveAt = MAX_UNSAVED
  #hasPublished = false
  #isCompared = true

  constructor(share: string, store: PublishedStore, onError: (error: unknown) => void) {
    this.#share = share
    this.#store = store
    this.#onError = onError
  }

  /** False until the first complete version. */
  get hasPublished(): boolean {
    return this.#hasPublished
  }

  get marks(): ReadonlyMap<string, { why: UnavailableReason }> {
    return this.#marks
  }

  /** False until `compare` has found the paths of earlier runs that have no row. Nothing may settle before. */
  get isCompared(): boolean {
    return this.#isCompared
  }

  /** Call it before the first scan. @param recover - finds the paths if none are stored, as after an upgrade or damage */
  async load(rows: ServedRows, recover: () => Promise<string[]>): Promise<void> {
    this.#isCompared = false
    this.#hasPublished = Boolean(this.#try(store => store.after(this.#share, '', 1).length))
    if (this.#hasPublished) return
    for (const path of await recover()) this.#set(path, UNKNOWN_CONTENT)
    this.#hasPublished =
      this.#unsaved.size > 0 || this.#try(store => store.after(this.#share, '', 1).length) === 1
    this.#hasPublished = (await this.#addAll(rows)) > 0 || this.#hasPublished
    this.save()
  }

  /** The index has lost rows without `onRemoved`. */
  onRowsLost(): void {
    this.#isCompared = false
  }

  /** Compares the stored paths with the rows. They differ after a crash, and if the index was rebuilt. */
  async compare(rows: ServedRows, signal: AbortSignal): Promise<void> {
    this.#isCompared = true
    try {
      let matched = 0
      for (const [path, cid] of this.#all()) {
        const current = rows.cidAt(path)
        if (current === undefined && !this.#isMarked(path)) this.#absent.set(path, cid)
        if (current === undefined) continue
        if (current !== cid) this.#set(path, current)
        if (++matched % COMPARED_AT_ONCE === 0) await yieldToOthers(undefined, { signal })
      }
      if (matched !== rows.count()) await this.#addAll(rows)
    } catch (error) {
      this.#isCompared = false
      throw error
    }
  }

  /** All that are not deleted. @throws if the store cannot be read */
  *#all(): Generator<[path: string, cid: string]> {
    this.save()
    const unsaved = new Map(this.#unsaved)
    for (const [path, cid] of unsaved) if (cid !== null) yield [path, cid]
    for (let after: string | undefined = ''; after !== undefined; ) {
      const some = this.#store.after(this.#share, after, COMPARED_AT_ONCE)
      yield* some.filter(([path]) => !unsaved.has(path))
      after = some.at(-1)?.[0]
    }
  }

  /** All that are not deleted. @throws if the store cannot be read */
  paths(): Set<string> {
    return new Set(this.#all().map(([path]) => path))
  }

  onAdded(path: string, cid: string): void {
    if (path !== '' && this.#take(path) !== cid) this.#set(path, cid)
  }

  onRemoved(path: string, cid: string): void {
    if (path !== '') this.#absent.set(path, cid)
  }

  /** Whether a path was last published with this content. */
  had(path: string, cid: string): boolean {
    return this.#lastAt(path) === cid
  }

  /** The file has turned out to be a secret, so its having been published must not vouch for it. */
  distrust(path: string): void {
    if (!this.#lastAt(path)) return
    if (this.#take(path) !== undefined) this.#absent.set(path, UNKNOWN_CONTENT)
    this.#unsaved.set(path, UNKNOWN_CONTENT)
    this.save()
  }

  /** Whether the share has published this content, at any path that is not deleted. */
  hasContent(cid: string): boolean {
    this.save()
    return this.#try(store => store.hasContent(this.#share, cid)) ?? false
  }

  /**
   * Call it only when the share is scanned, and before each version. Costs as much as the changes and the marks.
   *
   * @param whyAt - why exactly this path is unavailable, if it is
   */
  settle(whyAt: (path: string) => UnavailableReason | undefined): void {
    for (const [marked, mark] of this.#marks) {
      const why = whyAt(marked)
      if (why !== undefined) mark.why = why
      else {
        this.#marks.delete(marked)
        for (const [path, cid] of mark.paths) this.#absent.set(path, cid)
      }
    }
    for (const [path, cid] of this.#absent) {
      const marked = [...foldersAbove(path), path].find(each => whyAt(each) !== undefined)
      if (marked === undefined) this.#unsaved.set(path, null)
      else {
        const mark = this.#marks.get(marked) ?? { why: whyAt(marked) as UnavailableReason, paths: new Map() }
        this.#marks.set(marked, mark)
        mark.paths.set(path, cid)
      }
    }
    this.#absent = new Map()
    this.#hasPublished = true
    this.save()
  }

  /** What cannot be written now is written with the next change. */
  save(): void {
    if (this.#unsaved.size === 0) return
    this.#try(store => {
      store.update(this.#share, this.#unsaved)
      this.#unsaved.clear()
    })
    this.#saveAt = 2 * this.#unsaved.size + MAX_UNSAVED
  }

  /** The share was removed. */
  forget(): void {
    this.#unsaved.clear()
    this.#try(store => store.forget(this.#share))
  }

  #lastAt(path: string): string | undefined {
    return this.#unsaved.has(path)
      ? (this.#unsaved.get(path) ?? undefined)
      : this.#try(store => store.cidAt(this.#share, path))
  }

  #set(path: string, cid: string): void {
    if (this.#unsaved.set(path, cid).size >= this.#saveAt) this.save()
  }

  /** @returns their number */
  async #addAll(rows: ServedRows): Promise<number> {
    let count = 0
    for (const some of rows.all()) {
      for (const { path, cid, withheld } of some)
        if (path !== '' && withheld === undefined && ++count) this.#set(path, cid)
      await yieldToOthers()
    }
    return count
  }

  #isMarked(path: string): boolean {
    return [...foldersAbove(path), path].some(each => this.#marks.get(each)?.paths.has(path))
  }

  /** Ends the absence of a path. @returns its last cid */
  #take(path: string): string | undefined {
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

  #try<Result>(run: (store: PublishedStore) => Result): Result | undefined {
    try {
      return run(this.#store)
    } catch (error) {
      this.#onError(error)
      return undefined
    }
  }
}

/** Outermost first, without the share itself. */
export function foldersAbove(path: string): string[] {
  const folders: string[] = []
  for (let slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1))
    folders.push(path.slice(0, slash))
  return folders
}
