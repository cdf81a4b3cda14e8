/**
 * The trash for files that folder updates replace or remove: `.p2pnode-trash/TIME/PATH`. An ignore file keeps
 * it out of shares and `p2pnode send` transfers.
 */

import { dirname, join, relative, sep } from 'node:path'
import { conflictError } from '../../../node/api/errors.ts'
import type { ReplacedFile, Trash } from '../../../node/files/saving/ports.ts'
import {
  expiredFiles,
  MAX_TRASH_BYTES,
  TRASH_FOLDER,
  type TrashedFile
} from '../../../node/files/saving/trash-rules.ts'
import { exists, lstat, readdir, rmdir, unlink, writeFile } from '../../os/user-fs.ts'
import { diskError, isMissing } from '../common/disk-error.ts'
import { createNewFolder, ensureFolderDurably, syncFolder } from '../common/sync-folder.ts'
import { PRIVATE_FOLDER_MODE } from './file-attributes.ts'
import type { WriteThread } from './write-thread.ts'

/** ISO 8601 without colons, which Windows does not allow. */
const TIMESTAMP = /^(\d{4}-\d\d-\d\dT\d\d)(\d\d)(\d\d\.\d{3}Z)$/

/**
 * A trash with more files than this is listed at most once in `RELIST_MS`, so that it does not slow every
 * folder update down.
 */
const SMALL_TRASH_FILES = 32
const RELIST_MS = 10 * 60_000

export class DiskTrash implements Trash {
  /** The time and total size of the last listing of each large trash, by root. */
  readonly #listed = new Map<string, { at: number; bytes: number }>()
  /** The last measurement of each large trash, by root. Each update changes the trash's mtime. */
  readonly #measured = new Map<string, { at: number; mtimeMs: number; files: number; bytes: number }>()
  readonly #thread: WriteThread

  constructor(thread: WriteThread) {
    this.#thread = thread
  }

  async prepare(root: string, path: string, { at, size }: { at: number; size: number }): Promise<string> {
    const trash = join(root, TRASH_FOLDER)
    const to = join(trash, new Date(at).toISOString().replaceAll(':', ''), relative(root, path))
    try {
      await create(trash)
      await ensureFolderDurably(dirname(to))
      if (await exists(to)) return await this.prepare(root, path, { at: at + 1, size })
      const listed = this.#listed.get(root)
      if (listed !== undefined) listed.bytes += size
      return to
    } catch (error) {
      throw diskError(error, 'write', to)
    }
  }

  async add(root: string, path: string, old: ReplacedFile): Promise<boolean> {
    try {
      if (!(await this.#thread.applyChange('remove', path, old, old.trashed))) return false
      await syncFolder(dirname(old.trashed))
      await removeEmptyFolders(dirname(path), root)
      return true
    } catch (error) {
      throw diskError(error, 'write', old.trashed)
    }
  }

  async restore(trashed: string, path: string): Promise<string> {
    return await this.#thread.applyChange('restore', trashed, path)
  }

  async prune(root: string, now: number, currentAt: number): Promise<number> {
    const trash = join(root, TRASH_FOLDER)
    const { at = -Infinity, bytes = 0 } = this.#listed.get(root) ?? {}
    // Reuses the cached size only well below the trash's size limit, because near the limit it has to be
    // exact.
    if (Math.abs(now - at) < RELIST_MS && bytes < MAX_TRASH_BYTES / 2) return bytes
    this.#listed.delete(root)
    try {
      if (!(await lstat(trash)).isDirectory()) return 0
      const files = await listFiles(trash)
      const old = expiredFiles(files, now, currentAt)
      for (const { absolute } of old) {
        await unlink(absolute)
        await removeEmptyFolders(dirname(absolute), trash)
      }
      const left = bytesOf(files) - bytesOf(old)
      if (files.length > SMALL_TRASH_FILES) this.#listed.set(root, { at: now, bytes: left })
      return left
    } catch (error) {
      if (isMissing(error)) return 0
      throw diskError(error, 'delete', trash)
    }
  }

  async measure(root: string, now: number): Promise<{ files: number; bytes: number }> {
    const trash = join(root, TRASH_FOLDER)
    try {
      const stats = await lstat(trash)
      const known = this.#measured.get(root)
      if (known?.mtimeMs === stats.mtimeMs && Math.abs(now - known.at) < RELIST_MS)
        return { files: known.files, bytes: known.bytes }

      const files = stats.isDirectory() ? await listFiles(trash) : []
      const usage = { files: files.length, bytes: bytesOf(files) }
      if (usage.files > SMALL_TRASH_FILES)
        this.#measured.set(root, { at: now, mtimeMs: stats.mtimeMs, ...usage })
      return usage
    } catch (error) {
      if (isMissing(error)) return { files: 0, bytes: 0 }
      throw diskError(error, 'read', trash)
    }
  }
}

async function create(trash: string): Promise<void> {
  await createNewFolder(trash, PRIVATE_FOLDER_MODE)
  if (!(await lstat(trash)).isDirectory())
    throw conflictError(
      `${trash} is not a folder; move or rename it so that p2pnode can create its trash folder there`,
      'not-a-folder'
    )
  await writeFile(join(trash, '.p2pignore'), '*\n')
}

/** Removes `folder` and its ancestors while they are empty, up to but excluding `root`. */
async function removeEmptyFolders(folder: string, root: string): Promise<void> {
  for (let at = folder; at.length > root.length && (await readdir(at)).length === 0; at = dirname(at))
    await rmdir(at)
}

/**
 * Lists the trashed files. Skips files outside a timestamp folder, because a folder update did not put them
 * there.
 */
async function listFiles(trash: string): Promise<Array<TrashedFile & { absolute: string }>> {
  const files: Array<TrashedFile & { absolute: string }> = []
  for (const entry of await readdir(trash, { recursive: true, withFileTypes: true })) {
    const absolute = join(entry.parentPath, entry.name)
    const [stamp = '', ...names] = relative(trash, absolute).split(sep)
    const at = TIMESTAMP.test(stamp) ? Date.parse(stamp.replace(TIMESTAMP, '$1:$2:$3')) : Number.NaN
    if (entry.isFile() && at > 0)
      files.push({ absolute, path: names.join(sep), at, size: (await lstat(absolute)).size })
  }
  return files
}

function bytesOf(files: readonly TrashedFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0)
}
