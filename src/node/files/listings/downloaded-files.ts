/**
 * The files that finished downloads wrote, whether or not they are shared. Their targets have the form
 * `download:ID/PATH`.
 */

import { basename, join } from 'node:path'
import type { Clock } from '../../../base/ports.ts'
import { parseQueryOrTarget } from '../../../typed/parse-target.ts'
import type { ListedEntry } from '../../../wire/entry.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { Content } from '../../api/api.ts'
import { NodeError } from '../../api/errors.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { Downloads } from '../download/downloads.ts'
import {
  type DownloadedFileIndex,
  type DownloadedFileRow,
  isFolderRow,
  savedPathOf
} from '../downloaded-files/downloaded-file-index.ts'
import type { Reshares } from '../reshare/reshares.ts'
import { inspectPath, isIntact } from '../saving/on-disk.ts'
import { originOf } from '../saving/origins.ts'
import type { PartFiles } from '../saving/ports.ts'

const CONCURRENT_STATS = 16

export interface DownloadedFilesPorts {
  downloads: Pick<Downloads, 'finishedDownload' | 'list' | 'internalCopyIds'>
  reshares: Pick<Reshares, 'listsAllFiles'>
  downloadedFiles: DownloadedFileIndex
  files: Pick<PartFiles, 'lstat' | 'manifestOf' | 'readBlock'>
  clock: Clock
  stopped: AbortSignal
  mimeOf(name: string, size?: number): string
  onError(error: unknown): void
}

interface DownloadedFile {
  row: DownloadedFileRow
  /** The absolute path. */
  path: string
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
  readonly #ports: DownloadedFilesPorts

  constructor(ports: DownloadedFilesPorts) {
    this.#ports = ports
  }

  /**
   * @param uneditedOnly - omit edited files, which belong to the owner and are hidden from other accounts
   * @throws NodeError `not-found`
   */
  async entries(id: string, uneditedOnly: boolean): Promise<ListedEntry[]> {
    const entries: ListedEntry[] = []
    const files = this.#filesOf(id, uneditedOnly, copy => this.#ports.downloadedFiles.rows(copy))
    await forEachLimit(files, CONCURRENT_STATS, async file => {
      const current = await this.#inspectFile(file, uneditedOnly)
      const [path, name] = [savedPathOf(file.row), basename(file.path)]
      if (current !== undefined)
        entries.push({ ...current, name, path, mime: this.#ports.mimeOf(name, current.size) })
    })
    return entries
  }

  /** @throws NodeError `not-found` */
  async open({ id, path }: LocalTarget, uneditedOnly: boolean): Promise<Content> {
    const { files, mimeOf } = this.#ports
    const found = this.#filesOf(id, uneditedOnly, copy => this.#ports.downloadedFiles.rowsAt(copy, path))
    const file = found.find(({ row }) => savedPathOf(row) === path)
    const changedError = new NodeError({
      code: 'not-found',
      message: `${path} was changed or removed after its download`
    })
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

  /** @param isGuest - omit later updates and pre-existing files, which may be private */
  #filesOf(
    id: string,
    isGuest: boolean,
    rowsOf: (copy: string) => Iterable<DownloadedFileRow>
  ): DownloadedFile[] {
    const { record, copy } = this.#ports.downloads.finishedDownload(id)
    if (copy === undefined || (isGuest && copy.cid !== record.cid)) return []
    const origin = originOf(record)
    return [...rowsOf(copy.id)]
      .filter(
        row =>
          row.written !== null && !row.isUsers && !isFolderRow(row) && (!isGuest || row.origin === origin)
      )
      .map(row => ({ row, path: join(copy.root, savedPathOf(row)) }))
  }
}
