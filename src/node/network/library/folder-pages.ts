/**
 * Builds `list` responses from the shares that the requester may see. The cost of a page is proportional to
 * its number of items. Pure.
 */

import type { Entry } from '../../../wire/entry.ts'
import { MAX_LIBRARY_FRAME_BYTES, MAX_LIBRARY_RESPONSE_ENTRIES } from '../../../wire/limits.ts'
import {
  comparePositions,
  type FolderPage,
  type FolderPageItem,
  type FolderRequest,
  isFolder,
  type ListDepth,
  MAX_FOLDER_ENTRIES,
  MAX_NEWEST_FOLDERS,
  MAX_NEWEST_FOLDERS_RESPONSE_BYTES,
  uniqueName
} from '../../../wire/list-message.ts'
import type { ListingState } from '../../../wire/listing.ts'
import { type MusicMetadata, tagTexts, withTags } from '../../../wire/tags.ts'

/** The soft size limit of a listing page. The item that exceeds it still fits into the frame. */
const PAGE_BYTES = MAX_LIBRARY_FRAME_BYTES / 2
/** The approximate encoded size of an item, excluding its text. */
const ITEM_BYTES = 80
/** The number of newest folders read per share. It exceeds the number listed, because some may be blocked. */
const NEWEST_CANDIDATES = 2 * MAX_NEWEST_FOLDERS

/** The media type of an entry that is a folder. */
export const FOLDER_MIME = 'inode/directory'

/** The content of a share, for listing. Paths are relative to the share. */
export interface ListedContent {
  /**
   * Returns a folder's cid and the totals of all files below it. `cid` is undefined while the folder is being
   * built.
   */
  folderAt(
    inside: string
  ):
    | { cid: string | undefined; files: number; size: number; modified: number; hasAudio?: boolean }
    | undefined
  /**
   * Returns a folder's sorted names, starting at `from`. Each subfolder appears a second time with a trailing
   * slash, where its content sorts in path order.
   */
  namesIn(inside: string, from: string): Iterable<string>
  /** The catalog entries of the share's folders, by path. */
  folders: ReadonlyMap<string, Entry[]>
  /** Returns the entry of a file. If the share is a single file, its path is empty. */
  fileAt(inside: string): Entry | undefined
  /** Returns a file's music tags. Defined only for a share with tags. */
  musicAt?: ((inside: string) => MusicMetadata | undefined) | undefined
  newestFolders?: ((limit: number) => Array<[inside: string, since: number]>) | undefined
}

export const NO_CONTENT: ListedContent = {
  folderAt: () => undefined,
  namesIn: () => [],
  folders: new Map(),
  fileAt: () => undefined
}

export interface ListedShare extends ListedContent, Pick<FolderPageItem, 'restricted' | 'isCopy'> {
  id: string
  name: string
  listing: ListingState
  /** Whether only the share's top folder is listed. */
  isUnlisted?: boolean | undefined
  /** Returns the number of files in a folder that cannot be offered now. */
  waitingFilesIn?: ((inside: string) => number) | undefined
}

type Naming = Pick<FolderPageItem, 'hasNamesake' | 'keepsName'>

export function folderPage(
  visible: readonly ListedShare[],
  request: FolderRequest,
  isBlocked: (cid: string) => boolean = () => false
): FolderPage {
  const { path, after, publicOnly } = request
  const all = visible.filter(({ restricted }) => !(publicOnly && restricted))
  const byName = Map.groupBy(all, ({ name }) => name)
  const hasUniqueName = (top: string, { name, id }: ListedShare): boolean =>
    [false, true].some(isFile => uniqueName(name, id, isFile) === top)
  const sharesAt = (requested: string): ListedShare[] => {
    const [top = ''] = requested.split('/', 1)
    return requested === '' ? all : (byName.get(top) ?? all.filter(share => hasUniqueName(top, share)))
  }
  const shares = sharesAt(path)
  const listing =
    (['scanning', 'partial'] as const).find(state => shares.some(share => share.listing === state)) ?? 'whole'
  const namingOf = (share: ListedShare): Naming => {
    const namesakes = byName.get(share.name) ?? []
    const isOnlyOriginal = !share.isCopy && namesakes.every(other => other === share || other.isCopy)
    return { hasNamesake: namesakes[1] && true, ...(namesakes[1] && isOnlyOriginal && { keepsName: true }) }
  }
  if (request.newest && path === '') {
    const newest = newestItems(all, namingOf)
      .filter(({ cid }) => cid === undefined || !isBlocked(cid))
      .take(MAX_NEWEST_FOLDERS + 1)
      .toArray()
    const items = limitNewestFolders(newest.values()).sort(comparePositions)
    return { items, more: false, listing, ...(items.length < newest.length && { isCut: true }) }
  }
  const listsAt = (requested: string, depth: ListDepth): Array<Iterator<FolderPageItem>> =>
    sharesAt(requested).map(share => {
      const naming = namingOf(share)
      const start = [share.name, ...requested.split('/').slice(1)].join('/')
      return pathsIn(share, start, { ...request, depth }).flatMap(each => itemsAt(share, each, naming))
    })
  const lists = [
    // The shares themselves are the children of the empty path.
    ...listsAt(path, path === '' && request.depth === 'children' ? 'item' : request.depth),
    ...(request.also ?? []).flatMap(other => (other === '' ? [] : listsAt(other, 'item')))
  ]
  const items: FolderPageItem[] = []
  let bytes = 0
  for (const item of merged(lists)) {
    const last = items.at(-1) ?? after
    if ((last && comparePositions(item, last) <= 0) || (item.cid && isBlocked(item.cid))) continue
    if (items.length === MAX_LIBRARY_RESPONSE_ENTRIES || bytes >= PAGE_BYTES)
      return { items, more: true, listing }
    items.push({ ...item, entries: item.entries.filter(({ cid }) => !isBlocked(cid)) })
    bytes += itemBytes(item)
  }
  return { items, more: false, listing }
}

export function itemBytes({ path, mime, entries, tags }: FolderPageItem): number {
  const tagBytes = Buffer.byteLength(tagTexts(tags).join(''))
  return tagBytes + (1 + entries.length) * (ITEM_BYTES + Buffer.byteLength(path) + mime.length)
}

/** Returns the first items that fit into the response to a `newest` request. */
export function limitNewestFolders(items: IteratorObject<FolderPageItem>): FolderPageItem[] {
  let bytes = 0
  return [...items.take(MAX_NEWEST_FOLDERS)].filter(item => {
    bytes += itemBytes(item)
    return bytes <= MAX_NEWEST_FOLDERS_RESPONSE_BYTES
  })
}

/**
 * Yields the shares' folders, newest first. Downloads and replicas are skipped, because they are not new to
 * the network.
 */
function* newestItems(
  shares: readonly ListedShare[],
  namingOf: (share: ListedShare) => Naming
): Generator<FolderPageItem, undefined> {
  const folders = shares
    .filter(({ isCopy, isUnlisted }) => !isCopy && !isUnlisted)
    .flatMap(share =>
      (share.newestFolders?.(NEWEST_CANDIDATES) ?? []).map(([inside, since]) => ({ share, inside, since }))
    )
  for (const { share, inside, since } of folders.sort((a, b) => b.since - a.since))
    for (const item of itemsAt(
      share,
      inside === '' ? share.name : `${share.name}/${inside}`,
      namingOf(share)
    ))
      if (isFolder(item)) yield { ...item, entries: [], since }
}

function* pathsIn(share: ListedShare, path: string, request: FolderRequest): Generator<string> {
  if (path === share.name || !share.isUnlisted) yield path
  if (request.depth !== 'item' && !share.isUnlisted) yield* pathsBelow(share, `${path}/`, request)
}

/**
 * Yields the paths below a folder, skipping ahead to `request.after`.
 *
 * @param prefix - the folder's path with a trailing slash
 */
function* pathsBelow(share: ListedShare, prefix: string, request: FolderRequest): Generator<string> {
  const after = request.after?.path ?? ''
  if (after > prefix && !after.startsWith(prefix)) return
  // The previous page may have ended inside a subfolder.
  const from = after > prefix ? (/^[^/]*\/?/.exec(after.slice(prefix.length))?.[0] ?? '') : ''
  for (const name of share.namesIn(prefix.slice(share.name.length + 1, -1), from)) {
    const path = prefix + name
    if (!path.endsWith('/')) yield path
    else if (request.depth === 'all') yield* pathsBelow(share, path, request)
  }
}

/** Returns the item at a path, as an array of zero or one items. */
function itemsAt(share: ListedShare, path: string, naming: Naming): FolderPageItem[] {
  const { id, name, restricted, isCopy } = share
  const inside = path.slice(name.length + 1)
  const common = { path, share: id, restricted, isCopy, ...naming }
  const file = share.fileAt(inside)
  if (file !== undefined) {
    const { cid, size, mime, modified } = file
    return [
      withTags({ ...common, cid, size, mime, modified, files: 1, entries: [] }, share.musicAt?.(inside))
    ]
  }
  const folder = share.folderAt(inside)
  if (!folder?.files || path.endsWith('/')) return []
  const { cid: built, ...totals } = folder
  const entries = share.folders.get(path)?.slice(0, MAX_FOLDER_ENTRIES) ?? []
  // A downloaded folder keeps its author's cid, unless the user shares other files in it too.
  const original = entries.find(({ size }) => isCopy || (built && inside !== '' && size === totals.size))
  const shown = share.isUnlisted ? { files: 0, size: 0, modified: 0 } : totals
  const waitingFiles = share.waitingFilesIn?.(inside)
  return [
    {
      ...common,
      ...shown,
      ...(waitingFiles && { waitingFiles }),
      cid: original?.cid ?? built,
      mime: FOLDER_MIME,
      entries
    }
  ]
}

function* merged(lists: ReadonlyArray<Iterator<FolderPageItem>>): Generator<FolderPageItem> {
  const headOf = (
    list: Iterator<FolderPageItem>
  ): Array<{ item: FolderPageItem; list: Iterator<FolderPageItem> }> => {
    const { done, value: item } = list.next()
    return done ? [] : [{ item, list }]
  }
  // Sorted in descending order, so that `pop` returns the first item.
  const heads = lists.flatMap(headOf).sort((a, b) => comparePositions(b.item, a.item))
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    yield head.item
    for (const next of headOf(head.list))
      heads.splice(heads.findLastIndex(({ item }) => comparePositions(item, next.item) > 0) + 1, 0, next)
  }
}
