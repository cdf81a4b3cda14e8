/**
 * Compresses responses of the file protocol with zstd, on Node's thread pool.
 */
import { promisify } from 'node:util'
import zlib from 'node:zlib'
import { encodeFileMessage } from '../../../wire/file-message.ts'
import { MAX_UNPACKED_BYTES } from '../../../wire/limits.ts'
import { trackBackgroundWork } from '../../os/background-work.ts'
import { encodeFrame } from '../streams.ts'

/** Smaller responses are not compressed, because they fit into one packet anyway. */
const MIN_BYTES = 1024
/** Compression must save at least 5%. */
const MAX_RATIO = 0.95
/**
 * The number of bytes sampled to estimate entropy before compressing, which detects media, archives and
 * ciphertext at almost no cost.
 */
const SAMPLE_BYTES = 4 * 1024
const LEVEL = 5
/** The base-2 logarithm of zstd's maximum window size: 2 MiB, which holds the largest message. */
const MAX_WINDOW_LOG = 21

/**
 * Compresses complete responses into one `packed` message. Returns undefined if they are too small or too
 * large, or would not shrink enough.
 */
export async function compressResponses(
  id: number,
  parts: readonly Uint8Array[]
): Promise<Uint8Array[] | undefined> {
  const unpacked = parts.reduce((sum, { length }) => sum + length, 0)
  if (unpacked < MIN_BYTES || unpacked > MAX_UNPACKED_BYTES) return undefined
  if (!mayShrink(parts, unpacked)) return undefined
  const responses = parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts)
  const packing = promisify(zlib.zstdCompress)(responses, {
    pledgedSrcSize: unpacked,
    chunkSize: unpacked,
    params: { [zlib.constants.ZSTD_c_compressionLevel]: LEVEL }
  })
  const packed = await trackBackgroundWork(packing)
  if (packed.length > MAX_RATIO * unpacked) return undefined
  return [encodeFrame(encodeFileMessage({ type: 'packed', id, length: packed.length, unpacked })), packed]
}

/**
 * Decompresses a `packed` message into at most `unpacked` bytes of memory.
 *
 * @throws unless the result has exactly `unpacked` bytes
 */
export async function decompressResponses(packed: Uint8Array, unpacked: number): Promise<Uint8Array> {
  const unpacking = promisify(zlib.zstdDecompress)(packed, {
    maxOutputLength: unpacked,
    chunkSize: Math.max(zlib.constants.Z_MIN_CHUNK, unpacked + 1),
    params: { [zlib.constants.ZSTD_d_windowLogMax]: MAX_WINDOW_LOG }
  })
  const responses = await trackBackgroundWork(unpacking)
  if (responses.length !== unpacked) throw new RangeError(`${responses.length} bytes instead of ${unpacked}`)
  return responses
}

/**
 * Whether compression is worth trying, judging by the entropy of evenly spaced bytes. Always true for small
 * messages.
 */
function mayShrink(parts: readonly Uint8Array[], bytes: number): boolean {
  // The step is odd, so that the samples do not always hit the same byte of fixed-size records.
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
