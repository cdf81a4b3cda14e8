/**
 * The Browse view, which lists the folders of a peer, this node's shares, a finished download, a followed folder or a group
 * folder.
 */

import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import { SORT_KEYS } from '../../base/item-comparator.ts'
import type { Listing, ListingRequest } from '../../node/api/listing-shapes.ts'
import {
  allDownloads,
  catalogChanges,
  downloadAt,
  latestDownloadOf,
  peerNameOf,
  peers,
  shares,
  status
} from '../api/live.ts'
import { FolderCover } from '../files/cover.tsx'
import { type LocatedItem, type Pager, usePager } from '../files/pager.ts'
import {
  type FileListRow,
  folderRow,
  isPeerLocation,
  isTrack,
  outermostRows,
  type VisibleRow,
  visibleRowsOf
} from '../files/rows.ts'
import { albumStrings } from '../files/words.ts'
import { FollowButton, followOf } from '../follow/follow-button.tsx'
import { queueDownloads, saveZip } from '../list/actions.tsx'
import { FileList } from '../list/file-list.tsx'
import { isPending } from '../list/row-downloads.ts'
import type { RowSelection } from '../list/selection.ts'
import { SelectionBar } from '../list/selection-bar.tsx'
import { SortMenu, type SortOrder } from '../list/sort-menu.tsx'
import { VirtualList } from '../list/virtual-list.tsx'
import { play } from '../player/playback.ts'
import { hits } from '../search/search.ts'
import { explainError } from '../ui/attempt.ts'
import { useCloseOnBack } from '../ui/close-on-back.ts'
import { ActivityIndicator, PeerAvatar } from '../ui/parts.tsx'
import { memberCatalogStatusText } from '../ui/presence.ts'
import { navigate, pathTo, pathToFolder, routeParameters } from '../ui/routes.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { AddToFolder, GROUP_FOLDER_PREFIX, useGroupFolder } from './group-folder.tsx'
import { SameNameShares } from './same-name-shares.tsx'
import { Tile } from './tile.tsx'
import { useFolderSelection } from './tracking.ts'
import { DeleteButton, DeletionResult, type TrashActions, useTrash } from './trash.tsx'
import { Viewer } from './viewer.tsx'

/** The maximum number of file patterns for one followed folder. */
const MAX_PATTERNS = 64
/** The delay before a changed folder is listed again, in ms. The node caches a listing for at least two seconds. */
const REFRESH_MS = 2_500
/** The polling interval for a peer's restricted folder, in ms, because no event reports its changes. */
const RESTRICTED_REFRESH_MS = 15_000
const DOWNLOAD = 'download:'
/**
 * A location prefix that only the web interface understands. It resolves to the latest finished download of a followed folder.
 */
const FOLLOW = 'follow:'

interface FolderLocation {
  place: string
  path: string
}

export function Browse() {
  const { at = 'shares', path = '' } = routeParameters.value
  const version = at.startsWith(FOLLOW) ? latestDownloadOf(at.slice(FOLLOW.length)) : undefined
  const stable = at === status.value?.peerId ? 'shares' : at
  const place = version === undefined ? stable : DOWNLOAD + version.id
  if (place.startsWith(FOLLOW))
    return status.value === undefined ? null : (
      <div class="closed">
        <h1>{uiStrings.value.errors['not-found']}</h1>
        <p>{uiStrings.value.follow.noVersion}</p>
        <a href={pathTo('transfers')}>{uiStrings.value.transfers}</a>
      </div>
    )
  return (
    <div class="browse">
      <Folder key={`${stable}/${path}`} at={stable} place={place} path={path} />
    </div>
  )
}

function Folder({ at, place, path }: FolderLocation & { at: string }) {
  const w = uiStrings.value
  const params = routeParameters.value
  const isGroupRoot = place.startsWith(GROUP_FOLDER_PREFIX) && path === ''
  // The first listing with files selects list or grid, so that the layout does not change while the user is viewing it.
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
  const groupFolder = useGroupFolder(place, pager)
  useEffect(() => pager.loadRange(0, 1), [pager])
  useRefresh(pager, place)
  const errorCode = (pager.failure.value as { code?: string } | undefined)?.code
  const isNotFound = errorCode === 'not-found'
  const listing = isNotFound ? undefined : pager.listing.value
  const isMostlyPictures =
    listing === undefined || listing.counts.files === 0 ? undefined : hasMostlyPictures(listing, isGroupRoot)
  useEffect(() => setSuitsGrid(earlier => earlier ?? isMostlyPictures), [isMostlyPictures])
  const isGrid = isGroupRoot
    ? isAlbum
    : isChosen
      ? params.view === 'pictures'
      : (suitsGrid ?? isMostlyPictures) === true && !listing?.offlineOwner
  const otherFiles =
    isAlbum && listing !== undefined && !query.filter ? listing.counts.files - listing.total : 0
  // Keep the previous listing, so that the controls stay mounted and focused while another sort order loads.
  const latest = useRef<Listing>(undefined)
  latest.current = isNotFound ? undefined : (listing ?? latest.current)
  const selection = useFolderSelection(query, pager)
  const [viewed, setViewed] = useState<LocatedItem>()
  const closeViewer = useCloseOnBack(viewed !== undefined, () => setViewed(undefined))
  const hasNoFiles = isNotFound || (listing !== undefined && listing.total <= listing.counts.folders)
  useEffect(() => {
    if (hasNoFiles) closeViewer()
  }, [hasNoFiles])
  const trash = useTrash(groupFolder?.id ?? '', () => pager.refresh())
  const rows = pager.rows.value
  const hrefOf = (row: FileListRow): string => pathTo('browse', { ...params, path: row.path })
  const open = ({ row, index, depth }: Pick<VisibleRow, 'row' | 'index' | 'depth'>): boolean => {
    if (row !== undefined && isTrack(row) && isWideViewport.value) play([row])
    else if (row !== undefined && depth === 0) setViewed({ index, item: row })
    else return false
    return true
  }
  const renderTile = (index: number) => {
    const row = rows[index]
    return (
      row && (
        <Tile
          item={row}
          href={hrefOf(row)}
          isSelected={selection.selected.has(row.key)}
          onSelect={isRange =>
            selection.toggle(
              visibleRowsOf(rows, () => undefined),
              index,
              isRange
            )
          }
          onOpen={() => open({ row, index, depth: 0 })}
        />
      )
    )
  }
  const folder = latest.current
  return (
    <>
      <Heading title={groupFolder?.name ?? titleOf(place)} at={at} place={place} path={path} folder={folder}>
        {isGroupRoot && groupFolder !== undefined && <AddToFolder folder={groupFolder} />}
      </Heading>
      {folder !== undefined && (
        <div class="tools">
          {selection.selected.size > 0 ? (
            <SelectionActions
              followed={pager.listing.value?.followed}
              place={place}
              path={path}
              selection={selection}
              trash={trash}
            />
          ) : (
            <FolderActions
              place={place}
              path={path}
              folder={folder}
              matches={query.filter ? folder.total : undefined}
              canPlay={!isAlbum && folder.hasAudio === true}
            />
          )}
          <ViewControls
            order={{ sort, order }}
            filter={filter}
            onFilter={setFilter}
            isGrid={isGrid}
            hasGrid={isGroupRoot || isGrid || folder.counts.image + folder.counts.video > 0}
            listLabel={isGroupRoot ? albumStrings.value.byMember : w.browse.list}
          />
        </div>
      )}
      {viewed === undefined && <DeletionResult trash={trash} />}
      {pager.failure.value !== undefined && (
        <p class="failed" role="alert">
          <span class="trouble">{explainError(pager.failure.value)}</span>{' '}
          <button type="button" class="link" onClick={() => pager.retry()}>
            {w.retry}
          </button>
        </p>
      )}
      {errorCode === 'conflict' && <SameNameShares at={at} path={path} />}
      {listing === undefined && pager.failure.value === undefined && (
        <p class="empty" role="status">
          <ActivityIndicator /> {w.folderLoading}
        </p>
      )}
      {listing?.offlineOwner && (
        <p class="others">
          <bdi>{memberCatalogStatusText(listing.offlineOwner, w)}</bdi>
        </p>
      )}
      {listing?.incomplete && !listing.offlineOwner && <p class="others">{w.browse[listing.incomplete]}</p>}
      {listing?.total === 0 && query.filter && <p class="empty">{w.noMatch}</p>}
      {otherFiles > 0 && (
        <p class="others">
          <a href={pathTo('browse', { at, view: 'list' })}>{albumStrings.value.otherFiles(otherFiles)}</a>
        </p>
      )}
      {listing?.total === 0 && !listing.incomplete && !query.filter && (
        <p class="empty">
          {isGroupRoot
            ? albumStrings.value[otherFiles > 0 ? 'noPictures' : 'empty']
            : path === ''
              ? w.browse.nothing
              : w.emptyFolder}
        </p>
      )}
      {folder !== undefined && folder.total > 0 && !isGrid && (
        <FileList
          label={w.browse.items}
          kind="folder"
          rows={rows}
          selection={selection}
          order={{ sort, order }}
          onSortChange={setViewOptions}
          marked={filter}
          hrefOf={hrefOf}
          onOpen={open}
          onRendered={pager.loadRange}
        />
      )}
      {listing !== undefined && listing.total > 0 && isGrid && (
        <VirtualList
          total={listing.total}
          isGrid
          label={w.browse.items}
          onRendered={pager.loadRange}
          keyOf={index => rows[index]?.key ?? index}
        >
          {renderTile}
        </VirtualList>
      )}
      {listing !== undefined && viewed !== undefined && (
        <Viewer
          query={query}
          start={viewed}
          revision={pager.revision.value}
          listing={listing}
          trash={trash}
          isRemote={isPeerLocation(place)}
          onClose={closeViewer}
        />
      )}
    </>
  )
}

/** Lists the folder again during a scan, after downloads from the peer, and after the shares, or the files that the peer announces, have changed. */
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
    return () => ended.abort()
  }, [place])
  // Only the node can tell whether a download that began before the listing has its content.
  const isDownloading = allDownloads.value.some(
    download => download.place?.peerId === place && isPending(download)
  )
  useEffect(() => (isDownloading ? () => setOutdated(true) : undefined), [isDownloading])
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

function titleOf(place: string): string {
  const w = uiStrings.value
  if (place === 'shares') return w.myShares
  if (place.startsWith(GROUP_FOLDER_PREFIX)) return albumStrings.value.groupFolder
  if (!isPeerLocation(place)) return downloadAt(place)?.name ?? w.transfers
  if (peers.value.some(({ peerId }) => peerId === place)) return peerNameOf(place)
  // A search hit's provider may not be connected, so its nickname is taken from the hits.
  return (
    hits.value.flatMap(hit => hit.providers).find(({ peerId }) => peerId === place)?.nickname ||
    peerNameOf(place)
  )
}

function Heading({
  title,
  at,
  place,
  path,
  folder,
  children
}: FolderLocation & { title: string; at: string; folder: Listing | undefined; children: ComponentChildren }) {
  const w = uiStrings.value
  const heading = useRef<HTMLHeadingElement>(null)
  // Focus the heading, because the focused link that led here has been removed.
  useLayoutEffect(() => heading.current?.focus({ preventScroll: true }), [])
  const parts = path === '' ? [] : path.split('/')
  const crumbs = [title, ...parts].map((name, i) => ({
    name,
    href: pathToFolder(at, parts.slice(0, i).join('/'))
  }))
  const current = crumbs.pop()?.name
  if (place.startsWith(DOWNLOAD)) crumbs.unshift({ name: w.transfers, href: pathTo('transfers') })
  return (
    <header>
      {path !== '' || place.startsWith(DOWNLOAD) ? (
        <FolderCover
          folder={{
            place,
            path,
            ...(folder === undefined
              ? { isUnlisted: true }
              : { size: folder.size, hasAudio: folder.hasAudio })
          }}
        />
      ) : (
        isPeerLocation(place) && <PeerAvatar seed={place} size={44} />
      )}
      <div>
        {crumbs.length > 0 && (
          <nav class="crumbs" aria-label={w.browse.path}>
            {crumbs.map(({ name, href }) => (
              <span key={href}>
                <a href={href}>
                  <bdi>{name}</bdi>
                </a>
              </span>
            ))}
          </nav>
        )}
        <h1 ref={heading} tabIndex={-1}>
          <bdi>{current}</bdi>
        </h1>
      </div>
      {children}
    </header>
  )
}

function SelectionActions({
  place,
  path,
  selection,
  trash,
  followed
}: FolderLocation & { followed: string | undefined; selection: RowSelection; trash: TrashActions }) {
  const rows = outermostRows([...selection.selected.values()])
  return (
    <SelectionBar selection={selection}>
      {isPeerLocation(place) && path !== '' && rows.length <= MAX_PATTERNS && (
        <FollowButton
          target={remoteFolderPath(place, path)}
          name={path.replace(/^.*\//s, '')}
          followed={followed}
          only={rows.map(row => row.path.slice(path.length))}
        />
      )}
      <DeleteButton trash={trash} items={rows} />
    </SelectionBar>
  )
}

/** Shows actions for the entire folder, which are hidden while a filter is set. @param matches - the number of filter matches */
function FolderActions({
  place,
  path,
  folder,
  matches,
  canPlay
}: FolderLocation & { folder: Listing; matches: number | undefined; canPlay: boolean }) {
  const w = uiStrings.value
  const { counts, size, offlineOwner } = folder
  const row = folderRow(place, path, 0, folder)
  const follow = followOf(row.target ?? '', row.followed)
  const isFullyFollowed = follow !== undefined && follow.only === undefined
  const getLabel = offlineOwner ? w.getLater : w.getFolder

  return (
    <div class="doing">
      <p role="status">
        {matches === undefined
          ? `${w.filesAndFolders(counts.files, counts.folders)}, ${w.f.bytes(size)}`
          : w.list.matches(matches)}
      </p>
      {counts.files + counts.folders > 0 && matches === undefined && (
        <div class="acts">
          {row.target !== null && (
            <>
              {!isFullyFollowed && (
                <button type="button" class="main" onClick={() => void queueDownloads([row])}>
                  {row.update ? w.update.action : getLabel}
                </button>
              )}
              <FollowButton target={row.target} name={row.name} followed={row.followed} />
            </>
          )}
          {!offlineOwner && (
            <button type="button" onClick={() => void saveZip({ place, path }).catch(showErrorToast)}>
              {w.browse.zip}
            </button>
          )}
          {canPlay && (!offlineOwner || folder.items.some(({ have }) => have)) && (
            <button type="button" onClick={() => play([row])}>
              {w.browse.playAll}
            </button>
          )}
        </div>
      )}
    </div>
  )
}

function setViewOptions(changed: SortOrder | { view: string }): void {
  navigate('browse', { ...routeParameters.value, ...changed })
}

interface ViewControlsProps {
  order: SortOrder
  filter: string
  onFilter(text: string): void
  isGrid: boolean
  hasGrid: boolean
  listLabel: string
}

function ViewControls({ order, filter, onFilter, isGrid, hasGrid, listLabel }: ViewControlsProps) {
  const w = uiStrings.value
  return (
    <div class="filters">
      {hasGrid && (
        <fieldset class="tabs">
          <legend class="unseen">{w.views}</legend>
          {[false, true].map(grid => (
            <label key={grid}>
              <input
                type="radio"
                name="view"
                checked={grid === isGrid}
                onChange={() => setViewOptions({ view: grid ? 'pictures' : 'list' })}
              />
              <span>{grid ? w.kinds.picture : listLabel}</span>
            </label>
          ))}
        </fieldset>
      )}
      <input
        type="text"
        aria-label={w.list.filter}
        placeholder={w.list.filterPlaceholder}
        value={filter}
        maxLength={200}
        autocapitalize="off"
        onInput={({ currentTarget }) => onFilter(currentTarget.value)}
      />
      <SortMenu kind="folder" order={order} onOrder={setViewOptions} />
    </div>
  )
}
