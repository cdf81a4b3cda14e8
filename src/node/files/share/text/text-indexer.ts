/**
 * Keeps one share's text index in step with its files, and searches it. It exists only while the share has
 * the `text` option.
 */

import { setImmediate as yieldToOthers } from 'node:timers/promises'
import type { Clock } from '../../../../base/ports.ts'
import type { ParsedQuery } from '../../../../catalog/index.ts'
import type { Share } from '../../../api/api.ts'
import type { FileIndex, FileRow } from '../../../network/library/ports.ts'
import type { CollectionText, TextRange, TextSummary } from '../../../network/library/text-ports.ts'
import { DelayedTask } from '../../../timing/delayed-task.ts'
import { isUnderAny, type ShareState } from '../share-files.ts'
import { namingPath } from '../share-name.ts'
import { type DocumentFile, DocumentList } from './document-list.ts'
import { documentFormatOf } from './formats.ts'
import type { TextIndex, TextPorts } from './ports.ts'

const RETRY_MS = 60_000
/** A document is purged when two checks in a row find it unserved, so that a renamed file keeps its text. */
const PURGE_CHECK_MS = 60 * 60_000
/**
 * Reading stops below this much free space, which leaves room for the largest document and for the node's
 * other files.
 */
const MIN_FREE_BYTES = 256 * 2 ** 20
const WARNINGS = {
  space: "documents are not being read, because the data folder's disk has less than 256 MiB free",
  failure: 'the text of some documents could not be read or saved; retrying every minute'
}

export interface TextIndexerPorts {
  text: TextPorts
  index: FileIndex
  queue: { readonly isPaused: boolean }
  clock: Clock
  isStarted(): boolean
}

export interface TextOwner extends Pick<ShareState, 'saved' | 'files' | 'onProgress'> {
  /** Whether the share serves its index rows, and its folder is still there. */
  isShown(): boolean
}

export class TextIndexer implements CollectionText {
  readonly #share: TextOwner
  readonly #ports: TextIndexerPorts
  readonly #onDamaged: () => void
  readonly #closed = new AbortController()
  readonly #retry: DelayedTask
  readonly #purgeCheck: DelayedTask
  /**
   * The paths of documents that the watcher has reported, which are hidden until a scan has examined them.
   */
  readonly #doubted = new Set<string>()
  #documents = new DocumentList(new Map())
  #index: TextIndex | undefined
  #isLoaded = false
  #unserved = new Set<string>()
  #isPurgeDue = false
  #obstacle: keyof typeof WARNINGS | undefined
  #reading: AbortController | undefined
  #running: Promise<void> | undefined

  /** @param previous - resolves when the share's previous index is deleted */
  constructor(share: TextOwner, ports: TextIndexerPorts, previous: Promise<void>, onDamaged: () => void) {
    this.#share = share
    this.#ports = ports
    this.#onDamaged = onDamaged
    this.#retry = new DelayedTask(ports.clock, () => this.retry(), ports.text.onError)
    this.#purgeCheck = new DelayedTask(ports.clock, () => this.#requestPurge(), ports.text.onError)
    this.#running = previous.then(() => this.#run())
  }

  search(query: ParsedQuery, range: TextRange): ReturnType<CollectionText['search']> {
    const index = this.#index
    if (index === undefined || !this.#share.isShown()) return { matches: [], isLast: true }

    const blocked = this.#blocked()
    const isVisible = (cid: string): boolean => this.#documents.isSearchable(cid) && !blocked.has(cid)
    const { matches, isLast } = this.#watchingForDamage(() => index.search(query, range, isVisible))

    return {
      matches: matches.map(({ cid, position, passage }) => ({
        cid,
        position,
        entries: this.#documents.pathsOf(cid).flatMap(path => this.#rowAt(path)?.entry ?? []),
        passage: () => this.#watchingForDamage(passage)
      })),
      isLast
    }
  }

  summary(): TextSummary {
    if (!this.#share.isShown()) return { documents: 0, unread: 0, isScanning: false }

    const blocked = this.#blocked()
    const waiting = this.#documents.count('waiting', blocked) + this.#documents.count('deferred', blocked)
    return {
      documents: this.#documents.count('searchable', blocked),
      unread: this.#documents.count('unread', blocked),
      isScanning: !this.#isLoaded || waiting + this.#doubted.size > 0
    }
  }

  withTextStatus(share: Share): Share {
    const blocked = this.#blocked()
    const view: Share = { ...share, text: true, documents: this.#documents.view(blocked) }

    const secrets = this.#documents.count('secret', blocked)
    if (secrets > 0)
      view.remarks = [
        ...view.remarks,
        `documents that look like secrets are not searchable by text: ${secrets}`
      ]

    const obstacle =
      this.#obstacle ?? (this.#documents.count('deferred', blocked) > 0 ? 'failure' : undefined)
    if (obstacle !== undefined) view.warning ??= WARNINGS[obstacle]

    const hasWork = !this.#isLoaded || this.#documents.count('waiting', blocked) > 0
    if (view.state === 'ready' && hasWork && this.#obstacle === undefined)
      view.state = this.#ports.queue.isPaused ? 'paused' : 'scanning'
    return view
  }

  /** Call it when the index row at a path has been written, or has become stale. */
  onRowChanged(path: string): void {
    if (this.#formatAt(path) === undefined) return
    this.#documents.remove(path)
    this.#addRow(this.#rowAt(path))
  }

  /** Hides the documents at and below paths that may have changed, until `onScanned`. */
  doubt(reported: readonly string[]): void {
    const { index } = this.#ports
    const paths = reported.map(path => path.normalize('NFC'))
    const folders = new Set(paths.filter(path => path !== '' && index.folder(this.#share.saved.id, path)))
    const below =
      folders.size === 0 ? [] : [...this.#documents.paths()].filter(path => isUnderAny(path, folders))

    for (const path of [...paths, ...below]) {
      if (!this.#documents.hasPath(path)) continue
      this.#documents.remove(path)
      this.#doubted.add(path)
    }
  }

  onScanned(): void {
    const paths = [...this.#doubted]
    this.#doubted.clear()
    for (const path of paths) this.onRowChanged(path)
  }

  /** Starts or stops reading, as the share's files and the hashing pause require. */
  resume(): void {
    if (this.#ports.queue.isPaused) this.#reading?.abort()
    if (this.#running === undefined && this.#nextTask() !== undefined) this.#running = this.#run()
  }

  /** Call it when the file index has lost its rows. */
  reload(): void {
    this.#documents = new DocumentList(new Map())
    this.#isLoaded = false
    this.resume()
  }

  /** Tries again whatever has failed. */
  retry(): void {
    this.#obstacle = undefined
    this.#documents.retryDeferred()
    this.resume()
  }

  /** Resolves when all documents have been read, or reading cannot continue now. */
  async whenIdle(): Promise<void> {
    while (this.#running !== undefined) await this.#running
  }

  async close(): Promise<void> {
    this.#closed.abort()
    this.#reading?.abort()
    await this.whenIdle()
    await Promise.all([this.#retry.cancel(), this.#purgeCheck.cancel()])

    this.#index?.close()
    this.#index = undefined
  }

  async #run(): Promise<void> {
    try {
      await yieldToOthers()
      for (let task = this.#nextTask(); task !== undefined; task = this.#nextTask()) {
        await task()
        if (!this.#closed.signal.aborted) this.#share.onProgress()
      }
    } catch (error) {
      this.#obstacle = 'failure'
      if (!this.#closed.signal.aborted) this.#onError(error)
    }

    this.#running = undefined
    if (this.#closed.signal.aborted) return
    if (this.#obstacle !== undefined) this.#retry.scheduleWithin(RETRY_MS)
    this.#share.onProgress()
  }

  #nextTask(): (() => Promise<void>) | undefined {
    if (this.#closed.signal.aborted || this.#obstacle === 'failure') return undefined
    if (!this.#isLoaded) return () => this.#load()
    if (this.#isPurgeDue) return () => this.#purge()

    // Names come first, so reading waits while the share has files to hash.
    const isHeld = this.#ports.queue.isPaused || !this.#share.files.areAllPendingFilesBusy
    if (isHeld || this.#obstacle === 'space' || !this.#share.isShown()) return undefined

    const next = this.#documents.nextWaiting(this.#blocked())
    return next && (() => this.#read(next))
  }

  async #load(): Promise<void> {
    const { id } = this.#share.saved
    this.#index ??= this.#ports.text.store.open(id)
    const documents = new DocumentList(this.#index.records())
    this.#documents = documents

    for (const rows of this.#ports.index.rowsBelow(id, '')) {
      for (const row of rows) this.#addRow(row)
      await yieldToOthers(undefined, { signal: this.#closed.signal })
    }

    // The first check comes early, because the node may never run for an hour.
    this.#isLoaded = this.#documents === documents
    this.#unserved = this.#documents.unserved(this.#blocked())
    this.#purgeCheck.scheduleWithin(RETRY_MS)
  }

  async #read({ path, cid, format }: DocumentFile): Promise<void> {
    const { reader, freeBytes } = this.#ports.text
    const row = this.#rowAt(path)
    if (row?.file === undefined || row.cid !== cid) return this.onRowChanged(path)

    this.#reading = new AbortController()
    const { signal } = this.#reading
    if ((await freeBytes()) < MIN_FREE_BYTES) {
      this.#obstacle = 'space'
      return
    }

    const text = await reader.read(row.file, format, signal)
    if (signal.aborted) return
    if (text === undefined) {
      this.#documents.defer(cid)
      this.#retry.scheduleWithin(RETRY_MS)
      return
    }

    await this.#index?.add(cid, text)
    this.#documents.setRecord(cid, { format, problem: text.problem })
  }

  #requestPurge(): void {
    if (this.#closed.signal.aborted) return
    this.#isPurgeDue = true
    this.#purgeCheck.scheduleWithin(PURGE_CHECK_MS)
    this.resume()
  }

  async #purge(): Promise<void> {
    const unserved = this.#documents.unserved(this.#blocked())
    const due = unserved.intersection(this.#unserved)
    this.#isPurgeDue = false

    // After a failure, only the index knows which of these documents it still has, so it is loaded again.
    for (const cid of due) this.#documents.setRecord(cid, undefined)
    this.#unserved = unserved.difference(due)
    try {
      await this.#index?.purge([...due], this.#closed.signal)
    } catch (error) {
      this.#isLoaded = false
      throw error
    }
  }

  #addRow(row: FileRow | undefined): void {
    const format = row && this.#formatAt(row.path)
    if (row === undefined || format === undefined || row.withheld !== undefined || row.size === 0) return

    const { path, cid, file } = row
    const isCurrent = !this.#share.files.isRowStale(path) && !this.#doubted.has(path)
    if (isCurrent && file !== undefined && !this.#ports.text.reader.isCredentialPath(file.absolute))
      this.#documents.add({ path, cid, format })
  }

  #formatAt(path: string): DocumentFile['format'] | undefined {
    return documentFormatOf(path || namingPath(this.#share.saved))
  }

  #rowAt(path: string): FileRow | undefined {
    return this.#ports.index.row(this.#share.saved.id, path)
  }

  #blocked(): Set<string> {
    return new Set(this.#ports.text.blockedCids())
  }

  #watchingForDamage<Result>(read: () => Result): Result {
    try {
      return read()
    } catch (error) {
      if (!this.#closed.signal.aborted) this.#onError(error)
      throw error
    }
  }

  #onError(error: unknown): void {
    this.#ports.text.onError(error)
    if (this.#ports.text.store.isDamage(error)) this.#onDamaged()
  }
}
