/**
 * The paths that one share has published. One that has no entry now is either marked as unavailable, so that followers keep
 * their copy, or forgotten as deleted.
 */
import type { WaitingFile } from '../api/api.ts'
import type { PublishedStore } from './share-ports.ts'

/** Changes that are collected for one transaction, unless a version is due first. */
const MAX_UNSAVED = 5_000

export type WaitReason = WaitingFile['why'] | 'lacking'

/** In place of a cid, for a path that is known only from the hash cache. */
export const UNKNOWN_CONTENT = ''

export class PublishedPaths {
  readonly #share: string
  readonly #store: PublishedStore
  readonly #onError: (error: unknown) => void
  /** Paths without an entry that `settle` has yet to judge, with their last cid. */
  #absent = new Map<string, string>()
  /** By marked path: why, and the absent paths at or below it. */
  readonly #marks = new Map<string, { why: WaitReason; paths: Map<string, string> }>()
  readonly #unsaved = new Map<string, string | null>()
  #saveAt = MAX_UNSAVED
  #hasPublished = false

  constructor(share: string, store: PublishedStore, onError: (error: unknown) => void) {
    this.#share = share
    this.#store = store
    this.#onError = onError
  }

  /** False until the first complete version. */
  get hasPublished(): boolean {
    return this.#hasPublished
  }

  get marks(): ReadonlyMap<string, { why: WaitReason }> {
    return this.#marks
  }

  /** Call it before the first scan. @param recover - finds the paths if none are stored, as after an upgrade or damage */
  async load(recover: () => Promise<string[]>): Promise<void> {
    this.#absent = this.#try(store => store.load(this.#share)) ?? new Map()
    if (this.#absent.size === 0)
      for (const path of await recover()) {
        this.#absent.set(path, UNKNOWN_CONTENT)
        this.#unsaved.set(path, UNKNOWN_CONTENT)
      }
    this.#hasPublished = this.#absent.size > 0
    this.save()
  }

  /** All that are not deleted. @throws if the store cannot be read */
  paths(): string[] {
    const all = this.#store.load(this.#share)
    for (const [path, cid] of this.#unsaved)
      if (cid === null) all.delete(path)
      else all.set(path, cid)
    return [...all.keys()]
  }

  onAdded(path: string, cid: string): void {
    if (path === '') return
    if (this.#take(path) !== cid) this.#unsaved.set(path, cid)
    if (this.#unsaved.size >= this.#saveAt) this.save()
  }

  onRemoved(path: string, cid: string): void {
    if (path !== '') this.#absent.set(path, cid)
  }

  /** Whether a path without an entry was last published with this content. */
  had(path: string, cid: string): boolean {
    const lists = [this.#absent, ...[...foldersAbove(path), path].map(each => this.#marks.get(each)?.paths)]
    return lists.some(paths => paths?.get(path) === cid)
  }

  /** The file has turned out to be a secret, so its having been published must not vouch for it. */
  distrust(path: string): void {
    if (this.#take(path) === undefined) return
    this.#absent.set(path, UNKNOWN_CONTENT)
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
  settle(whyAt: (path: string) => WaitReason | undefined): void {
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
        const mark = this.#marks.get(marked) ?? { why: whyAt(marked) as WaitReason, paths: new Map() }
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
