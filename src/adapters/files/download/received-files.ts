/**
 * Writes the files that browsers upload to the `receive` command. Part files are recorded in the data folder
 * before they are created, so that they can be found after a crash, whichever folder they are in.
 */

import { createHash } from 'node:crypto'
import { dirname, join } from 'node:path'
import * as z from 'zod'
import { isHiddenName } from '../../../base/hidden-name.ts'
import { blockCount, buildManifest } from '../../../content/index.ts'
import { safeName } from '../../../content/safe-name.ts'
import type { ReceivedFile, ReceivedFiles } from '../../../node/features/receive/receive-ports.ts'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { access, constants, unlink, utimes } from '../../os/user-fs.ts'
import { diskError, isMissing } from '../common/disk-error.ts'
import { JsonList, type StateFileOptions } from '../common/state-files.ts'
import { ensureFolderDurably, syncFolder } from '../common/sync-folder.ts'
import { finalizeFile } from './finalize-file.ts'
import { MarkOfTheWeb } from './mark-of-the-web.ts'
import type { MountedDisks } from './mounted-disks.ts'
import { caseFoldedPath, findDuplicate, UploadFolders } from './upload-destinations.ts'
import { checkFreeSpace, newPartPath, writePartFile } from './uploaded-file.ts'

interface Options extends StateFileOptions {
  self: string
  disks: Pick<MountedDisks, 'checkMounted'>
  onError(error: unknown): void
}

export class DiskReceivedFiles implements ReceivedFiles {
  readonly #options: Options
  readonly #marks = new MarkOfTheWeb()
  readonly #list: JsonList<{ path: string }>
  readonly #writing = new Set<string>()
  readonly #folders = new UploadFolders()
  /**
   * Serialises the final renames by case-folded path, so that two identical uploads that finish together are
   * saved once.
   */
  readonly #placing = new KeyedTaskQueue<string>(1)
  #recorded: Promise<Set<string>> | undefined

  /** @param file - `<data>/receiving.json` */
  constructor(file: string, options: Options) {
    this.#options = options
    const schema = z.object({ path: z.string().endsWith('.part') })
    this.#list = new JsonList(file, { schema }, options)
  }

  /**
   * Returns a safe name for an upload. The name is never hidden, so it cannot be a `.p2pignore` or a shell's
   * startup file.
   */
  safeName(text: string): string {
    const name = safeName(text)
    return isHiddenName(name) ? safeName(`_${name}`) : name
  }

  async prepare(folder: string): Promise<void> {
    try {
      await this.#options.disks.checkMounted(folder)
      await ensureFolderDurably(folder)
      await access(folder, constants.W_OK)
      await checkFreeSpace(folder, 0)
    } catch (error) {
      throw diskError(error, 'write', folder)
    }
  }

  async write(file: ReceivedFile): Promise<{ path: string; size: number; duplicate?: true }> {
    const { folder, subfolders, name, signal } = file
    const target = join(folder, ...subfolders, name)
    // Shares never include a name that ends in `.part`.
    const part = newPartPath(join(folder, name), this.#options.self)
    this.#writing.add(part)
    try {
      await this.prepare(folder)
      await checkFreeSpace(folder, file.size ?? 0)
      await this.#updatePartList(parts => parts.add(part))
      const digests: Uint8Array[] = []
      const size = await writePartFile(part, {
        ...file,
        size: file.size,
        bytes: hashBlocks(file.bytes, digests)
      })
      const { root } = buildManifest(digests.slice(0, blockCount(size)), size)
      const placed = await this.#placing.run(caseFoldedPath(target), () =>
        this.#finalizeUpload(file, { path: part, size }, root)
      )
      return { ...placed, size }
    } catch (error) {
      signal.throwIfAborted()
      // If the disk was unmounted meanwhile, report that instead of the error that it caused.
      await this.#options.disks.checkMounted(folder)
      throw diskError(error, 'write', target)
    } finally {
      this.#writing.delete(part)
      await this.#remove(part).catch(this.#options.onError)
    }
  }

  async #finalizeUpload(
    file: ReceivedFile,
    part: { path: string; size: number },
    cid: string
  ): Promise<{ path: string; duplicate?: true }> {
    const { folder, subfolders, name, modified, signal } = file
    const { onError } = this.#options
    const requestedPath = join(folder, ...subfolders, name)
    const duplicateOf = async (path: string): Promise<string | undefined> => {
      const found = await findDuplicate(part, path, { signal, onError })
      // An equal file under a numbered name does not replace anything.
      return file.replace === undefined || found === path ? found : undefined
    }

    const duplicate = await duplicateOf(requestedPath)
    if (duplicate !== undefined) return { path: duplicate, duplicate: true }
    for (const reason of this.#marks.mark([part.path])) onError(new Error(reason))
    // Sets the modification time before the file is recorded as private, because on some file systems that
    // record includes it.
    if (modified !== undefined) await utimes(part.path, new Date(), new Date(modified)).catch(onError)
    const reserved = new Set((await file.beforeFinalize(part.path, cid)).map(caseFoldedPath))
    const isReserved = (path: string): boolean => reserved.has(caseFoldedPath(path))
    const target = join(await this.#folders.ensureFolders(folder, subfolders, isReserved), name)
    const duplicateAtTarget = target === requestedPath ? undefined : await duplicateOf(target)
    if (duplicateAtTarget !== undefined) return { path: duplicateAtTarget, duplicate: true }

    const replaced = isReserved(target) ? undefined : await file.replace?.(part.path, target)
    const path = replaced ?? (await finalizeFile(part.path, target, 'rename', isReserved)).path
    await syncFolder(dirname(path))
    return { path }
  }

  async removeLeftovers(): Promise<void> {
    const { onError } = this.#options
    for (const part of [...((await this.#load().catch(onError)) ?? [])])
      if (!this.#writing.has(part)) await this.#remove(part).catch(onError)
  }

  /** Deletes a part file and its record. The record is kept while the disk is not mounted. */
  async #remove(part: string): Promise<void> {
    if (!(await this.#load()).has(part)) return
    await unlink(part).catch(async error => {
      if (!isMissing(error)) throw error
      await this.#options.disks.checkMounted(dirname(part))
    })
    await this.#updatePartList(parts => parts.delete(part))
  }

  async #updatePartList(change: (parts: Set<string>) => void): Promise<void> {
    const parts = await this.#load()
    change(parts)
    await this.#list.save([...parts].map(path => ({ path })))
  }

  #load(): Promise<Set<string>> {
    this.#recorded ??= this.#list.load().then(
      parts => new Set(parts.map(({ path }) => path)),
      error => {
        this.#recorded = undefined
        throw error
      }
    )
    return this.#recorded
  }
}

/**
 * Passes the stream through, and appends the digest of each block to `digests`. The last digest covers the
 * remainder, which may be empty.
 */
async function* hashBlocks(
  bytes: AsyncIterable<Uint8Array>,
  digests: Uint8Array[]
): AsyncGenerator<Uint8Array> {
  let hash = createHash('sha256')
  let missing = BLOCK_BYTES
  for await (const chunk of bytes) {
    for (let at = 0; at < chunk.length;) {
      const slice = chunk.subarray(at, at + missing)
      hash.update(slice)
      at += slice.length
      missing -= slice.length
      if (missing > 0) continue
      digests.push(hash.digest())
      hash = createHash('sha256')
      missing = BLOCK_BYTES
    }
    yield chunk
  }
  digests.push(hash.digest())
}
