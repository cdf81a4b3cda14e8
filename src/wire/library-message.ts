/**
 * Messages of `/p2pnode/library/1.0.0`: one request to a provider, and one response.
 */

import { ENTRY_CODEC } from './entry.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/library.js'
import {
  MAX_LIBRARY_FRAME_BYTES,
  MAX_LIBRARY_RESPONSE_ENTRIES,
  MAX_NEAR_MATCHES,
  MAX_TYPED_QUERY_BYTES
} from './limits.ts'
import {
  type FolderPage,
  type FolderRequest,
  LIST_REQUEST_CODEC,
  LIST_RESPONSE_CODEC
} from './list-message.ts'
import { CURSOR_CODEC, LISTING_STATE_CODEC, type ListingState } from './listing.ts'
import { type TaggedEntry, withTagFieldLists } from './tags.ts'
import {
  THUMBNAIL_CODEC,
  THUMBNAIL_REQUEST_CODEC,
  type Thumbnail,
  type ThumbnailRequest
} from './thumbnail-message.ts'

export interface FindRequest {
  text: string
  /** The cursor from the previous response. */
  cursor?: string | undefined
  limit: number
  /**
   * Requests the matches of similar queries if this query has none, from the public shares or from all shares
   * that the requester may see.
   */
  suggest?: 'public' | 'visible' | undefined
}

/** Some of a provider's own matches. A page without entries may have a cursor. */
export interface FindResultPage {
  entries: TaggedEntry[]
  /** The position at which the next request continues. Undefined if there are no more matches. */
  cursor?: string | undefined
  listing: ListingState
  /** How many public files the provider has. */
  files: number
  /** If nothing matches: the best matches of similar queries. */
  near?: { entries: TaggedEntry[] } | undefined
}

export type LibraryMessage =
  | ({ type: 'find' } & FindRequest)
  | ({ type: 'found' } & FindResultPage)
  | ({ type: 'list' } & FolderRequest)
  | ({ type: 'listed' } & FolderPage)
  | ({ type: 'get-thumbnail' } & ThumbnailRequest)
  | ({ type: 'thumbnail' } & Thumbnail)
  | { type: 'busy'; retryMs: number }
  | { type: 'unsupported' }

const NEAR = withTagFieldLists(
  MAX_NEAR_MATCHES,
  form.record<{ entries: TaggedEntry[] }, pb.Near>({ entries: form.list(ENTRY_CODEC, MAX_NEAR_MATCHES) })
)

const MESSAGE = form.oneOf<LibraryMessage, pb.LibraryMessage>(
  {
    find: form.record({
      text: form.text(MAX_TYPED_QUERY_BYTES),
      cursor: CURSOR_CODEC,
      limit: form.integer(1, MAX_LIBRARY_RESPONSE_ENTRIES),
      suggest: form.optionalAsEmpty(form.enumOf(['public', 'visible']), 0)
    }),
    found: withTagFieldLists(
      MAX_LIBRARY_RESPONSE_ENTRIES,
      form.record<FindResultPage, pb.Found>({
        entries: form.list(ENTRY_CODEC, MAX_LIBRARY_RESPONSE_ENTRIES),
        cursor: CURSOR_CODEC,
        listing: LISTING_STATE_CODEC,
        files: form.count,
        near: form.optional(NEAR)
      })
    ),
    list: LIST_REQUEST_CODEC,
    listed: LIST_RESPONSE_CODEC,
    'get-thumbnail': THUMBNAIL_REQUEST_CODEC,
    thumbnail: THUMBNAIL_CODEC,
    busy: form.record({ retryMs: form.uint32 }),
    unsupported: form.record({})
  },
  { type: 'unsupported' }
)

/** A message of an unknown kind is read as `unsupported`, so that later versions can add requests. */
export const [encodeLibraryMessage, decodeLibraryMessage] = codecOf(
  pb.LibraryMessage,
  MESSAGE,
  MAX_LIBRARY_FRAME_BYTES
)
