/**
 * The list of files and folders, with its column headings, keyboard handling and viewer.
 */
import type { ComponentChildren } from 'preact'
import { useCallback, useState } from 'preact/hooks'
import { type FileListRow, isPlayable, type VisibleRow } from '../files/rows.ts'
import { explainError } from '../ui/attempt.ts'
import { useCloseOnBack } from '../ui/close-on-back.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { isWideViewport } from '../ui/wide.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { useExpandedFolders } from './expanded-folders.ts'
import { FileRowView, formatOf } from './file-row-view.tsx'
import { openOutsideViewer } from './open-file.ts'
import type { RowSelection } from './selection.ts'
import type { SortOrder } from './sort-menu.tsx'
import { Viewer } from './viewer.tsx'
import { VirtualList } from './virtual-list.tsx'

/** The row heights, in px. */
const ROW_HEIGHT = { compact: 40, stacked: 58, narrowResult: 78 }
const PASSAGE_HEIGHT = { wide: 24, narrow: 48 }

interface Props {
  label: string
  /** The heading of a section of search results. */
  heading?: ComponentChildren
  /** The top-level rows. Rows that are not loaded are undefined. */
  rows: ReadonlyArray<FileListRow | undefined>
  /** The kind of list. In a `folder` list, all rows have the same provider and parent folder. */
  kind: 'results' | 'folder'
  selection: RowSelection
  order: SortOrder
  onSortChange(next: SortOrder): void
  /** The words to highlight in names. */
  marked: string
  hrefOf?(folder: FileListRow): string
  /** Called when a file is opened. Returns false to leave it to this list's viewer. */
  onOpen?(line: VisibleRow): boolean
  onRendered?(from: number, to: number): void
}

export function FileList(props: Props) {
  const { label, rows, kind, selection, marked, onOpen, onRendered } = props
  const { hrefOf = ({ place, path }) => pathToFolder(place, path) } = props

  const [lines, toggle] = useExpandedFolders(rows)
  const [chosen, choose] = useState<VisibleRow>()
  const closeViewer = useCloseOnBack(chosen !== undefined, () => choose(undefined))
  const files = chosen ? lines.filter(({ row, lack }) => row?.isFolder === false && !lack) : []
  const viewed = files.findIndex(({ key }) => key === chosen?.key)

  const hasAudio = rows.some(row => row !== undefined && isPlayable(row))
  const hasDurations = lines.some(({ row }) => row?.duration)
  const hasFormats = lines.some(({ row }) => row && formatOf(row))
  const hasTimes = lines.some(({ row }) => (row?.datePrecision ?? 'day') !== 'day')
  const hasFolders = rows.some(row => row?.isFolder !== false)
  const hasPassages = rows.some(row => row?.passage)

  const isWide = isWideViewport.value
  const isMusic = !hasPassages && rows.filter(row => row && isPlayable(row)).length > rows.length / 2
  const isCompact = isWide && (kind === 'folder' || isMusic)
  const stackedLayout = isWide || kind === 'folder' ? 'stacked' : 'narrowResult'
  const layout = isCompact ? 'compact' : stackedLayout
  const lineHeight = ROW_HEIGHT[layout] + (hasPassages ? PASSAGE_HEIGHT[isWide ? 'wide' : 'narrow'] : 0)

  const onLinesRendered = useCallback(
    (from: number, to: number) => onRendered?.(lines[from]?.index ?? 0, (lines[to - 1]?.index ?? 0) + 1),
    [lines, onRendered]
  )

  const renderLine = (at: number) => {
    const line = lines[at] as VisibleRow
    const { row, lack } = line
    if (row === undefined) return null
    if (lack !== undefined) return <IncompleteNotice lack={lack} href={hrefOf(row)} />

    return (
      <FileRowView
        row={row}
        line={line}
        kind={kind}
        isCompact={isCompact}
        href={hrefOf(row)}
        marked={marked}
        isSelected={selection.has(row)}
        onSelect={isRange => selection.toggle(lines, at, isRange)}
        onExpand={() => toggle(line)}
        onOpen={() => openOutsideViewer(row) || onOpen?.(line) || choose(line)}
      />
    )
  }

  return (
    <div
      class={`file-list of-${kind} ${isCompact ? 'compact' : 'stacked'} ${hasFolders ? '' : 'no-folders'} ${hasAudio ? '' : 'no-audio'} ${hasDurations ? '' : 'no-durations'} ${hasFormats ? '' : 'no-formats'} ${hasTimes ? 'with-times' : ''}`}
    >
      <div class="table">
        {isCompact && props.heading}
        <Headings {...props} lines={lines} isCompact={isCompact} />
        <VirtualList
          total={lines.length}
          lineHeight={lineHeight}
          label={label}
          onRendered={onLinesRendered}
          onKeyDown={event => onKey(event, lines, selection, toggle) && event.preventDefault()}
          keyOf={at => lines[at]?.key ?? at}
        >
          {renderLine}
        </VirtualList>
      </div>
      {chosen && (
        <Viewer
          row={(files[viewed] ?? chosen).row}
          number={viewed + 1}
          count={files.length}
          moveBy={by => choose(files[viewed + by] ?? chosen)}
          onClose={closeViewer}
        />
      )}
    </div>
  )
}

/** @returns whether the key was handled */
function onKey(
  event: KeyboardEvent,
  lines: readonly VisibleRow[],
  selection: RowSelection,
  toggle: (line: VisibleRow) => void
): boolean {
  const { key, shiftKey, altKey, ctrlKey, metaKey } = event
  const item = (event.target as Element).closest('li')
  const at = Number(item?.getAttribute('aria-posinset')) - 1
  const line = lines[at]
  if (line === undefined || altKey || (ctrlKey || metaKey) !== (key === 'a')) return false
  if (item?.querySelector(':popover-open')) return false

  if (key === 'a') selection.set(lines, true)
  else if (key === 'Escape') selection.clear()
  else if (key === (line.isOpen ? 'ArrowLeft' : 'ArrowRight') && !line.lack) toggle(line)
  else if (key === 'ArrowDown' || key === 'ArrowUp') {
    const step = key === 'ArrowDown' ? 1 : -1
    let to = at + step
    while (lines[to]?.lack) to += step
    const next = lines[to]
    item?.parentElement?.querySelector<HTMLElement>(`[aria-posinset="${to + 1}"] input`)?.focus()
    if (shiftKey && next?.row) extend(selection, line, next, lines)
  } else return false
  return true
}

/** Extends the selection by one row. Moving back onto a selected row shrinks it instead. */
function extend(selection: RowSelection, from: VisibleRow, to: VisibleRow, all: readonly VisibleRow[]): void {
  const isBack = [from, to].every(({ row }) => selection.selected.has(row?.key ?? ''))
  selection.set(isBack ? [from] : [from, to], !isBack, all)
}

function Headings({
  heading,
  order,
  onSortChange,
  selection,
  lines,
  isCompact
}: Props & { lines: readonly VisibleRow[]; isCompact: boolean }) {
  const w = uiStrings.value
  const columns = ['name', 'holders', 'modified', 'format', 'duration', 'size'] as const
  const isAny = selection.selected.size > 0
  return (
    <div class="line headings">
      <label class="select">
        <input
          type="checkbox"
          aria-label={w.list.selectAll}
          checked={isAny}
          indeterminate={isAny && selection.selected.size < lines.filter(({ lack }) => !lack).length}
          onChange={() => (isAny ? selection.clear() : selection.set(lines, true))}
        />
        {!isCompact && !heading && <span aria-hidden="true">{w.list.selectAll}</span>}
      </label>
      {!isCompact && heading}
      {isCompact &&
        columns.map(sort => {
          const label = w.list.columns[sort]
          const currentOrder = order.sort === sort ? order.order : undefined
          const isNextAscending =
            currentOrder === undefined ? sort === 'name' || sort === 'format' : currentOrder === 'desc'
          return (
            <span key={sort} class={`col-${sort}`}>
              <button
                type="button"
                class="link"
                data-repeats
                data-order={currentOrder}
                aria-pressed={currentOrder !== undefined}
                onClick={() => onSortChange({ sort, order: isNextAscending ? 'asc' : 'desc' })}
              >
                {label}
              </button>
            </span>
          )
        })}
    </div>
  )
}

function IncompleteNotice({ lack, href }: { lack: NonNullable<VisibleRow['lack']>; href: string }) {
  const w = uiStrings.value
  if (lack === 'loading')
    return (
      <p class="lack">
        <ActivityIndicator /> {w.folderLoading}
      </p>
    )
  if (typeof lack === 'string') return <p class="lack">{w.browse[lack]}</p>
  if ('more' in lack)
    return (
      <p class="lack">
        <a href={href}>{w.list.more(lack.more)}</a>
      </p>
    )
  return (
    <p class="lack trouble" role="alert">
      {explainError(lack.error)}
    </p>
  )
}
