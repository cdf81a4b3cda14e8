/**
 * Small versions of pictures, made in the browser from a JPEG's embedded thumbnail or else from the whole file.
 */
import { EXIF_BYTES, type Exif, readExif } from '../../base/exif.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { read } from '../api/client.ts'

/** Px of each side. */
const SIZE = 320
/** About 20 KB each. */
const MAX_CACHED = 400
/** Leaves some of the browser's six connections for other requests. */
const MAX_FETCHES = 3

/** Nodes transfer blocks of this size, so a smaller file costs the same whole. */
const BLOCK_BYTES = 1024 * 1024
/** For each EXIF orientation, the first four values of the matrix that turns the picture upright. */
const TURNS: Readonly<Record<number, readonly [number, number, number, number]>> = {
  2: [-1, 0, 0, 1],
  3: [-1, 0, 0, -1],
  4: [1, 0, 0, -1],
  5: [0, 1, 1, 0],
  6: [0, 1, -1, 0],
  7: [0, -1, -1, 0],
  8: [0, -1, 1, 0]
}

export type Picture = Pick<ListingItem, 'mime' | 'size' | 'modified' | 'version'> & { target: string }

export interface Thumbnail {
  blob: Blob
  /** It was enlarged from an embedded thumbnail. */
  isBlurred: boolean
}

const cache = new Map<string, Thumbnail>()
const waiting = new Set<() => void>()
let fetches = 0

export function cachedThumbnail(picture: Picture): Thumbnail | undefined {
  const made = cache.get(versionKey(picture))
  if (made !== undefined) setMostRecent(cache, versionKey(picture), made, MAX_CACHED)
  return made
}

export function mayEmbedThumbnail({ mime, size }: Pick<Picture, 'mime' | 'size'>): boolean {
  return mime === 'image/jpeg' && size > BLOCK_BYTES
}

/** Reads only the start of the file. Undefined when that has no usable thumbnail. @throws as `fromWhole` */
export function fromEmbedded(picture: Picture, signal: AbortSignal): Promise<Thumbnail | undefined> {
  return make(picture, signal, async () => {
    const headers = { range: `bytes=0-${EXIF_BYTES - 1}` }
    const query = { preview: true, sparse: true }
    const exif = readExif(
      new Uint8Array(await read({ params: { cid: picture.target }, query, headers, signal }))
    )
    if (exif?.thumbnail === undefined) return undefined
    const { bytes, width, height } = exif.thumbnail
    try {
      const blob = await downscale(new Blob([bytes.slice()]), exif)
      return { blob, isBlurred: Math.min(width, height) < SIZE }
    } catch (error) {
      console.debug('an embedded thumbnail is damaged', error)
      return undefined
    }
  })
}

/** @throws when the file cannot be fetched or decoded, or `signal` aborts */
export function fromWhole(picture: Picture, signal: AbortSignal): Promise<Thumbnail | undefined> {
  return make(picture, signal, async () => {
    const bytes = await read({ params: { cid: picture.target }, query: { preview: true }, signal })
    return { blob: await downscale(new Blob([bytes], { type: picture.mime })), isBlurred: false }
  })
}

/** The target of a local file stays the same when the file changes. */
export function versionKey({ target, size, modified, version }: Picture): string {
  return `${size} ${modified} ${version} ${target}`
}

async function make(
  picture: Picture,
  signal: AbortSignal,
  work: () => Promise<Thumbnail | undefined>
): Promise<Thumbnail | undefined> {
  signal.throwIfAborted()
  await takeTurn(signal)
  try {
    const made = await work()
    if (made !== undefined) setMostRecent(cache, versionKey(picture), made, MAX_CACHED)
    return made
  } finally {
    fetches--
    const [next] = waiting
    next?.()
  }
}

function takeTurn(signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const start = (): void => {
      waiting.delete(start)
      fetches++
      resolve()
    }
    signal.addEventListener('abort', () => waiting.delete(start) && reject(signal.reason))
    if (fetches < MAX_FETCHES) start()
    else waiting.add(start)
  })
}

/** The square in the middle of the picture. @param exif - of the photo whose thumbnail `file` is */
async function downscale(file: Blob, exif?: Exif): Promise<Blob> {
  const picture = await createImageBitmap(file)
  try {
    const { width, height } = picture
    // Cameras fill a thumbnail with black bars when the photo has another shape.
    const photo = exif?.size ?? picture
    const [long, short] = [Math.max(photo.width, photo.height), Math.min(photo.width, photo.height)]
    const side = Math.min(width, height, Math.max(width, height) * Math.max(short / long, 1 / 4))
    const canvas = new OffscreenCanvas(SIZE, SIZE)
    const pen = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D
    pen.imageSmoothingQuality = 'high'
    // JPEG has no transparency.
    pen.fillStyle = '#fff'
    pen.fillRect(0, 0, SIZE, SIZE)
    pen.setTransform(...(TURNS[exif?.orientation ?? 1] ?? [1, 0, 0, 1]), SIZE / 2, SIZE / 2)
    pen.drawImage(
      picture,
      (width - side) / 2,
      (height - side) / 2,
      side,
      side,
      -SIZE / 2,
      -SIZE / 2,
      SIZE,
      SIZE
    )
    return await canvas.convertToBlob({ type: 'image/jpeg', quality: 0.8 })
  } finally {
    picture.close()
  }
}
