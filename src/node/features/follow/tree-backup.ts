/**
 * A backup of a follow's directory nodes. If the index is lost, the backup identifies which files on disk are
 * the author's.
 */
import { join, relative, sep } from 'node:path'
import type { DownloadsOptions } from '../../files/download/download-ports.ts'
import {
  type DownloadedFileRow,
  type LocalCopy,
  newRow,
  pathKey
} from '../../files/downloaded-files/downloaded-file-index.ts'
import type { FolderStore } from '../../network/local-content/ports.ts'
import { verifyFolder } from '../../network/local-content/verified-folder.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import type { SavedFollow } from './ports.ts'

const CONCURRENT_FILES = 32

export interface BackupPorts extends Pick<DownloadsOptions, 'files' | 'downloadedFiles' | 'onError'> {
  folders: FolderStore
}

/**
 * Storage errors only make a later recovery less precise, so the methods report them instead of rejecting.
 */
export class TreeBackup {
  readonly #saved: SavedFollow
  readonly #ports: BackupPorts
  readonly #key: string
  #cid: string | undefined

  constructor(saved: SavedFollow, ports: BackupPorts) {
    this.#saved = saved
    this.#ports = ports
    this.#key = `follow.${saved.id}`
  }

  /**
   * Saves the directory nodes. The cost grows with the size of the folder, so do not call this method for
   * every version.
   */
  async save({ id, cid }: LocalCopy): Promise<void> {
    const { folders, downloadedFiles, onError } = this.#ports
    if (cid === this.#cid) return
    try {
      await folders.save(this.#key, downloadedFiles.allNodes(id))
      this.#cid = cid
    } catch (error) {
      onError(error)
    }
  }

  async remove(): Promise<void> {
    await this.#ports.folders.remove(this.#key).catch(this.#ports.onError)
  }

  /**
   * Returns a row for each file that is still at its path. The next update hashes the file, and adopts it
   * only if the cid matches.
   */
  async rows(signal: AbortSignal): Promise<DownloadedFileRow[]> {
    const { files, onError } = this.#ports
    const { path: root, conflicts } = this.#saved
    const savedAsByPath = new Map(conflicts.map(({ path, savedAs }) => [path, savedAs]))
    const listed = (await this.#loadBackedUpFiles().catch(onError)) ?? []
    const all = listed.map(({ path: source, cid }): DownloadedFileRow => {
      const path = source.split('/').map(files.safeName).join('/')
      const savedAs = savedAsByPath.get(join(root, path))
      return {
        ...newRow(source, path),
        savedAs: savedAs == null ? null : relative(root, savedAs).replaceAll(sep, '/'),
        placing: cid
      }
    })
    // Skip names that collide on some file systems: one of the files got a numbered name, and the backup does
    // not record which.
    const distinct = Map.groupBy(all, ({ path }) => pathKey(path))
      .values()
      .flatMap(same => (same.length === 1 ? same : []))
    const rows: DownloadedFileRow[] = []
    await forEachLimit([...distinct], CONCURRENT_FILES, async row => {
      signal.throwIfAborted()
      if ((await files.lstat(join(root, row.path)).catch(onError))?.kind === 'file') rows.push(row)
    })
    return rows
  }

  async #loadBackedUpFiles(): Promise<Array<{ path: string; cid: string }>> {
    const nodes = await this.#ports.folders.load(this.#key)
    const [cid] = nodes?.keys() ?? []
    return nodes === undefined || cid === undefined ? [] : (await verifyFolder(cid, nodes)).files
  }
}
