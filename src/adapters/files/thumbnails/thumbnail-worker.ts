/**
 * Worker thread: makes thumbnails with libvips, compiled to WebAssembly.
 */
import type Vips from 'wasm-vips'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { THUMBNAIL_LIMITS } from '../../../wire/thumbnail-message.ts'
import { answerRequests } from '../../os/answering-thread.ts'
import type { DecodeAnswer, DecodeRequest } from './thumbnail-thread.ts'

const LOADERS = ['Jpeg', 'Png', 'Webp', 'Nsgif']
/** A baseline JPEG is reduced while it is read. Any other picture may be held in memory whole. */
const MAX_PIXELS = { streamed: 210e6, whole: 40e6 }
/** Tried in turn until the JPEG is small enough. */
const QUALITIES = [80, 65, 45, 25, 10]
/** No warnings in the terminal, no temporary files, and few threads, because each takes long to start. */
const ENVIRONMENT = { VIPS_WARNING: '0', VIPS_DISC_THRESHOLD: '2g', VIPS_MAX_THREADS: '3' }

let loading: Promise<typeof Vips> | undefined

answerRequests(async (request: DecodeRequest): Promise<DecodeAnswer> => {
  const picture = request.trackMime
    ? await embeddedCover(request)
    : Buffer.concat([...request.blocks.values()])
  if (!(picture instanceof Uint8Array)) return picture
  loading ??= loadDecoder()
  const vips = await loading.catch(String)
  if (typeof vips === 'string') return { kind: 'unavailable', problem: vips }
  try {
    return reduce(vips, picture, THUMBNAIL_LIMITS[request.size])
  } catch (error) {
    // The module cannot be used after a trap, so this ends the thread.
    if ((error as Error).name === 'RuntimeError') throw error
    return { kind: 'none', problem: String((error as Error).message) }
  }
})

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

function reduce(
  vips: typeof Vips,
  picture: Uint8Array,
  limits: { pixels: number; bytes: number }
): DecodeAnswer {
  using images = new DisposableStack()
  const held = (image: Vips.Image): Vips.Image => images.adopt(image, () => image.delete())
  const header = held(vips.Image.newFromBuffer(picture))
  const { width, height } = header
  const isJpeg = header.getString('vips-loader').startsWith('jpeg')
  if (width * height > MAX_PIXELS[isJpeg && !header.getInt('jpeg-multiscan') ? 'streamed' : 'whole'])
    return { kind: 'none', problem: `a picture of ${width} × ${height} pixels is too large` }
  const { pixels: side } = limits
  const box = { height: side, size: 'down', output_profile: 'srgb' }
  // `thumbnailBuffer` would read a JPEG at twice the size or more, which takes twice the time.
  const shrink = [8, 4, 2].find(by => Math.max(width, height) / by >= side && Math.min(width, height) >= by)
  const small = held(
    isJpeg && shrink !== undefined
      ? held(
          vips.Image.jpegloadBuffer(picture, { shrink, access: 'sequential', fail_on: 'truncated' })
        ).thumbnailImage(side, box)
      : vips.Image.thumbnailBuffer(picture, side, { ...box, option_string: 'fail_on=truncated' })
  )
  const opaque = small.hasAlpha() ? held(small.flatten({ background: 255 })) : small
  const pixels = held(opaque.copyMemory())
  for (const Q of QUALITIES) {
    const jpeg = pixels.jpegsaveBuffer({ Q, optimize_coding: true, keep: 'none' })
    if (jpeg.length <= limits.bytes) return { kind: 'made', jpeg }
  }
  return { kind: 'none', problem: 'the thumbnail is too large' }
}

/** The parser starts again when the missing blocks have been sent. */
async function embeddedCover({
  fileBytes,
  trackMime,
  blocks
}: DecodeRequest): Promise<Uint8Array | DecodeAnswer> {
  const { parseBlob } = await import('music-metadata')
  let missing: number[] = []
  const slice = (start: number, end: number): Pick<Blob, 'arrayBuffer'> => {
    const first = Math.floor(start / BLOCK_BYTES)
    const count = Math.ceil(Math.min(end, fileBytes) / BLOCK_BYTES) - first
    const numbers = Array.from({ length: count }, (_, i) => first + i)
    if (missing.length === 0) missing = numbers.filter(block => !blocks.has(block))
    if (missing.length > 0) throw new Error('a block is missing')
    const parts = numbers.map(block =>
      (blocks.get(block) as Uint8Array).subarray(
        Math.max(0, start - block * BLOCK_BYTES),
        end - block * BLOCK_BYTES
      )
    )
    return { arrayBuffer: async () => new Uint8Array(Buffer.concat(parts)).buffer }
  }
  let problem = 'the track has no cover'
  // The content decides the format; the extension only if that fails.
  for (const type of ['', trackMime]) {
    const parsed = await parseBlob({ size: fileBytes, type, slice } as Blob).catch(String)
    if (missing.length > 0) return { kind: 'needs', blocks: missing }
    if (typeof parsed === 'string') problem = parsed
    else {
      const { picture: pictures = [] } = parsed.common
      const cover = pictures.find(each => /front/i.test(each.type ?? '')) ?? pictures[0]
      if (cover !== undefined) return cover.data
      break
    }
  }
  return { kind: 'none', problem }
}
