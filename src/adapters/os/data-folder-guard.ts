/**
 * Detects that the data folder of a running node was deleted, moved or replaced. Further writes would leave
 * partial state behind, which a later start would mistake for the complete state.
 */
import { statSync } from 'node:fs'
import { resolve, sep } from 'node:path'

/** The active guards. The set is process-wide, like the locks on the data folders. */
const guards = new Set<DataFolderGuard>()

export class DataFolderGuard implements Disposable {
  readonly #path: string
  readonly #essentials: readonly string[]
  /** A stored error would retain the objects of its stack trace. */
  readonly #createError: () => Error
  readonly #inode: bigint
  #hadEssentials = false
  #isLost = false

  /** @param essentials - files in the folder; once all of them are missing, the folder counts as emptied */
  constructor(path: string, essentials: readonly string[], createError: () => Error) {
    this.#createError = createError
    this.#path = resolve(path)
    this.#essentials = essentials
    this.#inode = statSync(path, { bigint: true }).ino
    guards.add(this)
    this.isFolderLost()
  }

  /**
   * @throws if `path` is inside a data folder that was deleted, moved, emptied or replaced while its node was
   * running
   */
  static checkWritable(path: string): void {
    const inside = resolve(path) + sep
    for (const folder of guards)
      if (inside.startsWith(folder.#path + sep) && folder.isFolderLost()) throw folder.#createError()
  }

  isFolderLost(): boolean {
    this.#isLost ||= this.#detectLoss()
    return this.#isLost
  }

  [Symbol.dispose](): void {
    guards.delete(this)
  }

  #detectLoss(): boolean {
    const inodeOf = (path: string): bigint | undefined =>
      statSync(path, { bigint: true, throwIfNoEntry: false })?.ino
    try {
      const hasEssentials = this.#essentials.some(path => inodeOf(path) !== undefined)
      this.#hadEssentials ||= hasEssentials
      return inodeOf(this.#path) !== this.#inode || hasEssentials !== this.#hadEssentials
    } catch {
      // A disk error does not show that the data folder is missing. Writes to the folder report that error
      // themselves.
      return false
    }
  }
}
