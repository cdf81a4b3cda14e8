/**
 * Wires the thumbnails.
 */

import { DiskThumbnailCache, mimeType, ThumbnailProcess } from '../../adapters/files/index.ts'
import { stoppingError } from '../../node/api/errors.ts'
import { pickApiMethods } from '../../node/api/methods.ts'
import { ThumbnailMaker } from '../../node/features/thumbnails/thumbnail-maker.ts'
import { ThumbnailQueue } from '../../node/features/thumbnails/thumbnail-queue.ts'
import { type ThumbnailPorts, Thumbnails } from '../../node/features/thumbnails/thumbnails.ts'
import type { Core } from '../core/core.ts'
import type { Feature } from '../core/feature.ts'

export function createThumbnails(
  { context, network, catalog, search, transfer }: Core,
  listed: Pick<ThumbnailPorts, 'listings' | 'downloaded' | 'peerFolders'>
): Feature {
  const { self, clock, log } = context
  const { localContent, uploads } = transfer
  const onError = (err: unknown): void => log.debug({ err }, 'a thumbnail could not be made')

  const stopping = new AbortController()
  const decoder = new ThumbnailProcess(onError)
  const maker = new ThumbnailMaker({
    decoder,
    cache: new DiskThumbnailCache(context.dataPath('thumbnails'), onError),
    queue: new ThumbnailQueue(clock, stopping.signal),
    onError
  })

  const thumbnails = new Thumbnails({
    ...listed,
    self,
    maker,
    library: catalog.library,
    localContent,
    uploads,
    isConnected: peer => search.library.isConnected(peer),
    isBlocked: cid => network.access.isBlocked(cid),
    mimeOf: mimeType,
    clock
  })

  const service = {
    start: () => search.library.serveThumbnails((...request) => thumbnails.respond(...request)),
    stop: () => {
      search.library.serveThumbnails(undefined)
      stopping.abort(stoppingError())
      decoder.stop()
    }
  }

  return { api: pickApiMethods(thumbnails), services: { work: [service] } }
}
