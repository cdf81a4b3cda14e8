/**
 * Writes uploaded files, which arrive as a stream, often of unknown length.
 */

import { randomBytes } from 'node:crypto'
import { dirname, join } from 'node:path'
import { safeName } from '../../../content/safe-name.ts'
import { badInputError, NodeError } from '../../../node/api/errors.ts'
import type { FileWriter } from '../../../node/features/receive/incoming-files.ts'
import { open, statfs, unlink } from '../../os/user-fs.ts'
import { diskError } from '../common/disk-error.ts'
import { ensureFolder } from '../common/sync-folder.ts'
import { finalizeFile } from './finalize-file.ts'
import { faultIfDiskFull } from './free-space-check.ts'
import type { MountedDisks } from './mounted-disks.ts'
import { partPath } from './part-file.ts'

/**
 * Bytes written between free space checks. Each check requires space for this many more bytes, or for the
 * rest of the file.
 */
const SPACE_CHECK_BYTES = 64 * 1024 * 1024

/**
 * @param self - this node's peer id, used in part file names so that the node can find its leftovers after a
 * crash
 */
export function uploadedFileWriter(self: string, disks?: MountedDisks): FileWriter {
  return {
    async write(file) {
      const { folder, names, size, signal } = file
      const target = join(folder, ...names.map(name => safeName(name)))
      // The part file is written outside the shared folder, so that an incomplete file is never shared.
      const part = newPartPath(join(dirname(folder), safeName(names.at(-1) as string)), self)
      try {
        await disks?.checkMounted(folder)
        await ensureFolder(dirname(target))
        await checkFreeSpace(folder, size ?? 0)
        const written = await writePartFile(part, file)
        const { path } = await finalizeFile(part, target, 'rename')
        return { path, size: written }
      } catch (error) {
        await unlink(part).catch(() => undefined)
        signal.throwIfAborted()
        throw diskError(error, 'write', target)
      }
    }
  }
}

export function newPartPath(target: string, self: string): string {
  return partPath(target, `${randomBytes(6).toString('hex')}_${self.slice(-4)}`)
}

/**
 * Creates and syncs a part file. @returns its size @throws NodeError `bad-input` if that differs from `size`
 */
export async function writePartFile(
  path: string,
  { folder, bytes, size = Infinity, signal }: Omit<Parameters<FileWriter['write']>[0], 'names'>
): Promise<number> {
  await using file = await open(path, 'wx')
  let written = 0
  let writtenAtLastCheck = 0
  for await (const chunk of bytes) {
    signal.throwIfAborted()
    if (written - writtenAtLastCheck >= SPACE_CHECK_BYTES) {
      await checkFreeSpace(folder, Math.min(SPACE_CHECK_BYTES, size - written))
      writtenAtLastCheck = written
    }
    await file.writeFile(chunk)
    written += chunk.byteLength
    if (written > size) break
  }
  if (size !== Infinity && written !== size)
    throw badInputError('size', `received ${written} of ${size} bytes; send the file again`)
  await file.sync()
  return written
}

export async function checkFreeSpace(folder: string, bytes: number): Promise<void> {
  const fault = faultIfDiskFull(folder, bytes, await statfs(folder))
  if (fault !== undefined) throw new NodeError(fault)
}
