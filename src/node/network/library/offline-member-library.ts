/**
 * Reads the stored catalogs of a group's offline members (member catalogs): searches them, and lists their
 * folders.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type {
  FoundEntries,
  MemberCatalogState,
  MemberCatalogStore,
  MemberCatalogs,
  ParsedQuery,
  ProviderEntry,
  SearchRange
} from '../../../catalog/index.ts'
import type { Entry } from '../../../wire/entry.ts'
import type { FolderPage, FolderPageItem, FolderRequest } from '../../../wire/list-message.ts'
import { FOLDER_MIME } from './folder-pages.ts'

/** A placeholder share id, because member catalogs do not contain share ids. */
const SHARE = 'kept'
/** The number of files read per batch. */
const BATCH_FILES = 1_000
/** A string that sorts after every path. */
const END = '\u{10ffff}'

export interface OfflineMemberLibraryPorts {
  catalog: Pick<MemberCatalogs, 'providers' | 'head' | 'hasConsistentPages' | 'stateOf'>
  store: MemberCatalogStore
  isOffline(peer: PeerKey): boolean
  clock: Pick<Clock, 'now'>
}

export class OfflineMemberLibrary {
  readonly #ports: OfflineMemberLibraryPorts

  constructor(ports: OfflineMemberLibraryPorts) {
    this.#ports = ports
  }

  /**
   * Returns the state of a peer's member catalog. Undefined unless the peer is offline and has a catalog that
   * members should store.
   */
  catalogStateOf(peer: PeerKey): MemberCatalogState | undefined {
    const { catalog, isOffline, clock } = this.#ports
    const state = catalog.stateOf(peer, clock.now())
    return state !== undefined && isOffline(peer) ? state : undefined
  }

  /**
   * Whether a member shares music tags. They are not stored, so they cannot be searched while it is offline.
   */
  hasTags(peer: PeerKey): boolean {
    return this.#ports.catalog.head(peer)?.head.hasTags === true
  }

  hasText(peer: PeerKey): boolean {
    return this.#ports.catalog.head(peer)?.head.hasText === true
  }

  /** Returns the offline members that have entries stored on this node. */
  providers(): PeerKey[] {
    return this.#ports.catalog.providers().filter(peer => this.#ports.isOffline(peer))
  }

  search(query: ParsedQuery, range: SearchRange): FoundEntries {
    const among = this.providers().filter(peer => (range.provider ?? peer) === peer)
    return this.#ports.store.search(query, { ...range, provider: undefined, among })
  }

  byCid(cid: string): ProviderEntry[] {
    return this.#findEntriesByCid(cid).filter(({ provider }) => this.#ports.isOffline(provider))
  }

  /**
   * Returns the entries with this cid in the stored catalogs of online members, which may be too large for
   * the catalog cache.
   */
  onlineEntries(cid: string): ProviderEntry[] {
    return this.#findEntriesByCid(cid).filter(({ provider }) => !this.#ports.isOffline(provider))
  }

  count(provider?: PeerKey): number {
    const { catalog, store, isOffline } = this.#ports
    if (provider === undefined) return this.providers().reduce((sum, peer) => sum + store.count(peer), 0)
    return catalog.hasConsistentPages(provider) && isOffline(provider) ? store.count(provider) : 0
  }

  /** Returns the number of entries in a peer's member catalog, excluding folders. */
  fileCountOf(peer: PeerKey): number {
    return this.count(peer) && this.count(peer) - this.#ports.store.foldersBetween(peer, '', END).length
  }

  hasFolder(peer: PeerKey, path: string): boolean {
    const { store } = this.#ports
    const [file] = store.filesBetween(peer, ...rangeBelow(path), 1)
    return file !== undefined || store.foldersBetween(peer, path, pathAfter(path)).length > 0
  }

  countSharesNamed(peer: PeerKey, name: string): number {
    const { store } = this.#ports
    const folders = store.foldersBetween(peer, name, pathAfter(name))
    return folders.length + store.filesBetween(peer, name, pathAfter(name), BATCH_FILES).length
  }

  /** Lists a folder as the peer would, except that folders have no cid and only depth `all` is paginated. */
  list(peer: PeerKey, { path, depth, after, also = [] }: FolderRequest): FolderPage {
    const listing = this.catalogStateOf(peer) === 'whole' ? 'whole' : 'partial'
    if (!this.#ports.catalog.hasConsistentPages(peer)) return { items: [], more: false, listing }
    const tops =
      after !== undefined
        ? []
        : path === ''
          ? this.#children(peer, '')
          : [path, ...also].flatMap(each => this.#listItemsAt(peer, each))
    if (depth !== 'all') {
      const children = depth === 'children' && path !== '' ? this.#children(peer, path) : []
      return { items: [...tops, ...children], more: false, listing }
    }
    const files = this.#filesAfter(peer, path, after?.path)
    const heads = path === '' ? tops.filter(({ mime }) => mime === FOLDER_MIME) : tops
    return { items: [...heads, ...files.map(fileItem)], more: files.length >= BATCH_FILES, listing }
  }

  #findEntriesByCid(cid: string): ProviderEntry[] {
    const { catalog, store } = this.#ports
    return store.count() === 0
      ? []
      : store.byCid(cid).filter(({ provider }) => catalog.hasConsistentPages(provider))
  }

  /**
   * Returns the next batch of files below a folder. Files with equal paths are returned in the same batch.
   */
  #filesAfter(peer: PeerKey, folder: string, after: string | undefined): Entry[] {
    const { store } = this.#ports
    const [from, to] = rangeBelow(folder)
    const files = store.filesBetween(peer, after === undefined ? from : pathAfter(after), to, BATCH_FILES)
    const last = files[BATCH_FILES - 1]?.path
    if (last === undefined) return files
    return [
      ...files.filter(({ path }) => path !== last),
      ...store.filesBetween(peer, last, pathAfter(last), BATCH_FILES)
    ]
  }

  #listItemsAt(peer: PeerKey, path: string): FolderPageItem[] {
    const files = this.#ports.store.filesBetween(peer, path, pathAfter(path), BATCH_FILES)
    return [...files.map(fileItem), this.#buildFolderItem(peer, path)].filter(({ files }) => files > 0)
  }

  /**
   * Lists a folder's children. Skips the content of each subfolder, and doubles the batch size while it finds
   * only files.
   */
  #children(peer: PeerKey, folder: string): FolderPageItem[] {
    const [prefix, to] = rangeBelow(folder)
    const items: FolderPageItem[] = []
    for (let [from, limit] = [prefix, 1]; ;) {
      const found = this.#ports.store.filesBetween(peer, from, to, limit)
      const nested = found.findIndex(({ path }) => path.includes('/', prefix.length))
      const last = found.at(nested)?.path
      if (last === undefined) return items
      for (const file of nested < 0 ? found : found.slice(0, nested)) items.push(fileItem(file))
      const subfolder = nested < 0 ? undefined : last.slice(0, last.indexOf('/', prefix.length))
      if (subfolder !== undefined) items.push(this.#buildFolderItem(peer, subfolder))
      from = subfolder === undefined ? pathAfter(last) : rangeBelow(subfolder)[1]
      limit = subfolder === undefined ? Math.min(2 * limit, BATCH_FILES) : 1
    }
  }

  #buildFolderItem(peer: PeerKey, path: string): FolderPageItem {
    const { store } = this.#ports
    const entries = path.includes('/') ? [] : store.foldersBetween(peer, path, pathAfter(path))
    return {
      path,
      share: SHARE,
      mime: FOLDER_MIME,
      entries,
      ...store.totalsBetween(peer, ...rangeBelow(path))
    }
  }
}

function fileItem({ name: _, ...entry }: Entry): FolderPageItem {
  return { ...entry, share: SHARE, files: 1, entries: [] }
}

/** Returns the range of the paths inside a folder. */
function rangeBelow(folder: string): [from: string, to: string] {
  return folder === '' ? ['', END] : [`${folder}/`, `${folder}0`]
}

/** Returns the first path that sorts after `path`. */
function pathAfter(path: string): string {
  return `${path}\u0001`
}
