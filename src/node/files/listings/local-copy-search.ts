/**
 * Finds the downloaded files that no public share lists, for the owner's searches.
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

/** After waiting this long for a disk, a search uses the recorded state of the files. */
export const DISK_TIMEOUT_MS = 2_000
const CONCURRENT_FILES = 16

/** A possible match. The entry's date is not known yet, and the size of a new file is an estimate. */
interface Candidate {
  row: DownloadedFileRow
  entry: ListedEntry
}

interface IntactFile {
  /** The path that search results show. */
  path: string
  open(): BlockReader
}

export class LocalCopySearch {
  readonly #ports: DownloadedFilesPorts
  /** The word filter of each range of index rows. It is valid for one root folder, because it includes the root's name. */
  readonly #filters = new WeakMap<RowRange, { root: string; filter: WordFilter }>()

  constructor(ports: DownloadedFilesPorts) {
    this.#ports = ports
  }

  /** Yields the matches in each range of index rows, and an empty array for a range without matches. */
  async *matchingEntries(query: ParsedQuery): AsyncGenerator<ListedEntry[]> {
    let hasDiskTimedOut = false
    for (const copy of this.#listSearchableCopies())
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

  /** Finds unchanged downloaded files outside the public shares, by cid. Never rejects. */
  async findIntact(cids: readonly string[]): Promise<Map<string, IntactFile>> {
    const { placed, reshares, downloads, files, clock, stopped, onError } = this.#ports
    using limit = timeLimit(clock, DISK_TIMEOUT_MS, stopped)
    const intact = new Map<string, IntactFile>()
    const check = async (): Promise<void> => {
      const internal = downloads.internalCopyIds()
      const ids = placed
        .copies()
        .flatMap(copy => (reshares.isPublic(copy) || internal.has(copy.id) ? [] : copy.id))
      await forEachLimit(placed.findCids(ids, cids), CONCURRENT_FILES, async ({ copy, row }) => {
        limit.signal.throwIfAborted()
        const absolute = join(copy.root, savedPathOf(row))
        const found = await inspectPath(absolute, row, this.#ports, limit.signal)
        if (!isIntact(found, row.written)) return
        const open = (): BlockReader => ({
          name: basename(absolute),
          manifest: manifestOf(found.content),
          read: block => files.readBlock(absolute, block),
          close: () => undefined
        })
        intact.set(found.content.cid, { path: listedPathOf(copy, row), open })
      })
    }
    await abortable(check(), limit.signal).catch(onError)
    return intact
  }

  /** Returns the local copies to search. Finished downloads are excluded, and can be found only through their reshares. */
  #listSearchableCopies(): LocalCopy[] {
    const { placed, downloads } = this.#ports
    const listed = new Set(
      downloads.list().flatMap(({ id, path, state }) => (state === 'done' ? [] : [id, path]))
    )
    return placed.copies().filter(copy => copy.follow || listed.has(copy.id) || listed.has(copy.target))
  }

  *#findCandidates(copy: LocalCopy, query: ParsedQuery): Generator<Candidate[]> {
    const { placed, reshares } = this.#ports
    const { id, root } = copy
    const pending = reshares.isPublic(copy)
      ? placed.rowsWithState(id, ['pending'], ENTRIES_PER_FILTER)
      : undefined
    if (pending !== undefined && pending.length < ENTRIES_PER_FILTER)
      return yield this.#buildCandidates(copy, pending)
    const mayMatch = wordFilterPredicate(query)
    for (const block of placed.rowRanges(id)) {
      const known = this.#filters.get(block)
      if (known?.root === root && !mayMatch(known.filter)) continue
      const all = this.#buildCandidates(copy, placed.rowsIn(id, block))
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

  /** Returns the candidates that exist on disk, with their actual size and date. Undefined if the disk times out. */
  async #statCandidates(
    { root }: LocalCopy,
    candidates: readonly Candidate[]
  ): Promise<ListedEntry[] | undefined> {
    if (candidates.length === 0) return []
    const { files, clock, stopped, onError } = this.#ports
    using limit = timeLimit(clock, DISK_TIMEOUT_MS, stopped)
    const checks = candidates.map(async ({ row, entry }) => {
      const stats = await files.lstat(join(root, savedPathOf(row))).catch(onError)
      return stats?.kind === 'file' ? { ...entry, size: stats.size, modified: Math.round(stats.mtimeMs) } : []
    })
    return (await abortable(Promise.all(checks), limit.signal).catch(onError))?.flat()
  }
}

function listedPathOf({ isFolder, root }: LocalCopy, row: DownloadedFileRow): string {
  return `${isFolder ? `${basename(root)}/` : ''}${savedPathOf(row)}`.normalize()
}

/** Returns the entry as the index records it, with an unknown date, if the file has been written. */
function asRecorded({ row, entry }: Candidate): ListedEntry[] {
  return row.written?.cid === entry.cid ? [{ ...entry, modified: 0 }] : []
}
