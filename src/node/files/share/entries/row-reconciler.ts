/**
 * Reconciles the files on disk with the index rows of a share or reshare, for a first scan, a restart or a
 * watcher event.
 *
 * The caller reports each file that it finds. Files that it has not reported when it calls `removeUnseen` are
 * treated as deleted.
 */
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { FileRow } from '../../../network/library/ports.ts'
import { isUnderAny, type ScannedFile, type ShareFiles } from '../share-files.ts'
import { SeenRows } from './seen-rows.ts'
import type { ShareEntries } from './share-entries.ts'

export class RowReconciler {
  readonly #files: ShareFiles
  readonly #entries: ShareEntries
  readonly #seen = new SeenRows()
  readonly #unsure = new Set<string>()

  constructor(files: ShareFiles, entries: ShareEntries) {
    this.#files = files
    this.#entries = entries
  }

  /** Marks an index row as seen, so that `removeUnseen` does not remove it. */
  markRowSeen({ id }: Pick<FileRow, 'id'>): void {
    this.#seen.add(id)
  }

  /** Marks a file without an index row as seen. The row that it gets later counts as seen too. */
  markFileSeen(known: ScannedFile): void {
    known.merge = this
  }

  /**
   * Retains the index rows at and below a path that a scan could not examine. Does nothing while the share's
   * stored rows are hidden from peers until a scan confirms them.
   */
  retainRowsBelow(path: string): void {
    if (this.#entries.oldRows.isShown) this.#unsure.add(path)
  }

  isUnexamined(path: string): boolean {
    return isUnderAny(path, this.#unsure)
  }

  /**
   * Whether `removeUnseen` would remove anything.
   * @param scope - the paths that were scanned; the empty path means everything
   */
  async hasUnseenFiles(scope: ReadonlySet<string>): Promise<boolean> {
    if (this.#unseenFiles(scope).length > 0) return true
    for await (const rows of this.#unseenRows(scope)) if (rows.length > 0) return true
    return false
  }

  /** Removes the files and index rows in `scope` that were not seen. Stops early if `signal` aborts. */
  async removeUnseen(scope: ReadonlySet<string>, signal: AbortSignal): Promise<void> {
    for (const known of this.#unseenFiles(scope)) this.#entries.remove(known)
    for await (const rows of this.#unseenRows(scope)) {
      if (signal.aborted) return
      // Checked again, because a file may have been found since the rows were read.
      for (const row of rows) if (this.#isUnseen(row)) this.#entries.removeRow(row)
      await this.#entries.rows.waitForCapacity()
    }
    // The index rows of files that the scan did not find must be deleted before the share's stored rows are
    // served.
    if (!this.#entries.oldRows.isShown) await this.#entries.rows.whenFlushed()
  }

  #unseenFiles(scope: ReadonlySet<string>): ScannedFile[] {
    const isUnseen = ({ path, merge }: ScannedFile): boolean =>
      merge !== this && isUnderAny(path, scope) && !this.isUnexamined(path)
    return [...this.#files.values()].filter(isUnseen)
  }

  async *#unseenRows(scope: ReadonlySet<string>): AsyncGenerator<FileRow[]> {
    let groups = 0
    for (const path of scope.has('') ? [''] : scope)
      for (const rows of this.#entries.rowsBelow(path, id => this.#seen.has(id))) {
        yield rows.filter(row => this.#isUnseen(row))
        if (++groups % 16 === 0) await yieldToOthers()
      }
  }

  #isUnseen({ id, path }: FileRow): boolean {
    const isChanging = this.#files.get(path) !== undefined || this.#entries.rows.has(path)
    return !isChanging && !this.#seen.has(id) && !this.isUnexamined(path)
  }
}
