/**
 * Writes files that come as a stream of unknown origin and, often, of unknown length.
 */

import { randomBytes } from 'node:crypto'
import { dirname, join } from 'node:path'
import { safeName } from '../../../content/safe-name.ts'
import { badInput, NodeError } from '../../../node/api/errors.ts'
import type { FileWriter } from '../../../node/receive/incoming-files.ts'
import { open, statfs, unlink } from '../../os/user-fs.ts'
import { diskError } from '../common/disk-error.ts'
import { ensureFolder } from '../common/sync-folder.ts'
import { freeSpaceFault } from './free-space-check.ts'
import type { MountedDisks } from './mounted-disks.ts'
import { partPath } from './part-file.ts'
import { placeFile } from './place-file.ts'

/** The disk is looked at again after so many bytes, and must have room for as many more, or for the rest. */
const LOOK_BYTES = 64 * 1024 * 1024

/** @param self - PeerId, by which this node finds again what a crash has left */
export function addedFileWriter(self: string, disks?: MountedDisks): FileWriter {
  return {
    async write(file) {
      const { folder, names, size, signal } = file
      const target = join(folder, ...names.map(name => safeName(name)))
      // Beside the shared folder, so that no half a file is ever offered.
      const part = newPartPath(join(dirname(folder), safeName(names.at(-1) as string)), self)
      try {
        await disks?.check(folder)
        await ensureFolder(dirname(target))
        await checkFreeSpace(folder, size ?? 0)
        const written = await writePart(part, file)
        const { path } = await placeFile(part, target, 'rename')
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

/** Creates and syncs a part file. @returns its size @throws NodeError `bad-input` when that is not `size` */
export async function writePart(
  path: string,
  { folder, bytes, size = Infinity, signal }: Omit<Parameters<FileWriter['write']>[0], 'names'>
): Promise<number> {
  await using file = await open(path, 'wx')
  let written = 0
  let looked = 0
  for await (const chunk of bytes) {
    signal.throwIfAborted()
    if (written - looked >= LOOK_BYTES) {
      await checkFreeSpace(folder, Math.min(LOOK_BYTES, size - written))
      looked = written
    }
    await file.writeFile(chunk)
    written += chunk.byteLength
    if (written > size) break
  }
  if (size !== Infinity && written !== size)
    throw badInput('size', `received ${written} of ${size} bytes; send the file again`)
  await file.sync()
  return written
}

export async function checkFreeSpace(folder: string, bytes: number): Promise<void> {
  const fault = freeSpaceFault(folder, bytes, await statfs(folder))
  if (fault !== undefined) throw new NodeError(fault)
}
