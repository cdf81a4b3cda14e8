import type { ServedFile } from '../../../swarm/index.ts'
import type { ThumbnailSize } from '../../../wire/thumbnail-message.ts'

/** A picture, or a track that may have a cover. */
export interface PictureFile extends Pick<ServedFile, 'size' | 'read'> {
  cid: string
  mime: string
  /** Whether the file is public. Only thumbnails of public files are cached. */
  isPublic: boolean
}

export interface ThumbnailDecoder {
  /** False once the decoder has failed to load. */
  readonly isAvailable: boolean
  /**
   * Returns a JPEG thumbnail of a picture, or of a track's embedded cover. The result is empty if there is no
   * cover, or if the picture is damaged or too large.
   *
   * @throws if the file cannot be read, the decoder fails, or `signal` aborts
   */
  decode(file: PictureFile, size: ThumbnailSize, signal: AbortSignal): Promise<Uint8Array>
}

/** Stores thumbnails, including empty results. Neither method rejects. */
export interface ThumbnailCache {
  get(cid: string, size: ThumbnailSize): Promise<Uint8Array | undefined>
  put(cid: string, size: ThumbnailSize, jpeg: Uint8Array): Promise<void>
}
