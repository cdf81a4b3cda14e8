/**
 * Browse: the folders of a peer, of this node's shares, or of a finished download, a followed folder or a group folder.
 */

import type { ComponentChildren } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { folderTarget } from '../../base/hit-folders.ts'
import type { Listing, ListingItem, ListingRequest } from '../../node/api/listing-shapes.ts'
import { catalogChanges, downloads, nameOf, peers, shares, status, versionOf } from '../api/live.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import { hits } from '../search/search.ts'
import { explain } from '../ui/attempt.ts'
import { kindOf } from '../ui/kinds.ts'
import { Island, Wave } from '../ui/parts.tsx'
import { go, parameters, pathTo, pathToFolder } from '../ui/places.ts'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'
import { getAll, saveZip } from './actions.ts'
import { Album, type Playing } from './album.tsx'
import { useCloseOnBack } from './close-on-back.ts'
import { AddToFolder, GROUP_FOLDER, useGroupFolder } from './group-folder.tsx'
import { Line, Tile } from './items.tsx'
import { Namesakes } from './namesakes.tsx'
import { indexOf, type Located, type Pager, usePager } from './pager.ts'
import { useSelection } from './tracking.ts'
import { DeleteButton, type Trash, TrashOutcome, useTrash } from './trash.tsx'
import { Viewer } from './viewer.tsx'
import { VirtualList } from './virtual-list.tsx'
import { albumWords } from './words.ts'

const SORTS = ['name', 'size', 'modified'] as const
/** The node reuses a listing for at least two seconds, ms. */
const REFRESH_MS = 2_500
const DOWNLOAD = 'download:'
/** Known only to the page, which lists the latest finished download of that follow. */
const FOLLOW = 'follow:'

interface Where {
  place: string
  path: string
}

export function Browse() {
  const { at = 'shares', path = '' } = parameters.value
  const version = at.startsWith(FOLLOW) ? versionOf(at.slice(FOLLOW.length)) : undefined
  const stable = at === status.value?.peerId ? 'shares' : at
  const place = version === undefined ? stable : DOWNLOAD + version.id
  const [playing, setPlaying] = useState<Playing>()
  if (place.startsWith(FOLLOW))
    return status.value === undefined ? null : (
      <div class="closed">
        <h1>{words.value.errors['not-found']}</h1>
        <p>{words.value.follow.noVersion}</p>
        <a href={pathTo('transfers')}>{words.value.transfers}</a>
      </div>
    )
  return (
    <div class="browse">
      <Folder key={`${stable}/${path}`} at={stable} place={place} path={path} onPlay={setPlaying} />
      {playing !== undefined && <Album playing={playing} onChange={setPlaying} />}
    </div>
  )
}

function Folder({ at, place, path, onPlay }: Where & { at: string; onPlay(playing: Playing): void }) {
  const w = words.value
  const given = parameters.value
  const isGroupRoot = place.startsWith(GROUP_FOLDER) && path === ''
  // The first listing with files decides, so that the view does not change while somebody looks at it.
  const [suitsGrid, setSuitsGrid] = useState<boolean>()
  const isChosen = given.view === 'pictures' || given.view === 'list'
  const isAlbum = isGroupRoot && (isChosen ? given.view === 'pictures' : suitsGrid !== false)
  const sort = SORTS.find(one => one === given.sort) ?? (isAlbum ? 'modified' : 'name')
  const order = (given.order ?? (isAlbum ? 'desc' : 'asc')) === 'desc' ? 'desc' : 'asc'
  const query: ListingRequest = { place, path, sort, order, ...(isAlbum && { album: true }) }
  const pager = usePager(query, at)
  const groupFolder = useGroupFolder(place, pager)
  useEffect(() => pager.want(0, 1), [pager])
  useRefresh(pager, place)
  const fault = (pager.failure.value as { code?: string } | undefined)?.code
  const isGone = fault === 'not-found'
  const listing = isGone ? undefined : pager.listing.value
  const isMostlyPictures =
    listing === undefined || listing.counts.files === 0 ? undefined : hasMostlyPictures(listing, isGroupRoot)
  useEffect(() => setSuitsGrid(earlier => earlier ?? isMostlyPictures), [isMostlyPictures])
  const isGrid = isGroupRoot
    ? isAlbum
    : isChosen
      ? given.view === 'pictures'
      : (suitsGrid ?? isMostlyPictures) === true
  const otherFiles = isAlbum && listing !== undefined ? listing.counts.files - listing.total : 0
  // The controls stay, and keep the focus, while another order loads.
  const latest = useRef<Listing>(undefined)
  latest.current = isGone ? undefined : (listing ?? latest.current)
  const [selected, setSelected] = useSelection(query, pager.revision.value)
  const [viewed, setViewed] = useState<Located>()
  const closeViewer = useCloseOnBack(viewed !== undefined, () => setViewed(undefined))
  const hasNoFiles = isGone || (listing !== undefined && listing.total <= listing.counts.folders)
  useEffect(() => {
    if (hasNoFiles) closeViewer()
  }, [hasNoFiles])
  const trash = useTrash(groupFolder?.id ?? '', () => pager.refresh())
  const toggle = (item: ListingItem): void => {
    const next = new Map(selected)
    if (!next.delete(item.path)) next.set(item.path, item)
    setSelected(next)
  }
  const play = async (track?: string): Promise<void> => {
    const tracks: ListingRequest = { place, path, kind: 'audio' }
    onPlay({ query: tracks, index: track === undefined ? 0 : ((await indexOf(tracks, track)) ?? 0) })
  }
  const drawn = (item: ListingItem, index: number) => {
    const props = {
      item,
      href: pathTo('browse', { ...given, path: item.path }),
      isSelected: selected.has(item.path),
      onToggle: () => toggle(item),
      onOpen: () =>
        kindOf(item.mime) === 'sound' ? void play(item.path).catch(report) : setViewed({ index, item })
    }
    return isGrid ? <Tile {...props} isRemote={isPeer(place)} /> : <Line {...props} />
  }
  const folder = latest.current
  return (
    <>
      <Heading title={groupFolder?.name ?? titleOf(place)} at={at} place={place} path={path}>
        {isGroupRoot && groupFolder !== undefined && <AddToFolder folder={groupFolder} />}
      </Heading>
      {folder !== undefined && (
        <div class="tools">
          <div class="doing">
            <p role="status">
              {selected.size > 0
                ? w.browse.selected(
                    selected.size,
                    w.f.bytes([...selected.values()].reduce((sum, { size }) => sum + size, 0))
                  )
                : `${w.filesAndFolders(folder.counts.files, folder.counts.folders)}, ${w.f.bytes(folder.size)}`}{' '}
              {selected.size > 0 && (
                <button type="button" class="link" onClick={() => setSelected(new Map())}>
                  {w.browse.clear}
                </button>
              )}
            </p>
            <Actions
              place={place}
              path={path}
              folder={folder}
              canPlay={!isAlbum && folder.counts.audio > 0}
              selected={[...selected.values()]}
              trash={trash}
              onClear={() => setSelected(new Map())}
              onPlay={() => void play().catch(report)}
            />
          </div>
          <Arrangement
            sort={sort}
            order={order}
            isGrid={isGrid}
            hasGrid={isGroupRoot || isGrid || folder.counts.image + folder.counts.video > 0}
            listLabel={isGroupRoot ? albumWords.value.byMember : w.browse.list}
          />
        </div>
      )}
      {viewed === undefined && <TrashOutcome trash={trash} />}
      {pager.failure.value !== undefined && (
        <p class="failed" role="alert">
          <span class="trouble">{explain(pager.failure.value)}</span>{' '}
          <button type="button" class="link" onClick={() => pager.retry()}>
            {w.retry}
          </button>
        </p>
      )}
      {fault === 'conflict' && <Namesakes at={at} path={path} />}
      {listing === undefined && pager.failure.value === undefined && (
        <p class="empty" role="status">
          <Wave /> {w.folderLoading}
        </p>
      )}
      {listing?.incomplete && <p class="others">{w.browse[listing.incomplete]}</p>}
      {otherFiles > 0 && (
        <p class="others">
          <a href={pathTo('browse', { at, view: 'list' })}>{albumWords.value.otherFiles(otherFiles)}</a>
        </p>
      )}
      {listing?.total === 0 && !listing.incomplete && (
        <p class="empty">
          {isGroupRoot
            ? albumWords.value[otherFiles > 0 ? 'noPictures' : 'empty']
            : path === ''
              ? w.browse.nothing
              : w.emptyFolder}
        </p>
      )}
      {listing !== undefined && listing.total > 0 && (
        <VirtualList pager={pager} total={listing.total} isGrid={isGrid} label={w.browse.items}>
          {drawn}
        </VirtualList>
      )}
      {listing !== undefined && viewed !== undefined && (
        <Viewer
          query={query}
          start={viewed}
          revision={pager.revision.value}
          listing={listing}
          trash={trash}
          isRemote={isPeer(place)}
          onClose={closeViewer}
        />
      )}
    </>
  )
}

/** Lists the folder again during a scan, and after the shares, or the files that the peer announces, have changed. */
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
  // Later changes do not postpone the listing.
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

function isPeer(place: string): boolean {
  return place !== 'shares' && !place.startsWith(DOWNLOAD) && !place.startsWith(GROUP_FOLDER)
}

function titleOf(place: string): string {
  const w = words.value
  if (place === 'shares') return w.myShares
  if (place.startsWith(GROUP_FOLDER)) return albumWords.value.groupFolder
  if (!isPeer(place)) return downloads.value.find(({ id }) => DOWNLOAD + id === place)?.name ?? w.transfers
  if (peers.value.some(({ peerId }) => peerId === place)) return nameOf(place)
  // A provider of a hit may be several hops away.
  return (
    hits.value.flatMap(hit => hit.providers).find(({ peerId }) => peerId === place)?.nickname || nameOf(place)
  )
}

function Heading({
  title,
  at,
  place,
  path,
  children
}: Where & { title: string; at: string; children: ComponentChildren }) {
  const w = words.value
  const heading = useRef<HTMLHeadingElement>(null)
  // The link that led here is gone, and the focus with it.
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
      {isPeer(place) && <Island seed={place} size={44} />}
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

interface ActionsProps extends Where {
  folder: Listing
  selected: readonly ListingItem[]
  trash: Trash
  canPlay: boolean
  onClear(): void
  onPlay(): void
}

/** They apply to the selection, or else to the whole folder. */
function Actions({ place, path, folder, selected, trash, canPlay, onClear, onPlay }: ActionsProps) {
  const w = words.value
  const isWhole = selected.length === 0
  const wanted = isWhole ? [{ name: path.replace(/^.*\//s, ''), path, target: folder.target }] : selected
  const names = isWhole
    ? {}
    : { names: selected.map(item => item.path.slice(path === '' ? 0 : folder.path.length + 1)) }
  if (folder.counts.files + folder.counts.folders === 0) return null
  return (
    <div class="acts">
      {isPeer(place) && wanted.every(({ target }) => target !== null) && (
        <button type="button" class="main" onClick={() => void getAll(wanted).then(onClear, report)}>
          {isWhole ? w.getFolder : w.browse.getSelected}
        </button>
      )}
      {isPeer(place) && isWhole && path !== '' && (
        <FollowButton target={folderTarget(place, path)} name={path.replace(/^.*\//s, '')} />
      )}
      <button
        type="button"
        onClick={() => void saveZip({ place, path, ...names }, isPeer(place)).catch(report)}
      >
        {w.browse.zip}
      </button>
      <DeleteButton trash={trash} items={selected} />
      {canPlay && (
        <button type="button" onClick={onPlay}>
          {w.browse.playAll}
        </button>
      )}
    </div>
  )
}

interface ArrangementProps {
  sort: (typeof SORTS)[number]
  order: 'asc' | 'desc'
  isGrid: boolean
  hasGrid: boolean
  listLabel: string
}

function Arrangement({ sort, order, isGrid, hasGrid, listLabel }: ArrangementProps) {
  const w = words.value
  const change = (changed: Record<string, string>): void => go('browse', { ...parameters.value, ...changed })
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
                onChange={() => change({ view: grid ? 'pictures' : 'list' })}
              />
              <span>{grid ? w.kinds.picture : listLabel}</span>
            </label>
          ))}
        </fieldset>
      )}
      <select
        aria-label={w.browse.sort}
        value={`${sort} ${order}`}
        onChange={({ currentTarget }) => {
          const [by = '', direction = ''] = currentTarget.value.split(' ')
          change({ sort: by, order: direction })
        }}
      >
        {Object.entries(w.browse.orders).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
    </div>
  )
}
