/**
 * Finds the user's downloaded files and folders that no share lists, whatever their audience. Only an
 * administrator may learn the results.
 */
import { basename, join } from 'node:path'
import { abortable } from '../../../base/abort.ts'
import {
  ENTRIES_PER_FILTER,
  matches,
  type ParsedQuery,
  type WordFilter,
  wordFilterOf,
  wordFilterPredicate
} from '../../../catalog/index.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { runInSlices } from '../../timing/run-in-slices.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { BlockReader } from '../download/content-reader.ts'
import {
  type DownloadedFileRow,
  isFolderRow,
  isPrivateCopy,
  type LocalCopy,
  type RowRange,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import { inspectPath, isIntact, manifestOf } from '../saving/on-disk.ts'
import type { DownloadedFilesPorts } from './downloaded-files.ts'
import { folderCidOf } from './saved-files.ts'

/** After waiting this long for a disk, a search uses the recorded state of the files. */
export const DISK_TIMEOUT_MS = 2_000
const CONCURRENT_FILES = 16
/**
 * The number of files that one request checks to find complete folders, so that a listing is not delayed. A
 * guess.
 */
const MAX_FOLDER_FILES = 5_000

/** A possible match. The entry's date is not known yet, and the size of a new file is an estimate. */
interface Candidate {
  row: DownloadedFileRow
  entry: ListedEntry
}

interface IntactItem {
  /** The path that search results show. */
  path: string
  absolute: string
  /** Returns undefined for a folder. */
  open(): BlockReader | undefined
}

export class LocalCopySearch {
  readonly #ports: DownloadedFilesPorts
  /**
   * The word filter of each range of index rows. It is valid for one root folder, because it includes the
   * root's name.
   */
  readonly #filters = new WeakMap<RowRange, { root: string; filter: WordFilter }>()

  constructor(ports: DownloadedFilesPorts) {
    this.#ports = ports
  }

  /**
   * Yields the matches in each range of index rows, and an empty array for a range without matches.
   *
   * @param includesFinished - whether to search finished downloads too, besides follows and unfinished ones
   */
  async *matchingEntries(query: ParsedQuery, includesFinished: boolean): AsyncGenerator<ListedEntry[]> {
    let hasDiskTimedOut = false
    for (const copy of includesFinished ? this.#userCopies() : this.#changingCopies())
      for (const candidates of this.#findCandidates(copy, query)) {
        const found = candidates.filter(({ entry }) => matches(query, entry))
        const present: ListedEntry[] | undefined = hasDiskTimedOut
          ? undefined
          : await this.#statCandidates(copy, found)
        hasDiskTimedOut = present === undefined
        yield present ?? found.flatMap(asRecorded)
        if (this.#ports.stopped.aborted) return
      }
  }

  /** Finds unchanged downloaded files and complete folders, by cid. Never rejects. */
  async findIntact(cids: readonly string[]): Promise<Map<string, IntactItem>> {
    const { clock, stopped, onError } = this.#ports
    using limit = timeLimit(clock, DISK_TIMEOUT_MS, stopped)
    const intact = new Map<string, IntactItem>()

    await abortable(this.#collectIntact(cids, intact, limit.signal), limit.signal).catch(onError)
    return intact
  }

  async #collectIntact(
    cids: readonly string[],
    intact: Map<string, IntactItem>,
    signal: AbortSignal
  ): Promise<void> {
    const { downloadedFiles, reshares } = this.#ports
    const ids = this.#userCopies().flatMap(copy => (reshares.listsAllFiles(copy) ? [] : copy.id))
    const { files = [], folders = [] } = Object.groupBy(downloadedFiles.findCids(ids, cids), ({ row }) =>
      isFolderRow(row) ? 'folders' : 'files'
    )

    await forEachLimit(files, CONCURRENT_FILES, async ({ copy, row }) => {
      const open = await this.#openerOf(copy, row, signal)
      if (open && row.written) intact.set(row.written.cid, { ...pathsOf(copy, row), open })
    })

    let budget = MAX_FOLDER_FILES
    for (const { copy, row } of folders) {
      const cid = row.written?.cid
      if (cid === undefined || intact.has(cid)) continue

      const wanted = Iterator.from(downloadedFiles.rows(copy.id, row.source)).filter(
        each => each.wanted !== null
      )
      const rows = wanted.take(budget + 1).toArray()
      if (rows.length > budget) return

      budget -= rows.length
      const isRecorded = (await runInSlices(folderCidOf(row.source, rows))) === cid
      if (isRecorded && (await this.#areIntact(copy, rows, signal)))
        intact.set(cid, { ...pathsOf(copy, row), open: () => undefined })
    }
  }

  async #areIntact(
    copy: LocalCopy,
    rows: readonly DownloadedFileRow[],
    signal: AbortSignal
  ): Promise<boolean> {
    let areIntact = true
    await forEachLimit(rows, CONCURRENT_FILES, async row => {
      if (areIntact && !isFolderRow(row) && !(await this.#openerOf(copy, row, signal))) areIntact = false
    })
    return areIntact
  }

  /** Returns a function that opens a downloaded file, or undefined if the file has changed. */
  async #openerOf(
    { root }: LocalCopy,
    row: DownloadedFileRow,
    signal: AbortSignal
  ): Promise<(() => BlockReader) | undefined> {
    signal.throwIfAborted()
    const absolute = join(root, savedPathOf(row))
    const found = await inspectPath(absolute, row, this.#ports, signal)
    if (!isIntact(found, row.written)) return undefined

    return () => ({
      name: basename(absolute),
      manifest: manifestOf(found.content),
      read: block => this.#ports.files.readBlock(absolute, block),
      close: () => undefined
    })
  }

  #userCopies(): LocalCopy[] {
    const internal = this.#ports.downloads.internalCopyIds()
    return this.#ports.downloadedFiles.copies().filter(({ id }) => !internal.has(id))
  }

  /** Returns the local copies of follows and of unfinished downloads. */
  #changingCopies(): LocalCopy[] {
    const { downloadedFiles, downloads } = this.#ports
    const listed = new Set(
      downloads.list().flatMap(({ id, path, state }) => (state === 'done' ? [] : [id, path]))
    )
    return downloadedFiles
      .copies()
      .filter(copy => copy.follow || listed.has(copy.id) || listed.has(copy.target))
  }

  *#findCandidates(copy: LocalCopy, query: ParsedQuery): Generator<Candidate[]> {
    const { downloadedFiles, reshares } = this.#ports
    const { id, root } = copy
    const pending = reshares.listsAllFiles(copy)
      ? downloadedFiles.rowsWithState(id, ['pending'], ENTRIES_PER_FILTER)
      : undefined
    if (pending !== undefined && pending.length < ENTRIES_PER_FILTER)
      return yield this.#buildCandidates(copy, pending)
    const mayMatch = wordFilterPredicate(query)
    for (const block of downloadedFiles.rowRanges(id)) {
      const known = this.#filters.get(block)
      if (known?.root === root && !mayMatch(known.filter)) continue
      const all = this.#buildCandidates(copy, downloadedFiles.rowsIn(id, block))
      const filter = known?.root === root ? known.filter : wordFilterOf(all.map(({ entry }) => entry))
      this.#filters.set(block, { root, filter })
      yield mayMatch(filter) ? all.filter(({ row }) => pending === undefined || row.state === 'pending') : []
    }
  }

  #buildCandidates(copy: LocalCopy, rows: readonly DownloadedFileRow[]): Candidate[] {
    return rows.flatMap(row => {
      const isNew = row.placing === row.wanted?.cid
      const { cid, size = 0 } = (isNew ? row.wanted : row.written) ?? {}
      if (!cid || isFolderRow(row) || row.state === 'edited') return []
      const path = listedPathOf(copy, row)
      const name = basename(path)
      const entry: ListedEntry = { cid, name, path, size, mime: this.#ports.mimeOf(name), modified: Infinity }
      if (isPrivateCopy(copy) || (!isNew && row.origin !== 'public')) entry.restricted = true
      return { row, entry }
    })
  }

  /**
   * Returns the candidates that are unchanged on disk, with their actual size and date. Undefined if the disk
   * times out.
   */
  async #statCandidates(
    { id, root }: LocalCopy,
    candidates: readonly Candidate[]
  ): Promise<ListedEntry[] | undefined> {
    if (candidates.length === 0) return []
    const { destinations, clock, stopped, onError } = this.#ports
    using limit = timeLimit(clock, DISK_TIMEOUT_MS, stopped)
    const checks = candidates.map(async ({ row, entry }) => {
      const written = row.written?.cid === entry.cid ? row.written : null
      const path = join(root, savedPathOf(row))
      // Only a running download vouches for a file that it has placed but not yet recorded.
      const isTrusted = written === null && destinations.isWriting(id)
      const expected = { written, size: isTrusted || written ? undefined : entry.size }
      const found = await inspectPath(path, expected, this.#ports, limit.signal).catch(onError)
      if (typeof found !== 'object' || (!isTrusted && found.content?.cid !== entry.cid)) return []

      return { ...entry, size: found.stats.size, modified: Math.round(found.stats.mtimeMs) }
    })
    return (await abortable(Promise.all(checks), limit.signal).catch(onError))?.flat()
  }
}

export function listedPathOf({ isFolder, root }: LocalCopy, row: DownloadedFileRow): string {
  return `${isFolder ? `${basename(root)}/` : ''}${savedPathOf(row)}`.replace(/\/$/, '').normalize()
}

/** Returns the entry as the index records it, with an unknown date, if the file has been written. */
function asRecorded({ row, entry }: Candidate): ListedEntry[] {
  return row.written?.cid === entry.cid ? [{ ...entry, modified: 0 }] : []
}

function pathsOf(copy: LocalCopy, row: DownloadedFileRow): Pick<IntactItem, 'path' | 'absolute'> {
  return { path: listedPathOf(copy, row), absolute: join(copy.root, savedPathOf(row)) }
}
