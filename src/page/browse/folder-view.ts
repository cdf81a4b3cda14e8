import { useEffect, useRef, useState } from 'preact/hooks'
import { SORT_KEYS } from '../../base/item-comparator.ts'
import type { Listing, ListingRequest } from '../../node/api/listing-shapes.ts'
import { catalogChanges, peers, savedChanges, shares } from '../api/live.ts'
import { type Pager, usePager } from '../files/pager.ts'
import { isPeerLocation } from '../files/rows.ts'
import type { SortOrder } from '../list/sort-menu.tsx'
import { routeParameters } from '../ui/routes.ts'
import { GROUP_FOLDER_PREFIX } from './group-folder.tsx'

/**
 * The delay before a changed folder is listed again, in ms. The node caches a listing for at least two
 * seconds.
 */
const REFRESH_MS = 2_500
/** The polling interval for a peer's restricted folder, in ms, because no event reports its changes. */
const RESTRICTED_REFRESH_MS = 15_000

export interface FolderLocation {
  place: string
  path: string
}

export interface FolderView {
  location: FolderLocation
  query: ListingRequest
  pager: Pager
  listing: Listing | undefined
  /**
   * The latest listing in any order, so that the controls stay mounted and focused while another order loads.
   */
  folder: Listing | undefined
  errorCode: string | undefined
  order: SortOrder
  filter: string
  setFilter(text: string): void
  isGrid: boolean
  isGroupRoot: boolean
}

export function useFolderView(at: string, location: FolderLocation): FolderView {
  const { place, path } = location
  const params = routeParameters.value
  const isGroupRoot = place.startsWith(GROUP_FOLDER_PREFIX) && path === ''
  // The first listing with files selects list or grid, so that the layout does not change while the user is
  // viewing it.
  const [suitsGrid, setSuitsGrid] = useState<boolean>()
  const isChosen = params.view === 'pictures' || params.view === 'list'
  const isAlbum = isGroupRoot && (isChosen ? params.view === 'pictures' : suitsGrid !== false)

  const sort = SORT_KEYS.find(each => each === params.sort) ?? (isAlbum ? 'modified' : 'name')
  const order = (params.order ?? (isAlbum ? 'desc' : 'asc')) === 'desc' ? 'desc' : 'asc'
  const [filter, setFilter] = useState('')
  const query: ListingRequest = {
    place,
    path,
    sort,
    order,
    ...(filter.trim() && { filter }),
    ...(isAlbum && { album: true })
  }

  const pager = usePager(query, at)
  useEffect(() => pager.loadRange(0, 1), [pager])
  useRefresh(pager, place)
  const errorCode = (pager.failure.value as { code?: string } | undefined)?.code
  const isNotFound = errorCode === 'not-found'
  const listing = isNotFound ? undefined : pager.listing.value

  const isMostlyPictures =
    listing === undefined || listing.counts.files === 0 ? undefined : hasMostlyPictures(listing, isGroupRoot)
  useEffect(() => setSuitsGrid(earlier => earlier ?? isMostlyPictures), [isMostlyPictures])
  const prefersGrid = isChosen
    ? params.view === 'pictures'
    : (suitsGrid ?? isMostlyPictures) === true && !listing?.offlineOwner

  const latest = useRef<Listing>(undefined)
  latest.current = isNotFound ? undefined : (listing ?? latest.current)

  return {
    location,
    query,
    pager,
    listing,
    folder: latest.current,
    errorCode,
    order: { sort, order },
    filter,
    setFilter,
    isGrid: isGroupRoot ? isAlbum : prefersGrid,
    isGroupRoot
  }
}

/**
 * Lists the folder again during a scan, after something was saved, and after the shares, or the files
 * that the peer announces, have changed.
 */
function useRefresh(pager: Pager, place: string): void {
  const version =
    place === 'shares'
      ? shares.value.map(({ cid }) => cid).join()
      : peers.value.find(({ peerId }) => peerId === place)?.files
  const listed = useRef(version)
  const [isOutdated, setOutdated] = useState(false)
  const scanning = pager.listing.value?.incomplete === 'scanning' && pager.listing.value
  useEffect(() => {
    if (scanning || (version !== undefined && version !== listed.current)) setOutdated(true)
    listed.current = version ?? listed.current
  }, [version, scanning])
  useEffect(() => {
    const ended = new AbortController()
    catalogChanges.addEventListener(place, () => setOutdated(true), { signal: ended.signal })
    if (isPeerLocation(place))
      savedChanges.addEventListener('change', () => setOutdated(true), { signal: ended.signal })
    return () => ended.abort()
  }, [place])
  const isRestricted =
    isPeerLocation(place) && pager.listing.value?.items.some(({ restricted }) => restricted)
  useEffect(() => {
    if (!isRestricted) return undefined
    const timer = setInterval(() => document.hidden || setOutdated(true), RESTRICTED_REFRESH_MS)
    return () => clearInterval(timer)
  }, [isRestricted])
  // Schedules one refresh once the listing is outdated. Further changes do not postpone it.
  useEffect(() => {
    if (!isOutdated) return undefined
    const timer = setTimeout(() => {
      setOutdated(false)
      pager.refresh()
    }, REFRESH_MS)
    return () => clearTimeout(timer)
  }, [pager, isOutdated])
}

function hasMostlyPictures(
  { counts: { image, video, files, folders } }: Listing,
  isGroupRoot: boolean
): boolean {
  return (image > 0 || isGroupRoot) && 2 * (image + video) > files + folders
}
