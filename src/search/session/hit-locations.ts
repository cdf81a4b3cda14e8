/**
 * Collects every path at which a search has found a file. A hit keeps few providers and one path for each,
 * which would hide a folder whose files are all in other folders too. Pure.
 */
import { compareNames, folderOf, locationsOf, remoteFolderPath } from '../../base/hit-folders.ts'
import type { PeerKey } from '../../base/ports.ts'
import { folderMatches, type ParsedQuery } from '../../catalog/index.ts'
import type { Hit, HitLocation, HitRow } from './results.ts'

/** The maximum number of locations that one search records. */
const MAX_LOCATIONS = 50_000
/**
 * The estimated heap size of a recorded location, and the additional size of one that waits for a page, in
 * bytes.
 */
const SEEN_BYTES = 200
const PENDING_BYTES = 200

/** The locations that belong to one result page. Their files may have been hits of an earlier page. */
export interface PageLocations {
  locations: HitLocation[]
  /** Whether some folders appear on no page. */
  isCut: boolean
}

interface ClosedPage {
  rows: readonly HitRow[]
  /** Whether a cid is on this page or an earlier one. */
  isShown(cid: string): boolean
  /** The number of folders per peer beyond which only new hits add folders. */
  limit: number
  /** Whether a page can show a folder that has no new hit. */
  showsFoldersAlone: boolean
}

export class HitLocations {
  /** The locations of the page that was closed last. */
  page: PageLocations = { locations: [], isCut: false }
  /** The peers with folders that wait for a later page, although all their files have been shown. */
  readonly waiting = new Set<PeerKey>()
  readonly #query: ParsedQuery
  #seen = new Set<string>()
  #pending: HitLocation[] = []

  constructor(query: ParsedQuery) {
    this.#query = query
  }

  get bytes(): number {
    return this.#seen.size * SEEN_BYTES + this.#pending.length * PENDING_BYTES
  }

  add(hit: Hit): void {
    for (const location of allLocationsOf(hit)) {
      const key = `${location.provider.peerId} ${location.entry.cid} ${location.entry.path}`
      if (this.#seen.has(key) || this.#seen.size >= MAX_LOCATIONS) continue
      this.#seen.add(key)
      this.#pending.push(location)
    }
  }

  removeBlocked(isBlocked: (id: string) => boolean): void {
    this.#pending = this.#pending.filter(
      ({ entry, provider }) => !isBlocked(entry.cid) && !isBlocked(provider.peerId)
    )
  }

  /**
   * Assigns locations to a page: those in the folders of its hits, and in folders that no later hit would
   * reveal.
   */
  closePage({ rows, isShown, limit, showsFoldersAlone }: ClosedPage): void {
    const cids = new Set(rows.map(({ cid }) => cid))
    const onPage = new Map<PeerKey, Set<string>>()
    for (const { provider, path } of rows.flatMap(locationsOf))
      onPage.set(provider.peerId, (onPage.get(provider.peerId) ?? new Set<string>()).add(folderOf(path)))

    const byFolder = Map.groupBy(this.#pending, ({ provider, entry }) =>
      remoteFolderPath(provider.peerId, folderOf(entry.path))
    )
    const hidden: Array<{ peer: PeerKey; folder: string; locations: HitLocation[] }> = []
    const taken: HitLocation[][] = []
    const pending: HitLocation[][] = []
    for (const locations of byFolder.values()) {
      const { provider, entry } = locations[0] as HitLocation
      const peer = provider.peerId
      const folder = folderOf(entry.path)
      const { shown = [], later = [] } = Object.groupBy(locations, each =>
        isShown(each.entry.cid) ? 'shown' : 'later'
      )

      if (onPage.get(peer)?.has(folder)) {
        taken.push(shown)
        pending.push(later)
      } else if (later.length > 0) pending.push(locations)
      else if (shown.length > 1 || folder === '' || folderMatches(this.#query, folder))
        hidden.push({ peer, folder, locations })
    }

    let isCut = this.#seen.size >= MAX_LOCATIONS
    this.waiting.clear()
    for (const { peer, folder, locations } of hidden.sort((a, b) => compareNames(a.folder, b.folder))) {
      const folders = onPage.get(peer) ?? new Set<string>()
      const canBeShown = showsFoldersAlone || locations.some(({ entry }) => cids.has(entry.cid))

      if (canBeShown && folders.size < limit) {
        onPage.set(peer, folders.add(folder))
        taken.push(locations)
      } else if (showsFoldersAlone) {
        this.waiting.add(peer)
        pending.push(locations)
      } else isCut = true
    }

    this.#pending = pending.flat()
    this.page = { locations: taken.flat(), isCut }
  }

  clone(): HitLocations {
    const copy = new HitLocations(this.#query)
    copy.#seen = new Set(this.#seen)
    copy.#pending = [...this.#pending]
    return copy
  }
}

/** Returns a hit's locations, as far as their paths are known. */
export function allLocationsOf({ entry, providers, locations, score, restricted }: Hit): HitLocation[] {
  return (
    locations ??
    locationsOf({ path: entry.path, providers }).map(({ provider }) => ({
      entry,
      provider,
      score,
      restricted
    }))
  )
}
