/**
 * The folders that the connected peers have shared most recently.
 */
import { computed, signal } from '@preact/signals'
import { Contrast } from 'lucide'
import type { ComponentChildren } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { baseNameOf, folderOf } from '../../base/hit-folders.ts'
import type { News } from '../../node/api/api.ts'
import { callApi, isViewer } from '../api/client.ts'
import { groupFolders } from '../api/folders.ts'
import { peerNameOf, peers } from '../api/live.ts'
import { FolderCover } from '../files/cover.tsx'
import { type FileListRow, folderRow, visibleRowsOf } from '../files/rows.ts'
import { DownloadButton, downloadChipOf } from '../list/download-button.tsx'
import { Holders, PlayButton, RowCheckbox } from '../list/file-row-view.tsx'
import { RowActions } from '../list/row-actions.tsx'
import { useSelection } from '../list/selection.ts'
import { SelectionBar } from '../list/selection-bar.tsx'
import { groupFolderAt } from '../search/albums.ts'
import { Chip } from '../ui/chip.tsx'
import { Kind } from '../ui/kind-icon.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
import { Title } from '../ui/view.tsx'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'

const SHOWN = { wide: { tiles: 12, lines: 6 }, narrow: { tiles: 6, lines: 4 } }
const NAMED_PEERS = 3
/** The polling interval, in ms. No event reports a late response or a change to a restricted share. */
const REFRESH_MS = 2_000
const DAY_MS = 86_400_000

type NewFolderRow = FileListRow & { isTile: boolean }

const NO_NEWS: News & { askedAt: number } = { folders: [], rows: [], cut: [], unanswered: [], askedAt: 0 }
const news = signal(NO_NEWS)

/** Whether the connected peers have been asked, so that an empty list means that nothing is new. */
export const hasAskedForNews = computed(() => news.value !== NO_NEWS)

/**
 * Returns the recently shared folders, and polls for them while Home is shown. Group folders are omitted,
 * because Home lists them separately.
 */
export function useNewFolders(): NewFolderRow[] {
  useEffect(() => {
    const ended = new AbortController()
    let timer: ReturnType<typeof setTimeout> | undefined
    const read = async (): Promise<void> => {
      const askedAt = Date.now()
      try {
        if (!document.hidden)
          news.value = { ...(await callApi('GET /news', { signal: ended.signal })), askedAt }
      } catch (error) {
        console.debug('the new folders could not be read', error)
      }
      if (!ended.signal.aborted) timer = setTimeout(read, REFRESH_MS)
    }
    if (isViewer.value || peers.value.length === 0) news.value = NO_NEWS
    else void read()
    return () => {
      ended.abort()
      clearTimeout(timer)
    }
  }, [peers.value])
  return useMemo(() => {
    const { folders, rows, askedAt } = news.value
    return rows.flatMap(
      ({ copies: indexes, since, have, hasAudio, kind, update, followed }): NewFolderRow[] => {
        const copies = indexes.flatMap(index => folders[index] ?? [])
        const [first] = copies
        if (first === undefined || groupFolderAt(first.peerId, first.path, 'any') !== undefined) return []
        const holders = [...new Set(copies.map(copy => copy.peerId))].map(peerId => ({
          peerId,
          state: 'here' as const
        }))
        const mine = { have: have === 'all' || undefined, hasPart: have === 'some' }
        const row = folderRow(first.peerId, first.path, askedAt, { ...first, update, followed })
        return [
          { ...row, ...mine, cid: first.cid, holders, hasAudio, modified: since, isTile: kind !== 'other' }
        ]
      }
    )
  }, [news.value, groupFolders.value])
}

export function NewFolders({ rows }: { rows: readonly NewFolderRow[] }) {
  const w = uiStrings.value
  const selection = useSelection()
  const [isAll, setAll] = useState(false)

  const max = SHOWN[isWideViewport.value ? 'wide' : 'narrow']
  const lines = rows
    .filter(({ isTile }) => !isTile)
    .sort((a, b) => Number(!a.update) - Number(!b.update))
    .slice(0, isAll ? undefined : max.lines)
  const tiles = rows.filter(({ isTile }) => isTile).slice(0, isAll ? undefined : max.tiles)
  const shown = [...lines, ...tiles]

  const checkboxOf = (row: NewFolderRow): ComponentChildren => (
    <RowCheckbox
      name={row.name}
      isSelected={selection.has(row)}
      onSelect={isRange =>
        selection.toggle(
          visibleRowsOf(shown, () => undefined),
          shown.indexOf(row),
          isRange
        )
      }
    />
  )

  const { unanswered, cut } = news.value
  const named = (all: string[]): string =>
    w.coverage.nodes(all.slice(0, NAMED_PEERS).map(peerNameOf), Math.max(0, all.length - NAMED_PEERS))

  return (
    <section class="news" aria-label={w.news.title}>
      <Title text={w.news.title} />
      {lines.length > 0 && <h2 class="unseen">{w.news.others}</h2>}
      {lines.length > 0 && (
        <ul class="list new-lines" aria-label={w.news.others}>
          {lines.map(row => (
            <FolderLine key={row.key} row={row} checkbox={checkboxOf(row)} />
          ))}
        </ul>
      )}
      {tiles.length > 0 && <h2>{w.start.media}</h2>}
      {tiles.length > 0 && (
        <ul class="covers" aria-label={w.browse.items}>
          {tiles.map(row => (
            <FolderTile key={row.key} row={row} checkbox={checkboxOf(row)} />
          ))}
        </ul>
      )}
      <p>
        {(isAll || rows.length > shown.length) && (
          <button type="button" class="link" aria-expanded={isAll} onClick={() => setAll(!isAll)}>
            {isAll ? w.list.fewer : w.group.showAll(rows.length)}
          </button>
        )}{' '}
        {cut.length > 0 && <bdi>{w.news.cut(named(cut))}</bdi>}{' '}
        {unanswered.length > 0 && <bdi>{w.news.unanswered(named(unanswered))}</bdi>}
      </p>
      <SelectionBar selection={selection} />
    </section>
  )
}

interface FolderProps {
  row: FileListRow
  checkbox: ComponentChildren
}

function FolderTile({ row, checkbox }: FolderProps) {
  const parent = baseNameOf(folderOf(row.path))
  return (
    <li>
      <a href={pathToFolder(row.place, row.path)} title={tooltipOf(row)}>
        <FolderCover folder={row} />
        <b class="name">
          <bdi>{row.name}</bdi>
        </b>
      </a>
      {parent && (
        <p class="in-folder">
          <bdi>{parent}</bdi>
        </p>
      )}
      <Holders row={row} />
      <span class="col-get">
        <DownloadButton row={row} />
      </span>
      {checkbox}
      <PlayButton row={row} />
    </li>
  )
}

function FolderLine({ row, checkbox }: FolderProps) {
  const w = uiStrings.value
  const chip = downloadChipOf(row)
  const isPartlySaved = row.hasPart && row.update === undefined
  const parent = baseNameOf(folderOf(row.path))

  return (
    <Row
      icon={
        <span class="selectable">
          <Kind of="folder" />
          {checkbox}
        </span>
      }
      name={row.name}
      href={pathToFolder(row.place, row.path)}
      detail={
        <span title={tooltipOf(row)}>
          {parent && <bdi>{parent} · </bdi>}
          {w.files(row.files)}, {w.f.bytes(row.size)}
        </span>
      }
      person={<Holders row={row} />}
      state={
        chip ??
        (isPartlySaved ? (
          <Chip tone="wait" icon={Contrast}>
            {w.list.partlySaved}
          </Chip>
        ) : (
          dayOf(row.modified)
        ))
      }
      action={!chip && <DownloadButton row={row} />}
      menu={<RowActions row={row} />}
    />
  )
}

function dayOf(time: number): string {
  const { start, f } = uiStrings.value
  const isOn = (day: number): boolean => new Date(time).toDateString() === new Date(day).toDateString()

  if (isOn(Date.now())) return start.today(f.time(time))
  return isOn(Date.now() - DAY_MS) ? start.yesterday : f.shortDate(time)
}

function tooltipOf({ path, modified }: FileListRow): string {
  const w = uiStrings.value
  return `${path}\n${w.news.since(w.f.date(modified))}`
}
