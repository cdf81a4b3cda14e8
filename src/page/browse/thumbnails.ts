/**
 * Small versions of pictures, made in the browser from the whole file.
 */
import { setMostRecent } from '../../base/set-most-recent.ts'
import { read } from '../api/client.ts'

/** Px of each side. */
const SIZE = 320
/** About 20 KB each. */
const MAX_CACHED = 400
/** Leaves some of the browser's six connections for other requests. */
const MAX_FETCHES = 3

const cache = new Map<string, Blob>()
const waiting = new Set<() => void>()
let fetches = 0

export function cachedThumbnail(target: string): Blob | undefined {
  const blob = cache.get(target)
  if (blob !== undefined) setMostRecent(cache, target, blob, MAX_CACHED)
  return blob
}

/** @throws when the file cannot be fetched or decoded, or `signal` aborts */
export async function thumbnail(target: string, signal: AbortSignal): Promise<Blob> {
  await takeTurn(signal)
  try {
    const bytes = await read({ params: { cid: target }, query: { preview: true }, signal })
    const blob = await downscale(new Blob([bytes]))
    setMostRecent(cache, target, blob, MAX_CACHED)
    return blob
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

/** The square in the middle of the picture. */
async function downscale(file: Blob): Promise<Blob> {
  const picture = await createImageBitmap(file)
  try {
    const { width, height } = picture
    const side = Math.min(width, height)
    const canvas = new OffscreenCanvas(SIZE, SIZE)
    const pen = canvas.getContext('2d') as OffscreenCanvasRenderingContext2D
    pen.imageSmoothingQuality = 'high'
    // JPEG has no transparency.
    pen.fillStyle = '#fff'
    pen.fillRect(0, 0, SIZE, SIZE)
    pen.drawImage(picture, (width - side) / 2, (height - side) / 2, side, side, 0, 0, SIZE, SIZE)
    return await canvas.convertToBlob({ type: 'image/jpeg', quality: 0.8 })
  } finally {
    picture.close()
  }
}
