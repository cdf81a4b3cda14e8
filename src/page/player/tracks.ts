/**
 * Finds the tracks of files and folders. A folder is listed only when playback approaches it.
 */
import { albumOf, folderOf } from '../../base/hit-folders.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { ask } from '../api/client.ts'
import { itemsOf } from '../files/pager.ts'
import { isTrack, type Row } from '../files/rows.ts'
import { viewOf } from '../ui/kinds.ts'

const COVER_NAME = /^(cover|folder|front|album)/i
const MAX_COVER_BYTES = 10e6

export type Track = ListingItem & Pick<Row, 'place'>

/** In the order of their names; a folder's own tracks precede its subfolders. @param onSkip - a folder could not be listed */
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
    try {
      for await (const child of itemsOf({ place, path }, signal))
        if (child.isFolder) subfolders.push({ ...child, place })
        else if (isTrack(child)) yield { ...child, place }
    } catch (error) {
      if (signal.aborted) return
      onSkip(name, error)
    }
    yield* tracksOf(subfolders, signal, onSkip)
  }
}

/** The tracks in the folder of a track. */
export async function siblingsOf({ place, path }: Track, signal: AbortSignal): Promise<Track[]> {
  const tracks: Track[] = []
  for await (const item of itemsOf({ place, path: folderOf(path), kind: 'audio' }, signal))
    if (isTrack(item)) tracks.push({ ...item, place })
  return tracks
}

/** The target of a folder's cover. A disc without one has that of its album. */
export async function coverOf(place: string, path: string, signal: AbortSignal): Promise<string | undefined> {
  if (path === '' && !place.includes(':')) return undefined
  const { items } = await ask('GET /listing', { query: { place, path, kind: 'image' }, signal })
  const pictures = items.filter(({ mime, size }) => viewOf(mime) === 'picture' && size <= MAX_COVER_BYTES)
  const cover = pictures.find(({ name }) => COVER_NAME.test(name)) ?? pictures[0]
  return cover?.target ?? (albumOf(path) !== path ? await coverOf(place, folderOf(path), signal) : undefined)
}
