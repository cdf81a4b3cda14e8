/**
 * Finds the destination of an upload: an existing file with the same content, or a folder that was created
 * for uploads.
 */

import { basename, dirname, join } from 'node:path'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { numberedName } from '../../../content/safe-name.ts'
import { conflictError } from '../../../node/api/errors.ts'
import { lstat, open, readdir } from '../../os/user-fs.ts'
import { errorCode } from '../common/disk-error.ts'
import { createNewFolder, syncFolder } from '../common/sync-folder.ts'

const MAX_NUMBER = 10_000
const MAX_REMEMBERED = 10_000
const COMPARE_BYTES = 256 * 1024

/**
 * Creates the folders for uploads. An upload never enters a folder that already existed in the receiving
 * folder, because that may be a group folder, the data folder, a symlink, or a folder from which the system
 * runs programs.
 */
export class UploadFolders {
  /** The inode of each top-level folder that was created for uploads, by path. */
  readonly #created = new Map<string, bigint>()

  /**
   * Creates the nested folders `names` inside `inbox`, where missing. A name that is already in use gets a
   * numeric suffix.
   */
  async ensureFolders(
    inbox: string,
    names: readonly string[],
    isReserved: (path: string) => boolean
  ): Promise<string> {
    let folder = inbox
    for (const name of names) folder = await this.#ensureFolder(folder, name, folder === inbox, isReserved)
    return folder
  }

  async #ensureFolder(
    parent: string,
    name: string,
    isTop: boolean,
    isReserved: (path: string) => boolean
  ): Promise<string> {
    for (let number = 1; number <= MAX_NUMBER; number++) {
      const path = join(parent, number === 1 ? name : numberedName(name, number))
      if (isReserved(path)) continue
      const isNew = await createNewFolder(path)
      const stats = await lstat(path, { bigint: true })
      const identity = stats.ino
      if (isNew) await syncFolder(parent)
      if (isNew && isTop) setMostRecent(this.#created, path, identity, MAX_REMEMBERED)
      if (stats.isDirectory() && (!isTop || this.#created.get(path) === identity)) return path
    }
    const message = `${join(parent, name)} already exists, and so do ${MAX_NUMBER} numbered copies`
    throw conflictError(message)
  }
}

/** Finds a file with the same bytes as `part`, at `target` or under a numbered form of that name. */
export async function findDuplicate(
  part: { path: string; size: number },
  target: string,
  options: { signal: AbortSignal; onError(error: unknown): void }
): Promise<string | undefined> {
  const [folder, name] = [dirname(target), basename(target)]
  const names = await readdir(folder).catch(error => {
    if (errorCode(error) !== 'ENOENT') options.onError(error)
    return []
  })
  for (const other of names) {
    const number = /\((\d+)\)[^(]*$/.exec(other)?.[1]
    const forms = number === undefined ? [name] : [name, numberedName(name, Number(number))]
    if (!forms.some(form => caseFoldedPath(form) === caseFoldedPath(other))) continue
    const path = join(folder, other)
    if (await hasSameBytes(part, path, options.signal).catch(options.onError)) return path
  }
  return undefined
}

/** Normalises a path for comparison, because some file systems ignore case and Unicode normalisation. */
export function caseFoldedPath(path: string): string {
  return path.normalize('NFC').toLowerCase()
}

async function hasSameBytes(
  part: { path: string; size: number },
  path: string,
  signal: AbortSignal
): Promise<boolean> {
  const stats = await lstat(path)
  if (!stats.isFile() || stats.size !== part.size) return false
  await using ours = await open(part.path)
  await using theirs = await open(path)
  const [a, b] = [Buffer.alloc(COMPARE_BYTES), Buffer.alloc(COMPARE_BYTES)]
  for (;;) {
    signal.throwIfAborted()
    const [first, second] = await Promise.all([ours.read(a), theirs.read(b)])
    if (!a.subarray(0, first.bytesRead).equals(b.subarray(0, second.bytesRead))) return false
    if (first.bytesRead === 0) return true
  }
}
