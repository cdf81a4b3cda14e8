/**
 * Text files as people save them: UTF-8, UTF-16 with its mark (PowerShell 5, Notepad) or Windows-1252, with any line ends.
 */
import { isUtf8 } from 'node:buffer'
import { createReadStream } from 'node:fs'

const MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' }

/** @throws Error when the file is larger than `maxBytes`. No more than that is read, even from a pipe or a device. */
export async function readText(path: string, maxBytes = Number.POSITIVE_INFINITY): Promise<string> {
  const bytes = Buffer.concat(await Array.fromAsync(createReadStream(path, { end: maxBytes })))
  if (bytes.length > maxBytes) throw new Error(`it is larger than the limit of ${maxBytes / 1_024} KiB`)
  const encoding = MARKS[bytes.toString('hex', 0, 2)] ?? (isUtf8(bytes) ? 'utf-8' : 'windows-1252')
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n')
}
