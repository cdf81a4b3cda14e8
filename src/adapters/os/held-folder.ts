/**
 * Notices that the data folder of a running node was deleted, moved or replaced. Writing on would leave a part of the node's
 * state behind, and a later start would take that for all of it.
 */
import { statSync } from 'node:fs'
import { resolve, sep } from 'node:path'
import { NodeError } from '../../node/api/errors.ts'

/** Of the whole process, like the locks on these folders. */
const held = new Set<HeldFolder>()

export class HeldFolder implements Disposable {
  readonly #path: string
  readonly #essentials: readonly string[]
  readonly #inode: bigint
  #hadEssentials = false
  #loss: NodeError | undefined

  /** @param essentials - files in it. Once they are all gone, it has been emptied */
  constructor(path: string, essentials: readonly string[]) {
    this.#path = resolve(path)
    this.#essentials = essentials
    this.#inode = statSync(path, { bigint: true }).ino
    held.add(this)
    this.loss()
  }

  /** @throws NodeError if a path is in a folder that was lost */
  static checkWritable(path: string): void {
    const inside = resolve(path) + sep
    for (const folder of held) {
      const loss = inside.startsWith(folder.#path + sep) ? folder.loss() : undefined
      if (loss !== undefined) throw loss
    }
  }

  /** A `conflict`, after which a service manager does not start the node again. */
  loss(): NodeError | undefined {
    if (this.#loss !== undefined || !this.#isGone()) return this.#loss
    const message = `the data folder ${this.#path} was deleted, moved or replaced, so the node has stopped. Put it back to continue; otherwise the next start creates a new identity outside any group`
    this.#loss = new NodeError({ code: 'conflict', reason: 'data-folder-lost', message })
    return this.#loss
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
