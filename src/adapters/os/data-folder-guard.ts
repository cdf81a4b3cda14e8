/**
 * Notices that the data folder of a running node was deleted, moved or replaced. Writing on would leave a part of the node's
 * state behind, and a later start would take that for all of it.
 */
import { statSync } from 'node:fs'
import { resolve, sep } from 'node:path'

/** Of the whole process, like the locks on these folders. */
const held = new Set<DataFolderGuard>()

export class DataFolderGuard implements Disposable {
  readonly #path: string
  readonly #essentials: readonly string[]
  readonly #error: Error
  readonly #inode: bigint
  #hadEssentials = false
  #isLost = false

  /** @param essentials - files in it. Once they are all gone, it has been emptied */
  constructor(path: string, essentials: readonly string[], error: Error) {
    this.#error = error
    this.#path = resolve(path)
    this.#essentials = essentials
    this.#inode = statSync(path, { bigint: true }).ino
    held.add(this)
    this.isLost()
  }

  /** @throws the error of the lost folder that contains a path */
  static checkWritable(path: string): void {
    const inside = resolve(path) + sep
    for (const folder of held)
      if (inside.startsWith(folder.#path + sep) && folder.isLost()) throw folder.#error
  }

  isLost(): boolean {
    this.#isLost ||= this.#isGone()
    return this.#isLost
  }

  [Symbol.dispose](): void {
    held.delete(this)
  }

  #isGone(): boolean {
    const inodeOf = (path: string): bigint | undefined =>
      statSync(path, { bigint: true, throwIfNoEntry: false })?.ino
    try {
      const hasEssentials = this.#essentials.some(path => inodeOf(path) !== undefined)
      this.#hadEssentials ||= hasEssentials
      return inodeOf(this.#path) !== this.#inode || hasEssentials !== this.#hadEssentials
    } catch {
      // A failing disk is not a missing folder. The writes to it report the error.
      return false
    }
  }
}
