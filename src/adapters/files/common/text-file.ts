/**
 * Reads user-edited text files, in any encoding and with any line endings.
 */
import { createReadStream } from 'node:fs'
import { inRequestOrder } from '../../os/background-work.ts'

/**
 * Reads and decodes a text file.
 * @throws Error if it is not text, or larger than `maxBytes`. Reading stops at the limit, even for a pipe or
 * a device.
 */
export async function readText(path: string, maxBytes: number): Promise<string> {
  const bytes = Buffer.concat(
    await inRequestOrder(Array.fromAsync(createReadStream(path, { end: maxBytes })))
  )
  if (bytes.length > maxBytes) throw new Error(`it is larger than the limit of ${maxBytes / 1_024} KiB`)

  const { decodeText } = await import('../../../base/decode-text.ts')
  const decoded = await decodeText(bytes)
  if (decoded === undefined) throw new Error('it is not a text file; save it as UTF-8')
  return decoded.text
}
