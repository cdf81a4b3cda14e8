/**
 * The cover of the track that is playing.
 */
import { coverArtCandidates } from '../../base/covers.ts'
import { folderOf, isAudio } from '../../base/hit-folders.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { callApi, fetchContent } from '../api/client.ts'
import { fetchThumbnail } from '../files/thumbnails.ts'
import type { Track } from './tracks.ts'

const MAX_COVER_BYTES = 10e6

/** Returns the track's own cover, or else its folder's cover. */
export async function coverOf(
  { place, path, target }: Track,
  signal: AbortSignal
): Promise<Blob | undefined> {
  const own = await fetchThumbnail({ place, target: target ?? '' }, signal)
  if (own.isUnsupported) return await coverFile(place, folderOf(path), signal)
  return own.blob ?? (await fetchThumbnail({ place, path: folderOf(path) }, signal)).blob
}

/** The last full-size cover that was fetched, cached for the other tracks of its album. */
let fetched: { target: string; blob: Blob } | undefined

/** Fetches the full-size cover of a folder, for providers that do not generate thumbnails. */
async function coverFile(place: string, folder: string, signal: AbortSignal): Promise<Blob | undefined> {
  const childrenOf = async (path: string): Promise<ListingItem[]> =>
    path === '' && !place.includes(':')
      ? []
      : (await callApi('GET /listing', { query: { place, path }, signal })).items
  for await (const { target, mime, size } of coverArtCandidates(
    folder,
    await childrenOf(folder),
    childrenOf
  )) {
    if (target === null || isAudio({ mime }) || size > MAX_COVER_BYTES) continue
    if (fetched?.target !== target) {
      const bytes = await fetchContent({ params: { cid: target }, query: { preview: true }, signal })
      fetched = { target, blob: new Blob([bytes], { type: mime }) }
    }
    return fetched.blob
  }
  return undefined
}
