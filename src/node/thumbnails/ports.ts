import type { ServedFile } from '../../swarm/index.ts'
import type { ThumbnailSize } from '../../wire/thumbnail-message.ts'

/** A picture, or a track that may have a cover. */
export interface PictureFile extends Pick<ServedFile, 'size' | 'read'> {
  cid: string
  mime: string
  /** Only then are its thumbnails cached. */
  isPublic: boolean
}

export interface ThumbnailDecoder {
  /** False once the decoder has failed to load. */
  readonly isAvailable: boolean
  /**
   * A JPEG of a picture, or of the cover in a track. It is empty if there is none, or if the picture is damaged or too large.
   *
   * @throws if the file cannot be read, the decoder fails, or `signal` aborts
   */
  decode(file: PictureFile, size: ThumbnailSize, signal: AbortSignal): Promise<Uint8Array>
}

/** It also holds empty results. Neither method rejects. */
export interface ThumbnailCache {
  get(cid: string, size: ThumbnailSize): Promise<Uint8Array | undefined>
  put(cid: string, size: ThumbnailSize, jpeg: Uint8Array): Promise<void>
}
