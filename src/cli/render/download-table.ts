/**
 * Renders the download list: adapted to the width of a terminal, or with fixed columns for scripts.
 */

import { basename } from 'node:path'
import { formatBytes } from '../../base/format-bytes.ts'
import { shellSafeName } from '../../base/shell-safe-name.ts'
import type { Download, SavedFolder } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import type { OutputStream } from '../process-context.ts'
import { noSourceReason, queuePosition, sourceCount, stateText } from './progress.ts'
import { displayWidth, escapeForTerminal } from './safe-text.ts'
import { type Column, table } from './table.ts'
import { formatCount, formatPercent, formatRate } from './units.ts'

/**
 * The length of the id prefix that is shown on a terminal, and that commands accept instead of the full id.
 */
export const SHORT_ID_LENGTH = 6
/**
 * If the text for a download's state is wider than this, its name and size do not both fit in an 80-column
 * table.
 */
const LONG_STATE_COLUMNS = 31

const DONE: Column<Download> = {
  title: 'DONE',
  cellText: ({ bytesDone, size }) => formatPercent(bytesDone, size),
  right: true
}
const SIZE: Column<Download> = {
  title: 'SIZE',
  cellText: ({ size }) => (size === null ? '?' : formatBytes(size)),
  right: true
}
const SOURCES: Column<Download> = { title: 'SOURCES', cellText: sourcesText, right: true }
const PATH: Column<Download> = { title: 'PATH', cellText: ({ path }) => path }

const PIPED: readonly Column<Download>[] = [
  { title: 'ID', cellText: ({ id }) => id },
  { title: 'STATE', cellText: download => withRestrictedMark(t(download.state), download) },
  DONE,
  SIZE,
  {
    title: 'RATE',
    cellText: ({ state, rate }) => (state === 'downloading' ? formatRate(rate) : ''),
    right: true
  },
  SOURCES,
  { title: 'NAME', cellText: ({ name }) => name },
  PATH
]

/**
 * Renders the table, followed by one line per error and, in a terminal, per download whose sources have
 * failed.
 */
export function downloadTable(downloads: readonly Download[], screen: OutputStream): string {
  const idOf = screen.isTTY ? shortIds(downloads) : ({ id }: Download) => id
  const errors = downloads.flatMap(download => {
    const { name, error, waitReason, waitingFor } = download
    const isUnexplained = screen.isTTY && waitReason === 'no-source' && waitingFor === undefined
    const cause = error !== null ? `: ${escapeForTerminal(error)}` : isUnexplained && noSourceReason(download)
    return cause ? `${idOf(download)}: ${escapeForTerminal(name)}${cause}\n` : []
  })
  return table(downloads, screen.isTTY ? terminalColumns(downloads, idOf) : PIPED, screen) + errors.join('')
}

/**
 * Returns the display name. A folder that was renamed to avoid a name clash is shown under its saved name,
 * e.g. `Jazz (Queen)`.
 */
export function savedName({ name, path }: Download): string {
  return basename(path).startsWith(`${name} (`) ? basename(path) : name
}

/** Describes a saved folder that needs attention. */
export function savedStateText(folder: SavedFolder): string | undefined {
  const command = `p2pnode update "${escapeForTerminal(shellSafeName(folder.path, 'PATH'))}"`
  const update = folder.update && t`changed since you saved it; to update: ${command}`

  return [problemText(folder), update].filter(Boolean).join('; ') || undefined
}

function problemText({ state, conflicts, missing }: SavedFolder): string | undefined {
  if (state === 'missing') return t`moved or deleted`
  if (state === 'unreadable') return t`cannot be read`
  if (state === 'conflict') return t`${conflicts.length} in conflict`
  if (state === 'incomplete')
    return missing > 0 ? t`${formatCount(missing, 'file')} missing` : t('incomplete')
  return undefined
}

function terminalColumns(
  downloads: readonly Download[],
  idOf: (download: Download) => string
): Column<Download>[] {
  return [
    {
      title: 'NAME',
      cellText: download =>
        savedName(download) + (download.names ? ` (${formatCount(download.names.length, 'file')})` : ''),
      cut: 'middle'
    },
    { title: 'STATE', cellText: activityText },
    DONE,
    { ...SIZE, spare: downloads.some(download => displayWidth(activityText(download)) > LONG_STATE_COLUMNS) },
    { title: 'ID', cellText: idOf },
    { ...SOURCES, spare: true },
    { ...PATH, spare: true }
  ]
}

/** Returns a function that abbreviates ids. An id is shown in full if another has the same prefix. */
function shortIds(downloads: readonly Download[]): (download: Download) => string {
  const shorten = ({ id }: Download): string => id.slice(0, SHORT_ID_LENGTH)
  const byShortId = Map.groupBy(downloads, shorten)
  return download => (byShortId.get(shorten(download))?.length === 1 ? shorten(download) : download.id)
}

function activityText(download: Download): string {
  if (download.state !== 'downloading' || download.waitReason)
    return withRestrictedMark(stateText(download), download)
  const position = queuePosition(download)
  const detail = position === undefined ? `, ${formatRate(download.rate)}` : t`, place ${position}`
  return withRestrictedMark(stateText(download) + detail, download)
}

function withRestrictedMark(state: string, { restricted }: Download): string {
  return restricted ? t`${state}, restricted` : state
}

/** Formats the number of sources, plus the best queue position if no source is serving the download. */
function sourcesText(download: Download): string {
  const position = queuePosition(download)
  return `${sourceCount(download)}${position === undefined ? '' : t`, place ${position}`}`
}
