/**
 * Finds the tracks of files and folders. A folder is listed only when playback approaches it.
 */
import { folderOf } from '../../base/hit-folders.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { itemsOf } from '../files/pager.ts'
import { type FileListRow, isTrack } from '../files/rows.ts'
import { inAlbumOrder } from './album-order.ts'

/**
 * A folder with more tracks than this is not treated as an album, and starts to play before its listing is
 * complete.
 */
const MAX_ALBUM_TRACKS = 400

export type Track = ListingItem & Pick<FileListRow, 'place'>

/**
 * Yields the tracks in the items, a folder's own tracks before its subfolders.
 * @param onSkip - called for a folder that could not be listed
 */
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

/** Returns the tracks in the same folder as a track. */
export async function siblingsOf({ place, path }: Track, signal: AbortSignal): Promise<Track[]> {
  const tracks: Track[] = []
  for await (const item of itemsOf({ place, path: folderOf(path), kind: 'audio' }, signal))
    if (isTrack(item)) tracks.push({ ...item, place })
  return inAlbumOrder(tracks)
}
