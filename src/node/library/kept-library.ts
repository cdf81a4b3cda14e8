/**
 * Reads the kept lists of a group's offline members: searches them, and lists their folders.
 */
import type { Clock, PeerKey } from '../../base/ports.ts'
import type {
  FoundEntries,
  KeptCatalog,
  KeptListState,
  KeptStore,
  ParsedQuery,
  ProviderEntry,
  SearchRange
} from '../../catalog/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { FolderPage, FolderRequest, Item } from '../../wire/list-message.ts'
import { FOLDER_MIME } from './folder-pages.ts'

/** Lists name no shares. */
const SHARE = 'kept'
/** Files that are read at once. */
const STEP = 1_000
/** After every path. */
const END = '\u{10ffff}'

export interface KeptLibraryPorts {
  catalog: Pick<KeptCatalog, 'providers' | 'isShown' | 'stateOf'>
  store: KeptStore
  isOffline(peer: PeerKey): boolean
  clock: Pick<Clock, 'now'>
}

export class KeptLibrary {
  readonly #ports: KeptLibraryPorts

  constructor(ports: KeptLibraryPorts) {
    this.#ports = ports
  }

  /** Undefined unless the peer is offline, and has a list that it wants kept. */
  stateOf(peer: PeerKey): KeptListState | undefined {
    const { catalog, isOffline, clock } = this.#ports
    const state = catalog.stateOf(peer, clock.now())
    return state !== undefined && isOffline(peer) ? state : undefined
  }

  /** The offline members of which some entries are here. */
  providers(): PeerKey[] {
    return this.#ports.catalog.providers().filter(peer => this.#ports.isOffline(peer))
  }

  search(query: ParsedQuery, range: SearchRange): FoundEntries {
    const among = this.providers().filter(peer => (range.provider ?? peer) === peer)
    return this.#ports.store.search(query, { ...range, provider: undefined, among })
  }

  byCid(cid: string): ProviderEntry[] {
    return this.#shownWith(cid).filter(({ provider }) => this.#ports.isOffline(provider))
  }

  /** Of the members that are online. Their lists may be too large for the cache. */
  onlineOffers(cid: string): ProviderEntry[] {
    return this.#shownWith(cid).filter(({ provider }) => !this.#ports.isOffline(provider))
  }

  count(provider?: PeerKey): number {
    const { catalog, store, isOffline } = this.#ports
    if (provider === undefined) return this.providers().reduce((sum, peer) => sum + store.count(peer), 0)
    return catalog.isShown(provider) && isOffline(provider) ? store.count(provider) : 0
  }

  /** Without folders. */
  filesOf(peer: PeerKey): number {
    return this.count(peer) && this.count(peer) - this.#ports.store.foldersBetween(peer, '', END).length
  }

  /** As the peer would answer, except that folders have no cid, and that only a list of `all` has several pages. */
  list(peer: PeerKey, { path, depth, after, also = [] }: FolderRequest): FolderPage {
    const listing = this.stateOf(peer) === 'whole' ? 'whole' : 'partial'
    if (!this.#ports.catalog.isShown(peer)) return { items: [], more: false, listing }
    const tops =
      after !== undefined
        ? []
        : path === ''
          ? this.#children(peer, '')
          : [path, ...also].flatMap(each => this.#at(peer, each))
    if (depth !== 'all') {
      const children = depth === 'children' && path !== '' ? this.#children(peer, path) : []
      return { items: [...tops, ...children], more: false, listing }
    }
    const files = this.#filesAfter(peer, path, after?.path)
    const heads = path === '' ? tops.filter(({ mime }) => mime === FOLDER_MIME) : tops
    return { items: [...heads, ...files.map(fileItem)], more: files.length >= STEP, listing }
  }

  #shownWith(cid: string): ProviderEntry[] {
    const { catalog, store } = this.#ports
    return store.count() === 0 ? [] : store.byCid(cid).filter(({ provider }) => catalog.isShown(provider))
  }

  /** The next files below a folder. Files with equal paths are in the same step. */
  #filesAfter(peer: PeerKey, folder: string, after: string | undefined): Entry[] {
    const { store } = this.#ports
    const [from, to] = below(folder)
    const files = store.filesBetween(peer, after === undefined ? from : next(after), to, STEP)
    const last = files[STEP - 1]?.path
    if (last === undefined) return files
    return [...files.filter(({ path }) => path !== last), ...store.filesBetween(peer, last, next(last), STEP)]
  }

  #at(peer: PeerKey, path: string): Item[] {
    const files = this.#ports.store.filesBetween(peer, path, next(path), STEP)
    return [...files.map(fileItem), this.#folder(peer, path)].filter(({ files }) => files > 0)
  }

  /** It jumps over each subfolder, and reads the more at once the longer it meets only files. */
  #children(peer: PeerKey, folder: string): Item[] {
    const [prefix, to] = below(folder)
    const items: Item[] = []
    for (let [from, limit] = [prefix, 1]; ; ) {
      const found = this.#ports.store.filesBetween(peer, from, to, limit)
      const nested = found.findIndex(({ path }) => path.includes('/', prefix.length))
      const last = found.at(nested)?.path
      if (last === undefined) return items
      for (const file of nested < 0 ? found : found.slice(0, nested)) items.push(fileItem(file))
      const subfolder = nested < 0 ? undefined : last.slice(0, last.indexOf('/', prefix.length))
      if (subfolder !== undefined) items.push(this.#folder(peer, subfolder))
      from = subfolder === undefined ? next(last) : below(subfolder)[1]
      limit = subfolder === undefined ? Math.min(2 * limit, STEP) : 1
    }
  }

  #folder(peer: PeerKey, path: string): Item {
    const { store } = this.#ports
    const entries = path.includes('/') ? [] : store.foldersBetween(peer, path, next(path))
    return { path, share: SHARE, mime: FOLDER_MIME, entries, ...store.totalsBetween(peer, ...below(path)) }
  }
}

function fileItem({ name: _, ...entry }: Entry): Item {
  return { ...entry, share: SHARE, files: 1, entries: [] }
}

/** The range of the paths inside a folder. */
function below(folder: string): [from: string, to: string] {
  return folder === '' ? ['', END] : [`${folder}/`, `${folder}0`]
}

/** The first path after this one. */
function next(path: string): string {
  return `${path}\u0001`
}
