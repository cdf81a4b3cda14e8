/**
 * Indexes and searches the text of the user's unedited copies of folders whose owners share text. One index
 * holds all copies, whatever their audience, so only an administrator may learn the results.
 */
import { basename, join } from 'node:path'
import { setImmediate as yieldToOthers } from 'node:timers/promises'
import { abortable } from '../../../base/abort.ts'
import { batchesOf } from '../../../base/batches.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { ParsedQuery } from '../../../catalog/index.ts'
import { NodeError, stoppingError } from '../../api/errors.ts'
import type {
  CollectionText,
  CopyEntry,
  SearchableCopies,
  TextSummary
} from '../../network/library/text-ports.ts'
import { searchText, type TextStep } from '../../network/library/text-search.ts'
import type { FileMetadata } from '../../network/local-content/ports.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import {
  type DownloadedFileRow,
  isFolderRow,
  isPrivateCopy,
  savedPathOf,
  type WrittenContent
} from '../downloaded-files/downloaded-file-index.ts'
import { writtenFileMetadata } from '../saving/local-changes.ts'
import { inspectPath, isIntact } from '../saving/on-disk.ts'
import { documentFormatOf } from '../share/text/formats.ts'
import { COPIES_INDEX } from '../share/text/ports.ts'
import { TextIndexer, type TextIndexerPorts, type TextRow } from '../share/text/text-indexer.ts'
import type { SavedFolder, SavedVersions } from '../versions/saved-versions.ts'
import type { DownloadedFilesPorts } from './downloaded-files.ts'
import { DISK_TIMEOUT_MS, listedPathOf } from './local-copy-search.ts'

/** Changes come in bursts, and each update goes through the list of copies. */
const UPDATE_MS = 1_000
/** Copies that may have been edited are compared with the disk at most this often. */
const RECHECK_MS = 60_000
const CONCURRENT_FILES = 16
/** The hits that a search checks against the disk together. */
const STEP_DOCUMENTS = 100
const BATCH_ROWS = 500

export interface CopyTextPorts
  extends TextIndexerPorts,
    Pick<DownloadedFilesPorts, 'downloadedFiles' | 'files' | 'mimeOf' | 'onError'> {
  saved: Pick<SavedVersions, 'folders' | 'shareFacts'>
  isSigner(peer: PeerKey): boolean
  isWriting(copy: string): boolean
  nicknameOf(peer: PeerKey): string | undefined
}

interface CopyDocument extends TextRow {
  copy: string
  entry: CopyEntry
  file: FileMetadata
  written: WrittenContent
}

export class CopyText implements SearchableCopies {
  readonly #ports: CopyTextPorts
  readonly #updates: DelayedTask
  readonly #rechecks: DelayedTask
  /** By `COPY/PATH`, which is a document's path for the indexer. */
  readonly #documents = new Map<string, CopyDocument>()
  /** The copies whose documents have been listed, and their `#stateOf` at that time. */
  readonly #listed = new Map<string, { state: string; keys: Set<string> }>()
  readonly #due = new Set<string>()
  readonly #doubted = new Set<string>()
  readonly #stopping = new AbortController()
  #wanted: Map<string, SavedFolder> | undefined
  #indexer: TextIndexer | undefined
  #isRunning = false
  #isDamaged = false

  constructor(ports: CopyTextPorts) {
    this.#ports = ports
    this.#updates = new DelayedTask(ports.clock, () => this.#update(), ports.onError)
    this.#rechecks = new DelayedTask(ports.clock, () => this.#onRecheckDue(), ports.onError)
  }

  start(): void {
    this.#isRunning = true
    this.#updates.scheduleWithin(0)
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    this.#stopping.abort(stoppingError())
    await Promise.all([this.#rechecks.cancel(), this.#updates.cancel()])
    await this.#indexer?.close()
  }

  /** Call it when other copies may be wanted. @param copies - those whose files have been written */
  onChanged(copies: Iterable<string> = []): void {
    this.#wanted = undefined
    if (!this.#isRunning) return

    for (const id of copies) this.#due.add(id)
    this.#updates.scheduleWithin(UPDATE_MS)
  }

  /** Call it for copies that the user may have edited. */
  doubt(copies: Iterable<string>): void {
    for (const id of copies) if (this.#listed.has(id)) this.#doubted.add(id)
    if (this.#isRunning && this.#doubted.size > 0) this.#rechecks.scheduleWithin(RECHECK_MS)
  }

  /** Call it when hashing is paused or resumed. */
  resume(): void {
    this.#indexer?.resume()
  }

  owners(): Set<PeerKey> {
    return new Set(this.#copies.values().map(({ folder }) => folder.signer))
  }

  nicknameOf(owner: PeerKey): string {
    return this.#ports.nicknameOf(owner) ?? ''
  }

  summary(owners: ReadonlySet<PeerKey>): TextSummary {
    const isUnlisted = (each: SavedFolder): boolean =>
      owners.has(each.folder.signer) && this.#listed.get(each.copy.id)?.state !== this.#stateOf(each)
    const isListing =
      this.#indexer === undefined && this.#documents.values().some(({ entry }) => owners.has(entry.owner))
    const { documents = 0, unread = 0, isScanning } = this.#indexer?.summary(this.#scopeOf(owners)) ?? {}

    const isBehind = this.#isRunning && (isListing || this.#copies.values().some(isUnlisted))
    return { documents, unread, isScanning: isScanning || isBehind }
  }

  async *matchingEntries(query: ParsedQuery, owners: ReadonlySet<PeerKey>): AsyncGenerator<CopyEntry[]> {
    const search: CollectionText['search'] = terms => this.#indexer?.search(terms, this.#scopeOf(owners))
    const indexes = [{ id: COPIES_INDEX, text: { search } }]
    let hasDiskFailed = false

    // Nothing watches a download that is not shared, so a search is the occasion to notice its edits.
    this.doubt(
      this.#copies.values().flatMap(({ copy, folder }) => (owners.has(folder.signer) ? [copy.id] : []))
    )

    for (let cursor: string | undefined = ''; cursor !== undefined;) {
      const step: TextStep<unknown> = searchText(indexes, query, { limit: STEP_DOCUMENTS, cursor })
      const entries = step.found.map(({ entry }) => entry as CopyEntry)
      const states = await Promise.all(entries.map(({ key }) => this.#verify(key)))

      // A changed file has left the index, so the same step now finds any other path of its content.
      if (states.includes('changed')) continue
      hasDiskFailed ||= states.includes('unknown')
      cursor = step.cursor
      yield entries.filter((_, i) => states[i] === 'intact')
    }

    if (hasDiskFailed) throw new NodeError({ code: 'disk', message: 'some downloads could not be checked' })
  }

  async isCurrent({ key, cid }: CopyEntry): Promise<boolean> {
    const document = this.#documents.get(key)
    return document?.cid === cid && this.#copies.has(document.copy) && (await this.#verify(key)) === 'intact'
  }

  /** The copies whose text may be indexed, by id. */
  get #copies(): Map<string, SavedFolder> {
    const { saved, isSigner } = this.#ports
    this.#wanted ??= new Map(
      saved
        .folders(
          undefined,
          folder => saved.shareFacts(folder).latest?.text === true && isSigner(folder.signer)
        )
        .map(each => [each.copy.id, each])
    )
    return this.#wanted
  }

  #stateOf({ folder, copy }: SavedFolder): string {
    return [folder.signer, copy.root, copy.cid, copy.hasFinished, this.#ports.isWriting(copy.id)].join()
  }

  #scopeOf(owners: ReadonlySet<PeerKey>): (key: string) => boolean {
    return key => {
      const document = this.#documents.get(key)
      return document !== undefined && owners.has(document.entry.owner) && this.#copies.has(document.copy)
    }
  }

  #onRecheckDue(): void {
    this.onChanged(this.#doubted)
    this.#doubted.clear()
  }

  async #update(): Promise<void> {
    const due = new Set(this.#due)
    this.#due.clear()

    for (const [id, { keys }] of this.#listed) {
      if (this.#copies.has(id)) continue
      for (const key of keys) this.#set(key, undefined)
      this.#listed.delete(id)
    }

    for (const [id, each] of this.#copies)
      if (due.has(id) || this.#listed.get(id)?.state !== this.#stateOf(each)) await this.#list(each)

    await this.#applyDocuments()
  }

  /** Creates, updates or deletes the index. It starts after the first listing, so that a restart erases nothing. */
  async #applyDocuments(): Promise<void> {
    if (this.#documents.size === 0 || this.#isDamaged) {
      await this.#indexer?.close()
      this.#indexer = undefined
      this.#isDamaged = false
      this.#ports.text.store.delete(COPIES_INDEX)
    }
    if (this.#documents.size === 0 || !this.#isRunning) return

    const onDamaged = (): void => {
      this.#isDamaged = true
      this.onChanged()
    }
    this.#indexer ??= new TextIndexer(
      {
        id: COPIES_INDEX,
        purgesOnRequest: true,
        nameAt: key => this.#documents.get(key)?.entry.name ?? '',
        formatAt: documentFormatOf,
        isShown: () => true,
        rows: () => batchesOf(this.#documents.values(), BATCH_ROWS),
        rowAt: key => this.#documents.get(key),
        onUnreadable: key => void this.#verify(key)
      },
      this.#ports,
      Promise.resolve(),
      onDamaged
    )
    this.#indexer.purgeUnserved()
  }

  async #list(saved: SavedFolder): Promise<void> {
    const { signal } = this.#stopping
    const { id } = saved.copy
    const listing = { state: this.#stateOf(saved), keys: new Set<string>() }

    for (const rows of batchesOf(this.#ports.downloadedFiles.rows(id), BATCH_ROWS)) {
      const documents = rows.flatMap(row => this.#documentOf(saved, row) ?? [])
      await forEachLimit(documents, CONCURRENT_FILES, async document => {
        const found = await this.#inspect(document, signal)
        listing.keys.add(document.path)
        this.#set(document.path, found === 'unknown' ? document : found)
      })
      await yieldToOthers(undefined, { signal })
    }

    for (const key of this.#listed.get(id)?.keys.difference(listing.keys) ?? []) this.#set(key, undefined)
    this.#listed.set(id, listing)
  }

  /** Returns the document that a row records, if it has the content of the copy's version. */
  #documentOf({ copy, folder }: SavedFolder, row: DownloadedFileRow): CopyDocument | undefined {
    const key = `${copy.id}/${savedPathOf(row)}`
    if (row.written === null || row.written.cid !== row.wanted?.cid) return undefined
    if (isFolderRow(row) || documentFormatOf(key) === undefined) return undefined

    // An earlier check may have a newer stamp, which saves hashing the file.
    const { cid, size } = row.written
    const known = this.#documents.get(key)
    const written = known?.cid === cid ? known.written : row.written
    const file = writtenFileMetadata(join(copy.root, savedPathOf(row)), written, written.stamp ?? '')

    const path = listedPathOf(copy, row)
    const name = basename(path)
    const entry = {
      cid,
      name,
      path,
      size,
      mime: this.#ports.mimeOf(name),
      modified: 0,
      owner: folder.signer,
      key
    }
    const audience = (isPrivateCopy(copy) || row.origin !== 'public') && { restricted: true as const }
    return { path: key, cid, size, copy: copy.id, written, file, entry: { ...entry, ...audience } }
  }

  /** Compares a document with the disk. Returns undefined if it has been edited or deleted. */
  async #inspect(document: CopyDocument, signal: AbortSignal): Promise<CopyDocument | 'unknown' | undefined> {
    const { file, entry } = document
    try {
      const found = await abortable(inspectPath(file.absolute, document, this.#ports, signal), signal)
      if (!isIntact(found, document.written)) return undefined

      return {
        ...document,
        written: found.content,
        file: writtenFileMetadata(file.absolute, found.content, found.stats.stamp),
        entry: { ...entry, modified: Math.round(found.stats.mtimeMs) }
      }
    } catch (error) {
      this.#ports.onError(error)
      return 'unknown'
    }
  }

  /** Checks one document. If it has changed, its whole copy is listed again. */
  async #verify(key: string): Promise<'intact' | 'changed' | 'unknown'> {
    const document = this.#documents.get(key)
    if (document === undefined) return 'changed'

    using limit = timeLimit(this.#ports.clock, DISK_TIMEOUT_MS, this.#stopping.signal)
    const found = await this.#inspect(document, limit.signal)
    if (found === 'unknown') return found

    if (this.#documents.get(key) === document) this.#set(key, found)
    if (found === undefined) this.onChanged([document.copy])
    return found === undefined ? 'changed' : 'intact'
  }

  #set(key: string, document: CopyDocument | undefined): void {
    const before = this.#documents.get(key)
    if (document === undefined) this.#documents.delete(key)
    else this.#documents.set(key, document)

    const isSame =
      before?.cid === document?.cid && before?.file.written?.stamp === document?.file.written?.stamp
    if (isSame) return
    this.#indexer?.onRowChanged(key)
    this.#indexer?.resume()
  }
}
