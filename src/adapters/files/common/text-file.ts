/**
 * Reads user-edited text files: UTF-8, UTF-16 with a byte order mark (PowerShell 5, Notepad) or Windows-1252,
 * with any line endings.
 */
import { isUtf8 } from 'node:buffer'
import { createReadStream } from 'node:fs'
import { inRequestOrder } from '../../os/background-work.ts'

const BYTE_ORDER_MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' }

/**
 * Reads and decodes a text file.
 * @throws Error if it is larger than `maxBytes`. Reading stops at the limit, even for a pipe or a device.
 */
export async function readText(path: string, maxBytes = Number.POSITIVE_INFINITY): Promise<string> {
  const bytes = Buffer.concat(
    await inRequestOrder(Array.fromAsync(createReadStream(path, { end: maxBytes })))
  )
  if (bytes.length > maxBytes) throw new Error(`it is larger than the limit of ${maxBytes / 1_024} KiB`)
  const encoding = BYTE_ORDER_MARKS[bytes.toString('hex', 0, 2)] ?? (isUtf8(bytes) ? 'utf-8' : 'windows-1252')
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n')
}
