/**
 * Lists the files that the creator of an inbox has received from a member, and tells which of them the member
 * has withdrawn.
 */

import { join } from 'node:path'
import { type GroupFolder, MAX_LISTED_RECEIVED_FILES } from '../../api/group-folder-shapes.ts'
import {
  type DownloadedFileRow,
  isFolderRow,
  savedPathOf,
  type WrittenContent
} from '../../files/downloaded-files/downloaded-file-index.ts'
import { inspectPath, isIntact } from '../../files/saving/on-disk.ts'
import { isWithdrawn } from '../../files/saving/withdrawn-files.ts'
import type { GroupFolderPorts } from './folder-ports.ts'

type Received = NonNullable<GroupFolder['members'][number]['received']>
type Ports = Pick<GroupFolderPorts, 'downloadedFiles' | 'files' | 'clock' | 'onError'>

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

  /**
   * Reads the downloaded-file index, which outlasts the follow of a member who has left.
   *
   * @param root - the member's subfolder
   */
  async list(root: string, signal: AbortSignal): Promise<Omit<Received, 'lastAt'>> {
    const { downloadedFiles, files, onError } = this.#ports
    const copy = downloadedFiles.copies({ target: root }).findLast(({ follow }) => follow !== undefined)
    const rows = [...(copy ? downloadedFiles.rows(copy.id) : [])].filter(
      row => !isFolderRow(row) && row.written !== null && row.state !== 'orphan'
    )
    const stats = (await files.lstatAll(rows.map(row => join(root, savedPathOf(row)))).catch(onError)) ?? []

    const all: Received['files'] = []
    for (const [i, row] of rows.entries()) {
      if (stats[i]?.kind !== 'file') continue

      const file = { path: savedPathOf(row), size: (row.written as WrittenContent).size }
      if (!isWithdrawn(row)) all.push({ ...file, state: 'received' })
      else if (!(await this.#isEdited(root, row, signal))) all.push({ ...file, state: 'withdrawn' })
    }

    const rank = ({ state }: Received['files'][number]): number => Number(state === 'received')
    all.sort((a, b) => rank(a) - rank(b) || a.path.localeCompare(b.path))
    return {
      total: all.length,
      withdrawn: all.filter(({ state }) => state === 'withdrawn').length,
      files: all.slice(0, MAX_LISTED_RECEIVED_FILES)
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
