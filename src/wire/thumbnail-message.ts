/**
 * The `get_thumbnail` request of the library protocol, and its response.
 */

import { FOLDER_KINDS, type FolderKind } from '../base/covers.ts'
import * as form from './form.ts'
import type * as pb from './generated/library.js'
import { REQUESTED_PATH_CODEC } from './list-message.ts'

/** The maximum length of a thumbnail's longer side in pixels, and the maximum JPEG size in bytes. */
export const THUMBNAIL_LIMITS = {
  small: { pixels: 320, bytes: 32_000 },
  large: { pixels: 1_280, bytes: 250_000 }
} as const
export type ThumbnailSize = keyof typeof THUMBNAIL_LIMITS

/** A request has exactly one of `cid` and `folder`. */
export interface ThumbnailRequest {
  /** The cid of a picture, or of a track with an embedded cover. */
  cid?: string | undefined
  /** The path of a folder, in the same form as in a `list` request. */
  folder?: string | undefined
  size: ThumbnailSize
  publicOnly?: boolean | undefined
}

export interface Thumbnail {
  /** Undefined if there is no picture that the requester may read, or if it cannot be decoded. */
  jpeg?: Uint8Array | undefined
  /** The kind of folder, if the request was for a folder. */
  kind?: FolderKind | undefined
}

export const THUMBNAIL_REQUEST_CODEC = form.record<ThumbnailRequest, pb.GetThumbnail>(
  {
    cid: form.optionalAsEmpty(form.cid, form.NO_BYTES),
    folder: form.optionalAsEmpty(REQUESTED_PATH_CODEC, form.NO_BYTES),
    size: form.enumOf(['small', 'large']),
    publicOnly: form.flag
  },
  ({ cid, folder }) => (cid === undefined) !== (folder === undefined)
)

export const THUMBNAIL_CODEC = form.record<Thumbnail, pb.Thumbnail>({
  jpeg: form.optionalAsEmpty(form.bytes(THUMBNAIL_LIMITS.large.bytes), form.NO_BYTES),
  // An unknown folder kind decodes as undefined, because later versions may add kinds.
  kind: {
    toWire: kind => FOLDER_KINDS.indexOf(kind as FolderKind) + 1,
    fromWire: code => FOLDER_KINDS[code - 1]
  }
})
