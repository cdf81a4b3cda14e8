/**
 * Lists the files that the creator of an inbox has received from a member, and tells which of them the member
 * has withdrawn.
 */

import { join } from 'node:path'
import { isHiddenPath } from '../../../base/hidden-name.ts'
import { isLitter } from '../../../base/left-behind.ts'
import { type GroupFolder, MAX_LISTED_RECEIVED_FILES } from '../../api/group-folder-shapes.ts'
import {
  type DownloadedFileRow,
  fromPortableRow,
  isFolderRow,
  type PortableRow,
  pathKey,
  savedPathOf,
  type WrittenContent
} from '../../files/downloaded-files/downloaded-file-index.ts'
import { entriesIn } from '../../files/saving/local-changes.ts'
import { inspectPath, isIntact } from '../../files/saving/on-disk.ts'
import { isWithdrawn } from '../../files/saving/withdrawn-files.ts'
import type { GroupFolderPorts, SavedGroupFolder, Subfolder } from './folder-ports.ts'

type Received = NonNullable<GroupFolder['members'][number]['received']>
type Ports = Pick<GroupFolderPorts, 'downloadedFiles' | 'files' | 'clock' | 'onError'>

type Index = Ports['downloadedFiles']

/** Returns the subfolders of an inbox with the records of their files, for use at another path. */
export function portableSubfolders({ path, subfolders }: SavedGroupFolder, index: Index): Subfolder[] {
  const portable = ({ wanted, written, placing, adoption, ...row }: DownloadedFileRow): PortableRow[] =>
    written ? [{ ...row, cid: written.cid, size: written.size }] : []

  return subfolders.map(each => ({ ...each, files: rowsOf(path, each, index).flatMap(portable) }))
}

/** Reads the downloaded-file index, which outlasts the follow of a member who has left. */
export function rowsOf(inbox: string, { name, files = [] }: Subfolder, index: Index): DownloadedFileRow[] {
  const copy = index.copies({ target: join(inbox, name) }).findLast(({ follow }) => follow !== undefined)
  return copy ? [...index.rows(copy.id)].filter(row => !isFolderRow(row)) : files.map(fromPortableRow)
}

export class ReceivedFileLists {
  readonly #ports: Ports
  /**
   * The content last found in each withdrawn file, by absolute path, so that a file is hashed once after it
   * has changed.
   */
  readonly #contents = new Map<string, WrittenContent>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** @param inbox - the inbox's directory */
  async list(inbox: string, subfolder: Subfolder, signal: AbortSignal): Promise<Omit<Received, 'lastAt'>> {
    const { downloadedFiles, files, onError } = this.#ports
    const root = join(inbox, subfolder.name)
    const known = rowsOf(inbox, subfolder, downloadedFiles)
    const rows = known.filter(row => row.written !== null && row.state !== 'orphan')
    const stats = (await files.lstatAll(rows.map(row => join(root, savedPathOf(row)))).catch(onError)) ?? []

    const all: Received['files'] = []
    for (const [i, row] of rows.entries()) {
      if (stats[i]?.kind !== 'file') continue

      const file = { path: savedPathOf(row), size: (row.written as WrittenContent).size }
      if (!isWithdrawn(row))
        all.push({ ...file, state: 'received', ...(row.state === 'edited' && { isEdited: true }) })
      else if (!(await this.#isEdited(root, row, signal))) all.push({ ...file, state: 'withdrawn' })
    }

    const arriving = known
      .filter(({ written, wanted }) => written === null && wanted !== null)
      .map(savedPathOf)
    const listed = new Set([...all.map(({ path }) => path), ...arriving].map(pathKey))
    const others: string[] = []
    for await (const { path, isFolder } of entriesIn(root, '', this.#ports))
      if (!isFolder && !isHiddenPath(path) && !isLitter(path) && !listed.has(pathKey(path))) others.push(path)

    const rank = ({ state }: Received['files'][number]): number => Number(state === 'received')
    all.sort((a, b) => rank(a) - rank(b) || a.path.localeCompare(b.path))
    return {
      total: all.length,
      withdrawn: all.filter(({ state }) => state === 'withdrawn').length,
      files: all.slice(0, MAX_LISTED_RECEIVED_FILES),
      ...(others.length > 0 && { others: others.sort().slice(0, MAX_LISTED_RECEIVED_FILES) })
    }
  }

  /**
   * Whether the creator has made a withdrawn file her own by editing it. An unreadable file counts as
   * unedited.
   */
  async #isEdited(root: string, row: DownloadedFileRow, signal: AbortSignal): Promise<boolean> {
    const path = join(root, savedPathOf(row))
    const expected = { written: this.#contents.get(path) ?? row.written, size: row.written?.size }
    try {
      const found = await inspectPath(path, expected, this.#ports, signal)
      if (typeof found === 'object' && found.content) this.#contents.set(path, found.content)
      return !isIntact(found, row.written)
    } catch (error) {
      this.#ports.onError(error)
      return false
    }
  }
}
