/**
 * Published paths that are absent because another directory has replaced the share's top folder. They do not
 * count as deleted.
 */
import type { SavedShare } from '../share-ports.ts'

export class MissingPaths {
  readonly #saved: SavedShare
  readonly #onSaved: () => void
  #paths = new Set<string>()

  constructor(saved: SavedShare, onSaved: () => void) {
    this.#saved = saved
    this.#onSaved = onSaved
  }

  get warning(): string | undefined {
    const [first] = this.#paths
    return (
      first &&
      `this folder was replaced and is missing ${this.#paths.size} of its published files, such as ${first}; followers keep their copies. Put the files back, or publish them as deleted with: p2pnode shares --confirm ${this.#saved.id}`
    )
  }

  has(path: string): boolean {
    return this.#paths.has(path)
  }

  /**
   * Records the published paths that are absent from the disk, if they are more than half of all published
   * paths. They then stay recorded even when only a few remain absent, because the user may still be copying
   * the files back.
   */
  recordIfMostAbsent(published: number, absent: readonly string[]): void {
    if (this.#saved.isLacking || absent.length > published / 2) this.#set(absent)
  }

  onFileFound(path: string): void {
    if (this.#paths.delete(path) && this.#paths.size === 0) this.#set([])
  }

  /** Treats the missing paths as deleted from now on. @returns those paths */
  confirmAsDeleted(): string[] {
    const paths = [...this.#paths]
    if (paths.length > 0) this.#set([])
    return paths
  }

  #set(paths: readonly string[]): void {
    this.#paths = new Set(paths)
    this.#saved.isLacking = paths.length > 0 || undefined
    this.#onSaved()
  }
}
