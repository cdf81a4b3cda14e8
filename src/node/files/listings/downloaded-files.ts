/**
 * The files of finished downloads and saved folders, whether or not they are shared. Their targets have the
 * form `download:ID/PATH`.
 */

import { basename, join } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import { parseQueryOrTarget } from '../../../typed/parse-target.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { Content } from '../../api/api.ts'
import { notFoundError } from '../../api/errors.ts'
import { isInside, pathInside } from '../../paths.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { Downloads } from '../download/downloads.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  isFolderRow,
  newRow,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import type { Placement } from '../placement/placements.ts'
import type { Reshares } from '../reshare/reshares.ts'
import { entriesIn } from '../saving/local-changes.ts'
import { inspectPath, isIntact } from '../saving/on-disk.ts'
import { fileAudienceOf } from '../saving/origins.ts'
import type { PartFiles, SavingPorts } from '../saving/ports.ts'
import { foldersAbove } from '../share/published-paths.ts'
import type { SavedFiles } from './saved-files.ts'
import type { SavedStates } from './saved-states.ts'

const CONCURRENT_STATS = 16

export interface DownloadedFilesPorts {
  downloads: Pick<Downloads, 'finishedDownload' | 'list' | 'internalCopyIds'>
  reshares: Pick<Reshares, 'listsAllFiles'>
  downloadedFiles: DownloadedFileIndex
  destinations: Pick<SavingPorts['destinations'], 'isWriting'>
  files: Pick<PartFiles, 'lstat' | 'manifestOf' | 'readBlock'>
  clock: Clock
  stopped: AbortSignal
  mimeOf(name: string, size?: number): string
  onError(error: unknown): void
}

interface SavedFolderPorts extends Pick<SavingPorts, 'files' | 'placements'> {
  savedFiles: Pick<SavedFiles, 'partsOf'>
  states: Pick<SavedStates, 'groupsAround'>
  /** Reads a whole file. Undefined unless it is a regular file of that size. */
  readSmallFile(file: { absolute: string; size: number }): Promise<Uint8Array | undefined>
}

interface DownloadedFile {
  row: DownloadedFileRow
  /** The absolute path. */
  path: string
  /** The path in the listing. */
  listed: string
}

/** A file or folder of a finished download, or of a group folder. */
export interface LocalTarget {
  id: string
  path: string
  isGroupFolder?: true
}

export function formatLocalTarget({ id, isGroupFolder }: LocalTarget, path: string): string {
  return `${isGroupFolder ? 'group-folder' : 'download'}:${id}/${path}`
}

export function parseLocalTarget(text: string): LocalTarget | undefined {
  const target = parseQueryOrTarget(text)
  return target.kind === 'download' ? target : undefined
}

export class DownloadedFiles {
  readonly #ports: DownloadedFilesPorts & SavedFolderPorts

  constructor(ports: DownloadedFilesPorts & SavedFolderPorts) {
    this.#ports = ports
  }

  /**
   * @param uneditedOnly - omit edited files, which belong to the owner and are hidden from other accounts
   * @throws NodeError `not-found`
   */
  async entries(id: string, uneditedOnly: boolean): Promise<ListedEntry[]> {
    const entries: ListedEntry[] = []
    const files = await this.#filesOf(id, uneditedOnly, undefined)
    await forEachLimit(files, CONCURRENT_STATS, async file => {
      const current = await this.#inspectFile(file, uneditedOnly)
      const [path, name] = [file.listed, basename(file.path)]
      if (current !== undefined)
        entries.push({ ...current, name, path, mime: this.#ports.mimeOf(name, current.size) })
    })
    return entries
  }

  /** @throws NodeError `not-found` */
  async open({ id, path }: LocalTarget, uneditedOnly: boolean): Promise<Content> {
    const { files, mimeOf } = this.#ports
    const file = (await this.#filesOf(id, uneditedOnly, [path])).find(({ listed }) => listed === path)
    const changedError = notFoundError(`${path} was changed or removed after its download`)
    const first = file && (await this.#inspectFile(file, uneditedOnly))
    if (file === undefined || first === undefined) throw changedError
    const { cid, size } = first
    const check = async (): Promise<DownloadedFile> => {
      if ((await this.#inspectFile(file, uneditedOnly))?.cid !== cid) throw changedError
      return file
    }
    const name = basename(path)
    return {
      cid,
      name,
      size,
      mime: mimeOf(name),
      async *read({ start = 0, end = size } = {}) {
        for (let at = start - (start % BLOCK_BYTES); at < Math.min(end, size); at += BLOCK_BYTES) {
          const bytes = await files.readBlock((await check()).path, at / BLOCK_BYTES)
          yield bytes.subarray(Math.max(0, start - at), end - at)
        }
      },
      close: () => undefined
    }
  }

  /**
   * Reads the files at these listed paths that have one block. The caller must verify their content.
   *
   * @throws NodeError `not-found`
   */
  async readSingleBlocks(
    id: string,
    paths: readonly string[],
    isGuest: boolean
  ): Promise<Map<string, Uint8Array>> {
    const { readSmallFile, onError } = this.#ports
    const wanted = new Set(paths)
    const contents = new Map<string, Uint8Array>()
    const read = async ({ path, listed, row: { written } }: DownloadedFile): Promise<void> => {
      if (!wanted.has(listed) || written === null || written.size > BLOCK_BYTES) return

      const bytes = await readSmallFile({ absolute: path, size: written.size }).catch(onError)
      if (bytes) contents.set(listed, bytes)
    }

    await Promise.all((await this.#filesOf(id, isGuest, paths)).map(read))
    return contents
  }

  /**
   * Returns a file's current cid, size and date. An edited file has no known cid, so its size and date stand
   * in for the cid.
   */
  async #inspectFile(
    { path, row }: DownloadedFile,
    uneditedOnly: boolean
  ): Promise<Pick<ListedEntry, 'cid' | 'size' | 'modified'> | undefined> {
    const found = await inspectPath(path, row, this.#ports, this.#ports.stopped)
    if (found === undefined || found === 'other') return undefined
    const { size, mtimeMs } = found.stats
    const isUnedited = isIntact(found, row.written)
    // Cache the result, because the file is checked again for each block.
    if (isUnedited) row.written = found.content
    const cid = (isUnedited && row.written?.cid) || `${size}-${mtimeMs}`
    return isUnedited || !uneditedOnly ? { cid, size, modified: Math.round(mtimeMs) } : undefined
  }

  /**
   * @param isGuest - omit later updates and pre-existing files, which may be private
   * @param only - the listed paths of the files that are needed
   */
  async #filesOf(
    id: string,
    isGuest: boolean,
    only: readonly string[] | undefined
  ): Promise<DownloadedFile[]> {
    const { downloads, downloadedFiles, placements } = this.#ports
    const saved = isGuest ? undefined : placements.get(id)
    if (saved && saved.kind !== 'file' && downloadedFiles.localCopy(id)?.cid)
      return await this.#filesIn(saved, only)

    const { record, copy } = downloads.finishedDownload(id)
    const placement = isGuest || !copy?.isFolder ? undefined : placements.get(copy.id)
    if (placement !== undefined) return await this.#filesIn(placement, only)
    if (copy === undefined || (isGuest && copy.cid !== record.cid)) return []

    const origin = fileAudienceOf(record)
    return (
      only?.flatMap(path => [...downloadedFiles.rowsAt(copy.id, path)]) ?? [...downloadedFiles.rows(copy.id)]
    )
      .filter(
        row =>
          row.written !== null && !row.isUsers && !isFolderRow(row) && (!isGuest || row.origin === origin)
      )
      .map(row => ({ row, path: join(copy.root, savedPathOf(row)), listed: savedPathOf(row) }))
  }

  /**
   * Returns the files in a saved folder's directory. If that existed before the download, it may be the user's
   * home, so only the paths of the owner's files count.
   */
  async #filesIn(placement: Placement, only: readonly string[] | undefined): Promise<DownloadedFile[]> {
    const { states, savedFiles, downloadedFiles, files } = this.#ports
    const { path: root } = placement
    const [group] = states.groupsAround([placement])
    const parts = group ? savedFiles.partsOf(group) : []

    const rows = new Map<string, DownloadedFileRow>()
    for (const { copy } of parts) {
      const inside = only?.map(path => pathInside(copy.root, join(root, path)))
      const own = inside?.every(Boolean)
        ? [
            ...inside.flatMap(path => [...downloadedFiles.rowsAt(copy.id, path)]),
            ...downloadedFiles.rowsWithState(copy.id, ['conflict'])
          ]
        : downloadedFiles.rows(copy.id)

      for (const row of own)
        if (row.written !== null && !isFolderRow(row))
          for (const path of [join(copy.root, row.path), join(copy.root, savedPathOf(row))])
            if (isInside(root, path)) rows.set(pathInside(root, path), row)
    }

    const listed = new Set(rows.keys())
    const isReachable = async (path: string): Promise<boolean> => {
      const folders = await files.lstatAll(foldersAbove(path).map(each => join(root, each)))
      return !path.split(/[/\\]/).includes('..') && folders.every(each => each?.kind === 'folder')
    }
    for (const start of group?.root.madeFolder ? (only ?? ['']) : []) {
      if (only !== undefined && (listed.has(start) || !(await isReachable(start)))) continue

      for await (const { path, isFolder } of entriesIn(root, start, this.#ports))
        if (!isFolder) listed.add(path)
    }

    return Array.from(listed, each => ({
      row: rows.get(each) ?? newRow(each, each),
      path: join(root, each),
      listed: each
    }))
  }
}
