/**
 * Reads a part of a file.
 */
import { open } from '../../os/user-fs.ts'
import { diskError } from './disk-error.ts'

/** Reads `length` bytes from `position`, or fewer at the end of the file. @throws NodeError `disk` */
export async function readRange(path: string, position: number, length: number): Promise<Uint8Array> {
  try {
    await using file = await open(path)
    const bytes = Buffer.allocUnsafe(length)
    let filled = 0
    while (filled < length) {
      const { bytesRead } = await file.read(bytes, filled, length - filled, position + filled)
      if (bytesRead === 0) break
      filled += bytesRead
    }
    return bytes.subarray(0, filled)
  } catch (error) {
    throw diskError(error, 'read', path)
  }
}
