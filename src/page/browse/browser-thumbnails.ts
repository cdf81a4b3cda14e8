/**
 * Thumbnails that the browser makes, from a JPEG's embedded thumbnail or else from the whole file. They are for the formats and
 * providers that have none.
 */
import { EXIF_BYTES, type Exif, readExif } from '../../base/exif.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { isOwnMachine, read } from '../api/client.ts'
import { PICTURE_BYTES } from '../files/file-view.tsx'

/** Px of each side. */
const SIZE = 320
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

type Picture = Pick<ListingItem, 'mime' | 'size'> & { target: string }

/** Undefined for a file that is too large. @throws when the file cannot be fetched or decoded, or `signal` aborts */
export async function makeThumbnail(
  picture: Picture,
  isRemote: boolean,
  signal: AbortSignal
): Promise<Blob | undefined> {
  const { target, mime, size } = picture
  const embedded =
    mime === 'image/jpeg' && size > BLOCK_BYTES ? await fromEmbedded(target, signal) : undefined
  // A sharper tile is worth the whole file only when no network carries it.
  const isEnough = embedded !== undefined && (!embedded.isBlurred || isRemote || !isOwnMachine)
  if (isEnough || size > PICTURE_BYTES) return embedded?.blob
  const bytes = await read({ params: { cid: target }, query: { preview: true }, signal })
  return await downscale(new Blob([bytes], { type: mime }))
}

/** Reads only the start of the file. Undefined when that has no usable thumbnail. */
async function fromEmbedded(
  cid: string,
  signal: AbortSignal
): Promise<{ blob: Blob; isBlurred: boolean } | undefined> {
  const headers = { range: `bytes=0-${EXIF_BYTES - 1}` }
  const query = { preview: true, sparse: true }
  const exif = readExif(new Uint8Array(await read({ params: { cid }, query, headers, signal })))
  if (exif?.thumbnail === undefined) return undefined
  const { bytes, width, height } = exif.thumbnail
  try {
    const blob = await downscale(new Blob([bytes.slice()]), exif)
    return { blob, isBlurred: Math.min(width, height) < SIZE }
  } catch (error) {
    console.debug('an embedded thumbnail is damaged', error)
    return undefined
  }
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
