/**
 * The `list` request of the library protocol, and its response.
 */

import { checkEncodablePath, ENTRY_CODEC, type Entry, MIME_CODEC } from './entry.ts'
import * as form from './form.ts'
import type * as pb from './generated/library.js'
import {
  MAX_EXTRA_LIST_PATHS,
  MAX_LIBRARY_RESPONSE_ENTRIES,
  MAX_PATH_BYTES,
  MAX_SHARE_ID_BYTES
} from './limits.ts'
import { LISTING_STATE_CODEC, type ListingState } from './listing.ts'
import { AUDIO_FIELD_CODECS, type AudioProperties, TAGS_CODEC, type Tags } from './tags.ts'

export const MAX_FOLDER_ENTRIES = 16
/** The maximum folder count and size of a response that lists a provider's newest folders. */
export const MAX_NEWEST_FOLDERS = 20
export const MAX_NEWEST_FOLDERS_RESPONSE_BYTES = 8_192
const DEPTHS = ['item', 'children', 'all'] as const

export type ListDepth = (typeof DEPTHS)[number]

export interface ListPosition {
  path: string
  share: string
}

export interface FolderRequest {
  /** The path to list, or empty for all shares. Its first segment is a share's name or `uniqueName`. */
  path: string
  depth: ListDepth
  /** The last item of the previous page. */
  after?: ListPosition | undefined
  publicOnly?: boolean | undefined
  /** Further paths, whose items are listed without their content. */
  also?: string[] | undefined
  /**
   * If set and `path` is empty, the provider lists its newest folders instead of its shares, regardless of
   * `depth` and `after`.
   */
  newest?: boolean | undefined
}

/** A file, or a folder with the totals of the files below it. */
export interface FolderPageItem
  extends ListPosition,
    AudioProperties,
    Pick<Entry, 'size' | 'mime' | 'modified'> {
  /** Undefined for a folder whose cid has not been computed. */
  cid?: string | undefined
  files: number
  /** The folder's own entries in the catalog, if the item is a folder. */
  entries: Entry[]
  restricted?: true | undefined
  /** The requester can see another share with the same name. */
  hasNamesake?: true | undefined
  /**
   * Set if this item's share keeps its plain name, because all other shares with that name are downloads or
   * replicas and this one is not.
   */
  keepsName?: true | undefined
  /** Set if the item's share is a download or a replica, so the provider is not its author. */
  isCopy?: true | undefined
  /** Whether a folder has audio at any depth. Undefined if unknown. */
  hasAudio?: boolean | undefined
  /** The number of files in a folder that its provider has, but cannot offer now. */
  waitingFiles?: number | undefined
  tags?: Tags | undefined
  /**
   * Only in a response to `newest`: when most of the folder's files were first shared, in ms since the epoch.
   */
  since?: number | undefined
}

export interface FolderPage {
  items: FolderPageItem[]
  more: boolean
  listing: ListingState
  /** Only in a response to `newest`: the provider's time, in ms since the epoch. */
  now?: number | undefined
  /** Only in a response to `newest`: set if older folders were omitted. */
  isCut?: true | undefined
}

const POSITION = {
  path: form.checked(form.text(MAX_PATH_BYTES), checkEncodablePath),
  share: form.checked(form.text(MAX_SHARE_ID_BYTES), id => /^[\w-]+$/.test(id))
}

export const REQUESTED_PATH_CODEC = form.text(MAX_PATH_BYTES + MAX_SHARE_ID_BYTES + 1)

export const LIST_REQUEST_CODEC = form.record<FolderRequest, pb.List>({
  path: REQUESTED_PATH_CODEC,
  depth: form.enumOf(DEPTHS),
  after: form.optional(form.record<ListPosition, pb.Position>(POSITION)),
  publicOnly: form.flag,
  newest: form.flag,
  also: form.optionalAsEmpty(form.list(REQUESTED_PATH_CODEC, MAX_EXTRA_LIST_PATHS), [])
})

const ITEM = form.record<FolderPageItem, pb.Item>(
  {
    ...POSITION,
    cid: form.optionalAsEmpty(form.cid, form.NO_BYTES),
    size: form.count,
    mime: MIME_CODEC,
    modified: form.count,
    files: form.count,
    entries: form.list(ENTRY_CODEC, MAX_FOLDER_ENTRIES),
    restricted: form.flag,
    hasNamesake: form.flag,
    keepsName: form.flag,
    isCopy: form.flag,
    hasAudio: form.optional(form.bool),
    waitingFiles: form.optionalAsEmpty(form.count, 0),
    tags: form.optional(TAGS_CODEC),
    since: form.optionalAsEmpty(form.count, 0),
    ...AUDIO_FIELD_CODECS
  },
  item => (isFolder(item) ? item.entries.every(({ path }) => path === item.path) : item.cid !== undefined)
)

export const LIST_RESPONSE_CODEC = form.record<FolderPage, pb.Listed>(
  {
    items: form.list(ITEM, MAX_LIBRARY_RESPONSE_ENTRIES),
    more: form.bool,
    listing: LISTING_STATE_CODEC,
    now: form.optionalAsEmpty(form.count, 0),
    isCut: form.flag
  },
  ({ items, more }) => items.length > 0 || !more
)

export function isFolder({ mime }: Pick<FolderPageItem, 'mime'>): boolean {
  return mime === 'inode/directory'
}

/** Compares positions in listing order: by path, then by share id. */
export function comparePositions(a: ListPosition, b: ListPosition): number {
  const [first, second] = a.path === b.path ? [a.share, b.share] : [a.path, b.path]
  return first < second ? -1 : Number(first > second)
}

/**
 * Returns a name that distinguishes a share from others with the same name: `Music~1a2b3c4d`, or
 * `notes~1a2b3c4d.txt` for a file.
 */
export function uniqueName(name: string, share: string, isFile: boolean): string {
  const dot = isFile ? name.lastIndexOf('.') : -1
  return dot > 0 ? `${name.slice(0, dot)}~${share}${name.slice(dot)}` : `${name}~${share}`
}

export function uniquePath(item: FolderPageItem): string {
  const [name = ''] = item.path.split('/', 1)
  return uniqueName(name, item.share, name === item.path && !isFolder(item)) + item.path.slice(name.length)
}

/** Whether the item's plain path could resolve to another share. */
export function needsUniquePath({ hasNamesake, keepsName }: FolderPageItem): boolean {
  return hasNamesake === true && !keepsName
}

/** Returns the name of a shared folder, given its `uniqueName`. */
export function withoutShareIdSuffix(name: string): string {
  return name.replace(/~[\da-f]{8}$/, '')
}
