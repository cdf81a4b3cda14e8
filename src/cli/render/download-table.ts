/**
 * The list of downloads: for people in a terminal, and with fixed columns for scripts.
 */

import { basename } from 'node:path'
import { formatBytes } from '../../base/format-bytes.ts'
import type { Download } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import type { Screen } from '../process-context.ts'
import { queuePosition, sourceCount, stateText } from './progress.ts'
import { safe, width } from './safe-text.ts'
import { type Column, table } from './table.ts'
import { count, formatRate, percent } from './units.ts'

/** Characters of an id that a terminal shows, and that commands accept in its place. */
export const SHORT_ID_LENGTH = 6
/** Beside a longer state, 80 columns leave too little room for both the name and the size. */
const LONG_STATE_COLUMNS = 31

const DONE: Column<Download> = {
  title: 'DONE',
  of: ({ bytesDone, size }) => percent(bytesDone, size),
  right: true
}
const SIZE: Column<Download> = {
  title: 'SIZE',
  of: ({ size }) => (size === null ? '?' : formatBytes(size)),
  right: true
}
const SOURCES: Column<Download> = { title: 'SOURCES', of: sourcesText, right: true }
const PATH: Column<Download> = { title: 'PATH', of: ({ path }) => path }

const PIPED: readonly Column<Download>[] = [
  { title: 'ID', of: ({ id }) => id },
  { title: 'STATE', of: download => marked(t(download.state), download) },
  DONE,
  SIZE,
  { title: 'RATE', of: ({ state, rate }) => (state === 'downloading' ? formatRate(rate) : ''), right: true },
  SOURCES,
  { title: 'NAME', of: ({ name }) => name },
  PATH
]

/** The table, followed by a line for each error. */
export function downloadTable(downloads: readonly Download[], screen: Screen): string {
  const idOf = screen.isTTY ? shortIds(downloads) : ({ id }: Download) => id
  const errors = downloads.flatMap(download =>
    download.error === null ? [] : `${idOf(download)}: ${safe(download.name)}: ${safe(download.error)}\n`
  )
  return table(downloads, screen.isTTY ? terminalColumns(downloads, idOf) : PIPED, screen) + errors.join('')
}

/** A folder that is kept apart from another of its name is shown as it is saved, such as `Jazz (Queen)`. */
export function savedName({ name, path }: Download): string {
  return basename(path).startsWith(`${name} (`) ? basename(path) : name
}

function terminalColumns(
  downloads: readonly Download[],
  idOf: (download: Download) => string
): Column<Download>[] {
  return [
    {
      title: 'NAME',
      of: download =>
        savedName(download) + (download.names ? ` (${count(download.names.length, 'file')})` : ''),
      cut: 'middle'
    },
    { title: 'STATE', of: activityText },
    DONE,
    { ...SIZE, spare: downloads.some(download => width(activityText(download)) > LONG_STATE_COLUMNS) },
    { title: 'ID', of: idOf },
    { ...SOURCES, spare: true },
    { ...PATH, spare: true }
  ]
}

/** An id stays whole if another begins in the same way. */
function shortIds(downloads: readonly Download[]): (download: Download) => string {
  const shorten = ({ id }: Download): string => id.slice(0, SHORT_ID_LENGTH)
  const byShortId = Map.groupBy(downloads, shorten)
  return download => (byShortId.get(shorten(download))?.length === 1 ? shorten(download) : download.id)
}

function activityText(download: Download): string {
  if (download.state !== 'downloading' || download.waitReason) return marked(stateText(download), download)
  const place = queuePosition(download)
  const detail = place === undefined ? `, ${formatRate(download.rate)}` : t`, place ${place}`
  return marked(stateText(download) + detail, download)
}

function marked(state: string, { restricted }: Download): string {
  return restricted ? t`${state}, restricted` : state
}

/** How many sources, and our best place where all that remain are busy. */
function sourcesText(download: Download): string {
  const place = queuePosition(download)
  return `${sourceCount(download)}${place === undefined ? '' : t`, place ${place}`}`
}
