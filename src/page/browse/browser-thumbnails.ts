/**
 * Makes thumbnails in the browser, from a JPEG's embedded thumbnail or else from the complete file. Used for
 * formats and providers for which the node returns no thumbnail.
 */
import { EXIF_SEARCH_BYTES, type Exif, readExif } from '../../base/exif.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { fetchContent, isLocalhost } from '../api/client.ts'
import { MAX_PICTURE_BYTES } from '../preview/picture-view.tsx'

/** The width and height of a thumbnail, in px. */
const SIZE = 320
/**
 * Nodes transfer blocks of this size, so fetching part of a smaller file costs as much as fetching all of it.
 */
const BLOCK_BYTES = 1024 * 1024
/** For each EXIF orientation, the first four values of the matrix that turns the picture upright. */
const ORIENTATION_TRANSFORMS: Readonly<Record<number, readonly [number, number, number, number]>> = {
  2: [-1, 0, 0, 1],
  3: [-1, 0, 0, -1],
  4: [1, 0, 0, -1],
  5: [0, 1, 1, 0],
  6: [0, 1, -1, 0],
  7: [0, -1, -1, 0],
  8: [0, -1, 1, 0]
}

type Picture = Pick<ListingItem, 'mime' | 'size'> & { target: string }

/**
 * Makes a JPEG thumbnail of a picture. Returns undefined if the file is too large and has no embedded
 * thumbnail.
 * @throws if the file cannot be fetched or decoded, or `signal` aborts
 */
export async function makeThumbnail(
  picture: Picture,
  isRemote: boolean,
  signal: AbortSignal
): Promise<Blob | undefined> {
  const { target, mime, size } = picture
  const embedded =
    mime === 'image/jpeg' && size > BLOCK_BYTES ? await fromEmbedded(target, signal) : undefined
  // Read the complete file to replace a blurry embedded thumbnail only if that needs no network transfer.
  const isEnough = embedded !== undefined && (!embedded.isBlurred || isRemote || !isLocalhost)
  if (isEnough || size > MAX_PICTURE_BYTES) return embedded?.blob
  const bytes = await fetchContent({ params: { cid: target }, query: { preview: true }, signal })
  return await downscale(new Blob([bytes], { type: mime }))
}

/**
 * Extracts the embedded thumbnail, reading only the start of the file. Undefined if there is no usable one.
 */
async function fromEmbedded(
  cid: string,
  signal: AbortSignal
): Promise<{ blob: Blob; isBlurred: boolean } | undefined> {
  const headers = { range: `bytes=0-${EXIF_SEARCH_BYTES - 1}` }
  const query = { preview: true, sparse: true }
  const exif = readExif(new Uint8Array(await fetchContent({ params: { cid }, query, headers, signal })))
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

/**
 * Crops the central square of the picture and scales it to `SIZE`.
 * @param exif - the photo's EXIF data, if `file` is its embedded thumbnail
 */
async function downscale(file: Blob, exif?: Exif): Promise<Blob> {
  const picture = await createImageBitmap(file)
  try {
    const { width, height } = picture
    // Cameras pad a thumbnail with black bars when the photo has a different aspect ratio.
    const photo = exif?.size ?? picture
    const [long, short] = [Math.max(photo.width, photo.height), Math.min(photo.width, photo.height)]
    const side = Math.min(width, height, Math.max(width, height) * Math.max(short / long, 1 / 4))
    const canvas = new OffscreenCanvas(SIZE, SIZE)
    const context = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D
    context.imageSmoothingQuality = 'high'
    // JPEG has no transparency.
    context.fillStyle = '#fff'
    context.fillRect(0, 0, SIZE, SIZE)
    context.setTransform(
      ...(ORIENTATION_TRANSFORMS[exif?.orientation ?? 1] ?? [1, 0, 0, 1]),
      SIZE / 2,
      SIZE / 2
    )
    context.drawImage(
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
