/**
 * Makes thumbnails of this node's files. The caller's `RequesterView` decides which files exist, so the cache
 * needs no access rules.
 */
import { coverArtCandidates, type FolderChild, folderKind } from '../../../base/covers.ts'
import { isAudio } from '../../../base/hit-folders.ts'
import type { Thumbnail, ThumbnailSize } from '../../../wire/thumbnail-message.ts'
import type { PictureFile, ThumbnailCache, ThumbnailDecoder } from './ports.ts'
import type { ThumbnailQueue } from './thumbnail-queue.ts'

/** The maximum number of candidate cover files tried per folder. */
const MAX_COVERS = 4

/** The files and folders visible to one requester. */
export interface RequesterView {
  requester: string
  /** Lists a folder; a missing folder has no children. Each child's `id` can be passed to `open`. */
  childrenOf(path: string): Promise<Array<FolderChild & { id: string | null | undefined }>>
  /** Opens a file. Undefined if the requester may not read the file, or it is not stored on this node. */
  open(id: string): Promise<PictureFile | undefined>
}

export interface ThumbnailMakerPorts {
  decoder: ThumbnailDecoder
  cache: ThumbnailCache
  queue: ThumbnailQueue
  onError(error: unknown): void
}

export class ThumbnailMaker {
  readonly #ports: ThumbnailMakerPorts

  constructor(ports: ThumbnailMakerPorts) {
    this.#ports = ports
  }

  /** Makes the thumbnail of a file or folder. Undefined if none is cached and this node has no decoder. */
  async make(
    view: RequesterView,
    subject: { id: string } | { folder: string },
    size: ThumbnailSize,
    signal: AbortSignal
  ): Promise<Thumbnail | undefined> {
    const made =
      'id' in subject
        ? { jpeg: await this.#fileThumbnail(view, subject.id, size, signal) }
        : await this.#folderThumbnail(view, subject.folder, size, signal)
    return made.jpeg !== undefined || this.#ports.decoder.isAvailable ? made : undefined
  }

  async #folderThumbnail(
    view: RequesterView,
    path: string,
    size: ThumbnailSize,
    signal: AbortSignal
  ): Promise<Thumbnail> {
    const listed = new Map<string, ReturnType<RequesterView['childrenOf']>>()
    const childrenOf: RequesterView['childrenOf'] = folder => {
      const listing =
        listed.get(folder) ?? this.#ports.queue.run(view.requester, () => view.childrenOf(folder), signal)
      listed.set(folder, listing)
      return listing
    }

    const children = await childrenOf(path)
    const kind = await folderKind(path, children, childrenOf)
    let tried = 0
    for await (const { id } of coverArtCandidates(path, children, childrenOf)) {
      const jpeg = id ? await this.#fileThumbnail(view, id, size, signal) : undefined
      if (jpeg !== undefined) return { jpeg, kind }
      if (++tried === MAX_COVERS) break
    }
    return { kind }
  }

  async #fileThumbnail(
    view: RequesterView,
    id: string,
    size: ThumbnailSize,
    signal: AbortSignal
  ): Promise<Uint8Array | undefined> {
    const { decoder, cache, queue, onError } = this.#ports
    const file = await view.open(id)
    if (file === undefined || !(file.mime.startsWith('image/') || isAudio(file))) return undefined
    const { cid, isPublic } = file
    const cached = async (): Promise<Uint8Array | undefined> =>
      isPublic ? await cache.get(cid, size) : undefined
    const decode = async (limit: AbortSignal): Promise<Uint8Array> => {
      const jpeg = await decoder.decode(file, size, limit)
      if (isPublic) await cache.put(cid, size, jpeg)
      return jpeg
    }
    try {
      const jpeg =
        (await cached()) ??
        // An earlier queued request may have cached the same thumbnail meanwhile.
        (await queue.run(view.requester, async limit => (await cached()) ?? (await decode(limit)), signal))
      // The file may have been unshared while its thumbnail was being made.
      return jpeg.length > 0 && (await view.open(id))?.cid === cid ? jpeg : undefined
    } catch (error) {
      signal.throwIfAborted()
      onError(error)
      return undefined
    }
  }
}
