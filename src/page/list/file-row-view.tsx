/**
 * One file or folder of the list.
 */

import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { peerNameOf } from '../api/live.ts'
import { FileIcon, FolderCover } from '../files/cover.tsx'
import { type FileListRow, isOffline, isTrack, type VisibleRow } from '../files/rows.ts'
import { currentTrack, play } from '../player/playback.ts'
import { Icon } from '../ui/icon.tsx'
import { extensionLabelOf, splitByMatches as markedParts } from '../ui/kinds.ts'
import { pathToFolder } from '../ui/routes.ts'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { DownloadButton } from './download-button.tsx'

const NAMED_HOLDERS = 2

interface Props {
  row: FileListRow
  line: VisibleRow
  kind: 'results' | 'folder'
  /** The link target if the row is a folder. */
  href: string
  marked: string
  isChosen: boolean
  isSelected: boolean
  onSelect(isRange: boolean): void
  onExpand(): void
  onOpen(): void
}

export function FileRowView({
  row,
  line,
  kind,
  href,
  marked,
  isChosen,
  isSelected,
  onSelect,
  onExpand,
  onOpen
}: Props) {
  const w = uiStrings.value
  const { name, isFolder, tags, matches = [] } = row
  const parentPath = kind === 'folder' || line.depth > 0 ? '' : folderOf(row.path)
  // The tags add nothing if the name contains the title, and a folder view's heading or the path shows the rest.
  const showsAlbum =
    kind === 'folder' || Object.values(tags ?? {}).every((tag = '') => row.path.includes(tag))
  const isRepetition = showsAlbum && tags?.title !== undefined && name.includes(tags.title)
  const isPlaying = currentTrack.value?.place === row.place && currentTrack.value.path === row.path
  return (
    <div
      class={`line ${isFolder ? 'folder' : ''} ${kind === 'results' ? 'hit' : ''} ${row.isHeading ? 'heading' : ''} ${isChosen ? 'chosen' : ''} ${isPlaying ? 'playing' : ''}`}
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
            <Icon name="expand" />
          </button>
        )}
        {isFolder ? <FolderCover folder={row} /> : <FileIcon mime={row.mime} />}
        {isFolder ? (
          <a class="name" href={href} title={name}>
            <Marked text={name} words={marked} />
          </a>
        ) : (
          <button type="button" class="name" title={name} onClick={onOpen}>
            <Marked text={name} words={marked} />
          </button>
        )}
        {parentPath !== '' && (
          <a class="in-folder" href={minorLink(row.place, parentPath)} title={parentPath}>
            <Marked
              text={parentPath
                .split('/')
                .slice(parentPath.includes('/') ? 1 : 0)
                .slice(-2)
                .join(' / ')}
              words={marked}
            />
          </a>
        )}
        {row.showsMatches && !row.isHeading && <span class="matches">{w.list.matches(matches.length)}</span>}
        {row.offlineFiles && <span class="matches">{w.list.offlineFiles(row.offlineFiles)}</span>}
        {tags && !isRepetition && (
          <span class="music-tags">
            <Marked text={formatTags(tags)} words={marked} />
          </span>
        )}
      </div>
      <p class="facts">
        <Holders row={row} />
        <span class="col-modified">{w.f.date(row.modified)}</span>
        <span class="col-format">{formatOf(row)}</span>
        <span class="col-duration">{formatDurationAndBitrate({ duration: row.duration })}</span>
        <span class="col-size">
          {!row.isUncounted && `${isFolder ? `${w.files(row.files)}, ` : ''}${w.f.bytes(row.size)}`}
        </span>
      </p>
      <span class="col-play">
        <PlayButton row={row} />
      </span>
      <span class="col-get">
        <DownloadButton row={row} />
      </span>
    </div>
  )
}

export function PlayButton({ row }: { row: FileListRow }) {
  const { player } = uiStrings.value
  if (!(row.isFolder ? row.hasAudio !== false : isTrack(row)) || isOffline(row)) return null
  return (
    <button
      type="button"
      class="icon"
      aria-label={player.playNamed(row.name)}
      title={player.play}
      onClick={() => play([row])}
    >
      <Icon name="play" />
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

export function Holders({ row: { holders, have } }: { row: FileListRow }) {
  const w = uiStrings.value
  const present = holders.filter(({ state }) => state !== 'denied')
  const named = present
    .toSorted((a, b) => Number(b.state === 'here') - Number(a.state === 'here'))
    .map(({ peerId, nickname, state }) => ({
      peerId,
      name: `${nickname || peerNameOf(peerId)}${state === 'away' ? ` (${w.group.offline})` : ''}`
    }))
  return (
    <span class="col-holders" title={named.map(({ name }) => name).join(', ')}>
      {named.length === 0 && (have || holders.length === 0 ? w.onThisComputer : w.goneHit)}
      {named.slice(0, NAMED_HOLDERS).map(({ peerId, name }) => (
        <a key={peerId} href={minorLink(peerId)}>
          <bdi>{name}</bdi>
        </a>
      ))}
      {named.length > NAMED_HOLDERS && `+${named.length - NAMED_HOLDERS}`}
    </span>
  )
}

/** Returns the URL for a secondary link, or undefined on a phone, where the link would be too small to tap. */
function minorLink(place: string, path?: string): string | undefined {
  return isWideViewport.value ? pathToFolder(place, path) : undefined
}

/** Returns the format and bitrate, e.g. `MP3 320`. */
function formatOf({ name, bitrate, isFolder, format = '' }: FileListRow): string {
  return `${isFolder ? format : extensionLabelOf(name)}${bitrate ? ` ${Math.round(bitrate / 1_000)}` : ''}`
}

function Marked({ text, words: wanted }: { text: string; words: string }) {
  return (
    <bdi>
      {markedParts(text, wanted).map(({ part, isMatch }, i) =>
        isMatch ? <mark key={i}>{part}</mark> : part
      )}
    </bdi>
  )
}
