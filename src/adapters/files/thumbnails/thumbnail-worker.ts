/**
 * Child process: creates thumbnails with libvips, compiled to WebAssembly.
 */
import type Vips from 'wasm-vips'
import { hasThumbnail } from '../../../base/covers.ts'
import { SIGNATURE_BYTES, typeBySignature } from '../../../base/file-types.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { THUMBNAIL_LIMITS } from '../../../wire/thumbnail-message.ts'
import type { DecodeRequest, DecoderMessage } from './thumbnail-process.ts'

/** The maximum number of blocks read from a picture, and from the parts of a track that hold its tags. */
const MAX_BLOCKS = { picture: 40, track: 18 }
const LOADERS = ['Jpeg', 'Png', 'Webp', 'Nsgif']
/**
 * Pixel limits. A baseline JPEG is downscaled while it is read; any other picture may be held in memory
 * completely.
 */
const MAX_PIXELS = { streamed: 210e6, whole: 40e6 }
/** JPEG qualities, tried in order until the thumbnail is small enough. */
const QUALITIES = [80, 65, 45, 25, 10]
/** libvips settings: no temporary files, and few threads, because each is slow to start. */
const ENVIRONMENT = { VIPS_DISC_THRESHOLD: '2g', VIPS_MAX_THREADS: '3' }

const input = process.stdin[Symbol.asyncIterator]()
const loading = loadDecoder().catch(String)

// The IPC channel closes whenever the node exits, even if it crashes.
process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
process.on('message', async (request: DecodeRequest) => process.send?.(await respond(request)))

async function respond(request: DecodeRequest): Promise<DecoderMessage> {
  const vips = await loading
  if (typeof vips === 'string') return { kind: 'unavailable', problem: vips }
  const { fileBytes, trackMime, size } = request
  const read = readerOf(fileBytes, MAX_BLOCKS[trackMime ? 'track' : 'picture'])
  try {
    const cover = trackMime ? await embeddedCover(fileBytes, trackMime, read) : undefined
    // libvips never frees a buffer whose format it does not recognise.
    const mime = typeBySignature(cover ?? (await read(0, SIGNATURE_BYTES))) ?? 'unknown'
    if (!hasThumbnail({ mime })) return { kind: 'none', problem: `unsupported picture format: ${mime}` }

    const picture = cover ?? (await read(0, fileBytes))
    return { kind: 'made', jpeg: createThumbnail(vips, picture, THUMBNAIL_LIMITS[size]) }
  } catch (error) {
    // The WebAssembly module is unusable after a trap, so rethrow to end the process.
    if ((error as Error).name === 'RuntimeError') throw error
    return { kind: 'none', problem: String((error as Error).message) }
  }
}

type Read = (start: number, end: number) => Promise<Uint8Array<ArrayBuffer>>

/** Returns a reader that requests each block from the node only once. */
function readerOf(fileBytes: number, maxBlocks: number): Read {
  const blocks = new Map<number, Buffer>()
  const fetch = async (block: number): Promise<Buffer> => {
    const bytes = Buffer.alloc(Math.min(BLOCK_BYTES, fileBytes - block * BLOCK_BYTES))
    process.send?.({ kind: 'needs', block } satisfies DecoderMessage)
    for (let at = 0; at < bytes.length;) at += (await input.next()).value.copy(bytes, at)
    return bytes
  }
  return async (start, givenEnd) => {
    const end = Math.min(givenEnd, fileBytes)
    if (end - start > maxBlocks * BLOCK_BYTES || blocks.size > maxBlocks)
      throw new Error('the file is too large')
    const result = new Uint8Array(Math.max(0, end - start))
    for (let at = start; at < end;) {
      const block = Math.floor(at / BLOCK_BYTES)
      const bytes = blocks.get(block) ?? (await fetch(block))
      blocks.set(block, bytes)
      at += bytes.copy(result, at - start, at % BLOCK_BYTES)
    }
    return result
  }
}

async function loadDecoder(): Promise<typeof Vips> {
  const { default: load } = await import('wasm-vips')
  const vips = await load({
    dynamicLibraries: [],
    preRun: ({ ENV }) => Object.assign(ENV, ENVIRONMENT)
  })
  vips.concurrency(1)
  vips.Cache.max(0)
  vips.operationBlock('VipsForeignLoad', true)
  for (const name of LOADERS) vips.operationBlock(`VipsForeignLoad${name}`, false)
  return vips
}

function createThumbnail(
  vips: typeof Vips,
  picture: Uint8Array,
  limits: { pixels: number; bytes: number }
): Uint8Array {
  using images = new DisposableStack()
  const autoDelete = (image: Vips.Image): Vips.Image => images.adopt(image, () => image.delete())
  const header = autoDelete(vips.Image.newFromBuffer(picture))
  const { width, height } = header
  const isJpeg = header.getString('vips-loader').startsWith('jpeg')
  if (width * height > MAX_PIXELS[isJpeg && !header.getInt('jpeg-multiscan') ? 'streamed' : 'whole'])
    throw new Error(`a picture of ${width} × ${height} pixels is too large`)
  const { pixels: side } = limits
  const box = { height: side, size: 'down', output_profile: 'srgb' }
  // Shrinks a JPEG while decoding it. `thumbnailBuffer` would decode it at twice the target size or more,
  // which takes twice as long.
  const shrink = [8, 4, 2].find(by => Math.max(width, height) / by >= side && Math.min(width, height) >= by)
  const small = autoDelete(
    isJpeg && shrink !== undefined
      ? autoDelete(
          vips.Image.jpegloadBuffer(picture, { shrink, access: 'sequential', fail_on: 'truncated' })
        ).thumbnailImage(side, box)
      : vips.Image.thumbnailBuffer(picture, side, { ...box, option_string: 'fail_on=truncated' })
  )
  const opaque = small.hasAlpha() ? autoDelete(small.flatten({ background: 255 })) : small
  const pixels = autoDelete(opaque.copyMemory())
  for (const Q of QUALITIES) {
    const jpeg = pixels.jpegsaveBuffer({ Q, optimize_coding: true, keep: 'none' })
    if (jpeg.length <= limits.bytes) return jpeg
  }
  throw new Error('the thumbnail is too large')
}

/** Returns the cover picture embedded in a track. @throws if there is none */
async function embeddedCover(size: number, mime: string, read: Read): Promise<Uint8Array> {
  const { parseBlob } = await import('music-metadata')
  const slice = (start: number, end: number): Pick<Blob, 'arrayBuffer'> => ({
    arrayBuffer: async () => (await read(start, end)).buffer
  })
  const parse = (type: string): ReturnType<typeof parseBlob> => parseBlob({ size, type, slice } as Blob)
  // Detects the format from the content first, and from the extension's media type only if that fails.
  const { picture: pictures = [] } = (await parse('').catch(() => parse(mime))).common
  const cover = pictures.find(({ type = '' }) => /front/i.test(type)) ?? pictures[0]
  if (cover === undefined) throw new Error('the track has no cover')
  return cover.data
}
