/**
 * Compresses answers of the file protocol with zstd, on Node's thread pool.
 */
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { encodeFileMessage } from '../../../wire/file-message.ts'
import { MAX_UNPACKED_BYTES } from '../../../wire/limits.ts'
import { frame } from '../streams.ts'

/** Less fits into one packet anyway. */
const MIN_BYTES = 1024
/** Compression has to save a twentieth. */
const MAX_RATIO = 0.95
/** Bytes whose entropy is measured first, to recognize media, archives and ciphertext at almost no cost. */
const SAMPLE_BYTES = 4 * 1024
const LEVEL = 5
/** A window of 2 MiB holds the largest message. */
const MAX_WINDOW_LOG = 21

/** Whole answers as one `packed` message; undefined when that would not be smaller. */
export async function pack(id: number, parts: readonly Uint8Array[]): Promise<Uint8Array[] | undefined> {
  const unpacked = parts.reduce((sum, { length }) => sum + length, 0)
  if (unpacked < MIN_BYTES || unpacked > MAX_UNPACKED_BYTES) return undefined
  if (!mayShrink(parts, unpacked)) return undefined
  const answers = parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts)
  const packed = await promisify(zlib.zstdCompress)(answers, {
    pledgedSrcSize: unpacked,
    chunkSize: unpacked,
    params: { [zlib.constants.ZSTD_c_compressionLevel]: LEVEL }
  })
  if (packed.length > MAX_RATIO * unpacked) return undefined
  return [frame(encodeFileMessage({ type: 'packed', id, length: packed.length, unpacked })), packed]
}

/** @throws unless the result has exactly `unpacked` bytes; it never takes more memory than that */
export async function unpack(packed: Uint8Array, unpacked: number): Promise<Uint8Array> {
  const answers = await promisify(zlib.zstdDecompress)(packed, {
    maxOutputLength: unpacked,
    chunkSize: Math.max(zlib.constants.Z_MIN_CHUNK, unpacked + 1),
    params: { [zlib.constants.ZSTD_d_windowLogMax]: MAX_WINDOW_LOG }
  })
  if (answers.length !== unpacked) throw new RangeError(`${answers.length} bytes instead of ${unpacked}`)
  return answers
}

/** Estimates the entropy from evenly spaced bytes. Small messages are always tried. */
function mayShrink(parts: readonly Uint8Array[], bytes: number): boolean {
  // Odd, so that it does not keep hitting the same byte of fixed-size records.
  const step = Math.floor(bytes / SAMPLE_BYTES) | 1
  if (step <= 3) return true
  const counts = new Uint16Array(256)
  let at = 0
  for (const part of parts) {
    for (; at < part.length; at += step) counts[part[at] as number]!++
    at -= part.length
  }
  const total = Math.ceil(bytes / step)
  const bits = counts.reduce((sum, count) => sum + (count && count * Math.log2(total / count)), 0)
  return bits < MAX_RATIO * 8 * total
}
