/**
 * Finds the tracks of files and folders. A folder is listed only when playback approaches it.
 */
import { coversOf } from '../../base/covers.ts'
import { folderOf, isAudio } from '../../base/hit-folders.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { ask, read } from '../api/client.ts'
import { itemsOf } from '../files/pager.ts'
import { isTrack, type Row } from '../files/rows.ts'
import { fetchThumbnail } from '../files/thumbnails.ts'
import { inAlbumOrder } from './album-order.ts'

/** A folder with more tracks is no album, and starts to play before it is listed to its end. */
const MAX_ALBUM_TRACKS = 400
const MAX_COVER_BYTES = 10e6

export type Track = ListingItem & Pick<Row, 'place'>

/** A folder's own tracks precede its subfolders. @param onSkip - a folder could not be listed */
export async function* tracksOf(
  items: readonly Track[],
  signal: AbortSignal,
  onSkip: (name: string, error: unknown) => void
): AsyncGenerator<Track, void> {
  for (const item of items) {
    const { place, path, name, isFolder } = item
    if (!isFolder) {
      if (isTrack(item)) yield item
      continue
    }
    const subfolders: Track[] = []
    const held: Track[] = []
    let count = 0
    try {
      for await (const child of itemsOf({ place, path }, signal))
        if (child.isFolder) subfolders.push({ ...child, place })
        else if (isTrack(child)) {
          held.push({ ...child, place })
          if (++count > MAX_ALBUM_TRACKS) yield* held.splice(0)
        }
    } catch (error) {
      if (signal.aborted) return
      onSkip(name, error)
    }
    yield* inAlbumOrder(held)
    yield* tracksOf(subfolders, signal, onSkip)
  }
}

/** The tracks in the folder of a track. */
export async function siblingsOf({ place, path }: Track, signal: AbortSignal): Promise<Track[]> {
  const tracks: Track[] = []
  for await (const item of itemsOf({ place, path: folderOf(path), kind: 'audio' }, signal))
    if (isTrack(item)) tracks.push({ ...item, place })
  return inAlbumOrder(tracks)
}

/** The track's own cover, or else that of its folder. */
export async function coverOf(
  { place, path, target }: Track,
  signal: AbortSignal
): Promise<Blob | undefined> {
  const own = await fetchThumbnail({ place, target: target ?? '' }, signal)
  if (own.isUnsupported) return await coverFile(place, folderOf(path), signal)
  return own.blob ?? (await fetchThumbnail({ place, path: folderOf(path) }, signal)).blob
}

/** The last whole picture, which the other tracks of its album use too. */
let fetched: { target: string; blob: Blob } | undefined

/** For a provider that makes no thumbnails. */
async function coverFile(place: string, folder: string, signal: AbortSignal): Promise<Blob | undefined> {
  const childrenOf = async (path: string): Promise<ListingItem[]> =>
    path === '' && !place.includes(':')
      ? []
      : (await ask('GET /listing', { query: { place, path }, signal })).items
  for await (const { target, mime, size } of coversOf(folder, await childrenOf(folder), childrenOf)) {
    if (target === null || isAudio({ mime }) || size > MAX_COVER_BYTES) continue
    if (fetched?.target !== target) {
      const bytes = await read({ params: { cid: target }, query: { preview: true }, signal })
      fetched = { target, blob: new Blob([bytes], { type: mime }) }
    }
    return fetched.blob
  }
  return undefined
}
