/**
 * One file or folder of the list.
 */

import { ChevronRight, Play } from 'lucide'
import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { peerDisplayName, peerNameOf } from '../api/live.ts'
import { FolderCover } from '../files/cover.tsx'
import {
  type FileListRow,
  isOffline,
  isPlayable,
  type ShownProvider,
  type VisibleRow
} from '../files/rows.ts'
import { ShareContents, withoutShareId } from '../files/share-contents.tsx'
import { currentTrack, play } from '../player/playback.ts'
import { Icon } from '../ui/icon.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { extensionLabelOf, splitByMatches as markedParts } from '../ui/kinds.ts'
import { Menu } from '../ui/menu.tsx'
import { Avatar } from '../ui/person.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { DownloadButton, downloadChipOf } from './download-button.tsx'
import { HandInChip } from './hand-in-chip.tsx'
import { RowActions } from './row-actions.tsx'
import { isPartlySaved } from './saved-rows.ts'

interface Props {
  row: FileListRow
  line: VisibleRow
  kind: 'results' | 'folder'
  /** Whether the facts are in columns, instead of under the name. */
  isCompact: boolean
  /** The link target if the row is a folder. */
  href: string
  marked: string
  isSelected: boolean
  onSelect(isRange: boolean): void
  onExpand(): void
  onOpen(): void
}

export function FileRowView({
  row,
  line,
  kind,
  isCompact,
  href,
  marked,
  isSelected,
  onSelect,
  onExpand,
  onOpen
}: Props) {
  const w = uiStrings.value
  const { isFolder, tags, passage, matches = [] } = row
  const name = isFolder && row.name === row.path ? withoutShareId(row.name) : row.name
  const isStacked = !isCompact && !isWideViewport.value
  const count = isFolder && !row.isUncounted ? w.files(row.files) : ''

  // The tags add nothing if the name contains the title, and a folder view's heading or the path shows the
  // rest.
  const showsAlbum =
    kind === 'folder' || Object.values(tags ?? {}).every((tag = '') => row.path.includes(tag))
  const isRepetition = showsAlbum && tags?.title !== undefined && name.includes(tags.title)
  const isPlaying = currentTrack.value?.place === row.place && currentTrack.value.path === row.path

  const title = (
    <>
      {isFolder ? (
        <a class="name" href={href} title={name}>
          <Marked text={name} words={marked} />
        </a>
      ) : (
        <button type="button" class="name" title={name} onClick={onOpen}>
          <Marked text={name} words={marked} />
        </button>
      )}
      <RowMarks row={row} />
      {!isCompact && <HandInChip item={row} />}
    </>
  )

  const whereabouts = (
    <span class="whereabouts">
      {isStacked && <Holders row={row} />}
      <ParentFolders row={row} marked={marked} />
    </span>
  )

  const date = kind === 'results' ? w.f.shortDate(row.modified, row.datePrecision) : w.f.date(row.modified)
  const source = row.owner && row.holders.find(({ peerId }) => peerId === row.place)
  const contents = name !== row.name && <ShareContents place={row.place} path={row.path} />
  const notes = (
    <>
      {source && (
        <bdi class="matches">{w.list.availableFrom(source.nickname || peerNameOf(source.peerId))}</bdi>
      )}
      {row.showsMatches && !row.isHeading && (
        <span class="matches">{w.list.matchingFiles(matches.length)}</span>
      )}
      {tags && !isRepetition && (
        <span class="music-tags">
          <Marked text={formatTags(tags)} words={marked} />
        </span>
      )}
    </>
  )

  const facts = (
    <span class="facts">
      {isCompact && <Holders row={row} />}
      <span class="col-modified">{row.owner ? w.list.asOf(date) : date}</span>
      <span class="col-format">{(isCompact || isPlayable(row)) && formatOf(row)}</span>
      <span class="col-duration">{formatDurationAndBitrate({ duration: row.duration })}</span>
      <span class="col-size">
        {count !== '' && `${count}, `}
        {!row.isUncounted && w.f.bytes(row.size)}
      </span>
    </span>
  )

  return (
    <div
      class={`line ${isFolder ? 'folder' : ''} ${kind === 'results' ? 'hit' : ''} ${row.isHeading ? 'heading' : ''} ${isPlaying ? 'playing' : ''}`}
      style={{ '--depth': line.depth }}
    >
      <RowCheckbox name={name} isSelected={isSelected} onSelect={onSelect} />
      <div class="col-name">
        {isFolder && (
          <button
            type="button"
            class="icon expand"
            aria-label={w.list.expand(name)}
            aria-expanded={line.isOpen}
            onClick={onExpand}
          >
            <Icon of={ChevronRight} />
          </button>
        )}
        {isFolder ? <FolderCover folder={row} /> : <Kind of={iconKindOf(name)} />}
        {isCompact ? (
          <>
            {title}
            {whereabouts}
            {contents}
            {notes}
          </>
        ) : (
          <div class="stack">
            <p class="first">{title}</p>
            <p class="detail">
              {kind === 'results' && whereabouts}
              {contents || facts}
              {notes}
            </p>
            {passage && (
              <p class="passage">
                {passage.page !== undefined && (
                  <span>{(iconKindOf(name) === 'slides' ? w.found.slide : w.inside.page)(passage.page)}</span>
                )}
                {passage.count === undefined && <span>{w.inside.apart}</span>}
                <Marked text={passage.text} words={marked} isProse />
              </p>
            )}
          </div>
        )}
      </div>
      {isCompact ? facts : !isStacked && <Holders row={row} />}
      <span class="col-play">
        <PlayButton row={row} />
      </span>
      <span class="col-get">
        {isPartlySaved(row) && !downloadChipOf(row) && (
          <span class="part" role="img" aria-label={w.list.hasPart} title={w.list.hasPart} />
        )}
        <DownloadButton row={row} />
        {isCompact && <HandInChip item={row} />}
      </span>
      <Menu about={name}>
        <RowActions row={row} showsParent={kind === 'results'} />
      </Menu>
    </div>
  )
}

function RowMarks({ row: { isCopy, copyOf, isSimilar, offlineFiles, have } }: { row: FileListRow }) {
  const { list, inside } = uiStrings.value
  return (
    <span class="row-marks">
      {isSimilar && <span class="row-mark">{list.similarWord}</span>}
      {copyOf && <bdi class="row-mark">{inside.yourCopy(copyOf.nickname || peerNameOf(copyOf.peerId))}</bdi>}
      {isCopy && !copyOf && (
        <span class="row-mark" title={list.copyHelp}>
          {list.roles.copy}
        </span>
      )}
      {offlineFiles !== undefined && !have && (
        <span class="row-mark" title={list.offlineFiles(offlineFiles)}>
          {list.partlyOffline}
        </span>
      )}
    </span>
  )
}

function ParentFolders({ row, marked }: Pick<Props, 'row' | 'marked'>) {
  const { parentNames = [] } = row
  const { place, path } = row.origin ?? row
  if (parentNames.length === 0) return null

  return (
    <a class="in-folder" href={minorLink(place, folderOf(path))} title={folderOf(path)}>
      {parentNames.map((name, i) => (
        <span key={i} class="cut" style={{ order: -i }}>
          <Marked text={name} words={marked} />
          {i < parentNames.length - 1 && ' / '}
        </span>
      ))}
    </a>
  )
}

export function PlayButton({ row }: { row: FileListRow }) {
  const { player } = uiStrings.value
  if (!isPlayable(row) || isOffline(row)) return null
  return (
    <button
      type="button"
      class="icon"
      aria-label={player.playNamed(row.name)}
      title={player.play}
      onClick={() => play([row])}
    >
      <Icon of={Play} />
    </button>
  )
}

export function RowCheckbox({
  name,
  isSelected,
  onSelect
}: { name: string } & Pick<Props, 'isSelected' | 'onSelect'>) {
  return (
    <label class="select">
      <input
        type="checkbox"
        aria-label={uiStrings.value.browse.select(name)}
        checked={isSelected}
        onClick={({ shiftKey }) => onSelect(shiftKey)}
      />
    </label>
  )
}

/** Names a row's owner or `origin`, and then the other holders. */
export function Holders({ row: { holders, have, origin, owner } }: { row: FileListRow }) {
  const w = uiStrings.value
  const signer: ShownProvider[] = owner
    ? [{ ...owner, state: owner.isReachable ? 'here' : 'away', role: 'owner' }]
    : []
  const named = [...signer, ...holders.filter(({ peerId }) => peerId !== owner?.peerId)]
    .filter(({ state }) => state !== 'denied')
    .map(({ peerId, nickname, state, role }) => ({
      place: peerId,
      nickname: nickname || peerNameOf(peerId),
      role,
      isAway: state === 'away',
      name: nickname ? peerDisplayName({ peerId, nickname }) : peerNameOf(peerId)
    }))
  if (named.length === 0)
    return <span class="col-holders">{have || holders.length === 0 ? w.onThisComputer : w.goneHit}</span>
  if (origin?.place === 'shares' && !owner)
    named.unshift({ place: origin.place, role: origin.role, name: w.list.you, nickname: '', isAway: false })

  const described = named.map(({ name, role, isAway }) => {
    const who = isAway ? `${name} (${w.group.offline})` : name
    return role ? `${who}: ${w.list.roles[role]}` : who
  })
  return (
    <span class="col-holders" title={described.join(', ')}>
      {named.slice(0, 1).map(({ place, name, nickname, role, isAway }) => (
        <a key={place} href={minorLink(place)} data-role={role} class="person">
          {place !== 'shares' && (
            <Avatar peerId={place} name={nickname} presence={isAway ? 'offline' : undefined} />
          )}
          <span class="droppable">
            <bdi class="cut">{name}</bdi>
            {isAway && <span> ({w.group.offline})</span>}
          </span>
        </a>
      ))}
      {named.length > 1 && !owner && `+${named.length - 1}`}
    </span>
  )
}

/**
 * Returns the URL for a secondary link, or undefined on a phone, where the link would be too small to tap.
 */
function minorLink(place: string, path?: string): string | undefined {
  return isWideViewport.value ? pathToFolder(place, path) : undefined
}

/** Returns the format and bitrate, e.g. `MP3 320`. */
export function formatOf({ name, bitrate, isFolder, format = '' }: FileListRow): string {
  return `${isFolder ? format : extensionLabelOf(name)}${bitrate ? ` ${Math.round(bitrate / 1_000)}` : ''}`
}

function Marked({ text, words: wanted, isProse }: { text: string; words: string; isProse?: boolean }) {
  return (
    <bdi>
      {markedParts(text, wanted, isProse).map(({ part, isMatch }, i) =>
        isMatch ? <mark key={i}>{part}</mark> : part
      )}
    </bdi>
  )
}
