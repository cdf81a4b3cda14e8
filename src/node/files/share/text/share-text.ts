/**
 * The `text` option of one share: it creates and deletes the share's text index. Without the option, it only
 * notes whether the share has documents.
 */

import { baseNameOf } from '../../../../base/hit-folders.ts'
import type { Share } from '../../../api/api.ts'
import type { FileIndex, FileRow } from '../../../network/library/ports.ts'
import type { ShareState } from '../share-files.ts'
import { namingPath } from '../share-name.ts'
import { documentFormatOf, suggestsDocuments } from './formats.ts'
import { TextIndexer, type TextIndexerPorts, type TextSource } from './text-indexer.ts'

/**
 * The number of paths of each kind that are remembered, so that deleting one document does not hide the
 * others.
 */
const MAX_EXAMPLES = 8

interface ShareTextPorts extends TextIndexerPorts {
  index: FileIndex
  isStarted(): boolean
}

interface TextOwner extends Pick<ShareState, 'saved' | 'files' | 'onProgress'> {
  /** Whether the share serves its index rows, and its folder is still there. */
  isShown(): boolean
}

export class ShareText {
  readonly #share: TextOwner
  readonly #ports: ShareTextPorts
  readonly #examples = { office: new Set<string>(), other: new Set<string>() }
  #indexer: TextIndexer | undefined
  #deleting: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(share: TextOwner, ports: ShareTextPorts) {
    this.#share = share
    this.#ports = ports
  }

  /** Undefined without the option, and until the share has started. */
  get indexer(): TextIndexer | undefined {
    return this.#indexer
  }

  /**
   * Starts indexing or deletes the index, as the option requires. Resolves when an unwanted index is deleted.
   */
  async applyOption(): Promise<void> {
    if (!this.#share.saved.text) this.#deleteIndex()
    else if (!this.#isClosed && this.#ports.isStarted())
      this.#indexer ??= new TextIndexer(this.#source(), this.#ports, this.#deleting, () => this.rebuild())
    await this.#deleting
  }

  /** Replaces the index with an empty one. */
  rebuild(): void {
    this.#deleteIndex()
    void this.applyOption()
  }

  /** Tries failed documents again. Resolves when all have been read, or reading cannot continue now. */
  async readAll(): Promise<void> {
    // An index that turns out to be damaged is replaced meanwhile.
    for (let indexer: TextIndexer | undefined; indexer !== this.#indexer; await indexer?.whenIdle()) {
      indexer = this.#indexer
      indexer?.retry()
    }
  }

  withTextStatus(share: Share): Share {
    const { office, other } = this.#examples
    const view: Share = office.size + other.size > 0 ? { ...share, hasDocuments: true } : share

    if (this.#indexer !== undefined) return this.#indexer.withTextStatus(view)
    if (this.#share.saved.text) return { ...view, text: true }
    return this.#share.saved.text === undefined && office.size > 0 ? { ...view, suggestsText: true } : view
  }

  /** Called for each file that a scan finds. */
  onFileFound(path: string): void {
    const format = documentFormatOf(path || namingPath(this.#share.saved))
    if (format === undefined) return

    const examples = this.#examples[suggestsDocuments(format) ? 'office' : 'other']
    if (examples.size < MAX_EXAMPLES) examples.add(path)
  }

  /** Called when the index row at a path has been written, or has become stale. */
  onRowChanged(path: string, isServed: boolean): void {
    if (isServed) this.onFileFound(path)
    else for (const examples of Object.values(this.#examples)) examples.delete(path)

    this.#indexer?.onRowChanged(path)
  }

  /** Called with the paths that the watcher has reported. */
  onChangeReported(reported: readonly string[]): void {
    if (this.#indexer === undefined) return

    const paths = reported.map(path => path.normalize('NFC'))
    const folders = paths.filter(path => path !== '' && this.#ports.index.folder(this.#share.saved.id, path))
    this.#indexer.doubt(paths, new Set(folders))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#indexer?.close()
    await this.#deleting
  }

  /** Deletes the index of a closed share. */
  onRemoved(): void {
    this.#deleteFile()
  }

  #source(): TextSource {
    const { index } = this.#ports
    const { saved, files, isShown, onProgress } = this.#share
    const isServed = (row: FileRow): boolean => row.withheld === undefined && !files.isRowStale(row.path)

    return {
      id: saved.id,
      rows: () => Iterator.from(index.rowsBelow(saved.id, '')).map(rows => rows.filter(isServed)),
      rowAt(path) {
        const row = index.row(saved.id, path)
        return row && isServed(row) ? row : undefined
      },
      nameAt: path => baseNameOf(path || namingPath(saved)),
      formatAt: path => documentFormatOf(path || namingPath(saved)),
      isBusy: () => !files.areAllPendingFilesBusy,
      isShown,
      onProgress
    }
  }

  #deleteIndex(): void {
    const closing = this.#indexer?.close() ?? this.#deleting
    this.#indexer = undefined

    this.#deleting = closing.catch(this.#ports.text.onError).then(() => this.#deleteFile())
  }

  #deleteFile(): void {
    try {
      this.#ports.text.store.delete(this.#share.saved.id)
    } catch (error) {
      this.#ports.text.onError(error)
    }
  }
}
