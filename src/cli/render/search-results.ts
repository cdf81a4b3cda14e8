/**
 * Renders search results as terminal-safe lines: the node's result rows for a terminal, or one hit per line for a pipe.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import type { FileResult, FolderResult, Hit, ResultRow } from '../../node/api/api.ts'
import { isDeniedByAllProviders, sortDeniedLast } from '../../node/search/hit-order.ts'
import { peerName } from '../../typed/peer-name.ts'
import { t } from '../language/language.ts'
import { displayWidth, escapeForTerminal, shorten, shortenMiddle } from './safe-text.ts'
import { pad } from './table.ts'
import { formatCount } from './units.ts'

const NAMED_HOLDERS = 2
/** The width assumed for a terminal that does not report one, and the maximum width used. */
const DEFAULT_COLUMNS = 80
const MAX_COLUMNS = 120
const MIN_NAME_COLUMNS = 30

export interface SearchResults {
  hits: readonly Hit[]
  folders: readonly FolderResult[]
}

export interface TerminalView {
  columns: number
  /** Peers that are known to be offline. */
  offline: ReadonlySet<string>
}

type Holder = ResultRow['holders'][number]

/**
 * @param columns - the terminal width, if this one-hit-per-line format is used on a terminal because the node did not group the
 *   hits
 */
export function pipedResultLines({ hits, folders }: SearchResults, columns?: number): string[] {
  const fileRows = new Set(hits.map(({ row }) => row))
  const folderLines = folders
    .filter(({ row }) => !fileRows.has(row))
    .sort((a, b) => a.row - b.row)
    .map(folder => {
      const holderText = nameOf(folder.holders[0] as Holder)
      return pipeLine(folder.row, t`folder`, `${folder.name}/`, totalsOf(folder), holderText, folder.path)
    })
  const lines = [...sortDeniedLast(hits).map(hitLine), ...folderLines]
  return columns ? lines.map(line => shorten(line.replace(/(?<=[^\s\d]) {3,}/g, '  '), columns - 1)) : lines
}

export function hitLine(hit: Hit): string {
  const { row, size, name, providers, tags } = hit
  const confirmed = providers.filter(provider => provider.confirmed).length
  const first = providers.find(provider => provider.confirmed) ?? providers[0]
  const provider = first === undefined ? '' : nameOf({ ...first, isOwn: first.how === 'own' })
  const availability =
    confirmed === 0 && providers.length > 0 && !isDeniedByAllProviders(hit)
      ? t`${providers.filter(({ denied }) => denied !== true).length} unconfirmed`
      : t`${confirmed} of ${providers.length} reachable`
  const holderText = isDeniedByAllProviders(hit) ? t`not available` : provider
  const line = pipeLine(row, formatBytes(size), name, availability, holderText, first?.path ?? hit.path)
  return tags === undefined ? line : `${line}  ${escapeForTerminal(formatTags(tags))}`
}

export function terminalLines(rows: readonly ResultRow[], view: TerminalView): string[] {
  const columns = Math.min(view.columns || DEFAULT_COLUMNS, MAX_COLUMNS) - 1
  const digits = rows
    .flatMap(each => [each, ...(each.matches ?? [])])
    .reduce((max, { row = 0 }) => Math.max(max, `${row}`.length), 3)
  const maxWidth = columns - digits - 2
  const details = folderDetails(rows, maxWidth, view)
  const indents = new Map<number | undefined, string>()
  const lines: string[] = []
  let lastLocation = ''
  for (const result of rows) {
    const indent = indents.get(result.parent) ?? ''
    indents.set(result.row, `${indent}  `)
    const add = (row: number | undefined, ...texts: string[]): void => {
      for (const [i, text] of texts.entries())
        lines.push(`${pad(`${(i === 0 && row) || ''}`, digits, true)}  ${indent}${text}`.trimEnd())
    }
    const addFile = (file: FileResult): void =>
      add(file.row, ...fileLines(file, maxWidth - indent.length - 2).map(text => `  ${text}`))
    const { kind, matches = [] } = result
    const location = kind === 'file' ? locationLine(result, maxWidth - indent.length, view) : ''
    if (location !== '' && location !== lastLocation) add(undefined, location)
    lastLocation = location
    if (kind === 'file') addFile(result)
    else {
      const aligned = details.get(result) ?? ''
      const widthBeside = (text: string): number =>
        Math.max(MIN_NAME_COLUMNS / 2, maxWidth - indent.length - displayWidth(text) - 2)
      // Drops the column padding to leave more space for a long name.
      const text =
        displayWidth(result.name) < widthBeside(aligned) ? aligned : aligned.trim().replace(/ {3,}/g, '  ')
      const left = widthBeside(text)
      const title = titleOf(indent === '' ? result.path : result.name, left)
      add(result.isRepeated ? undefined : result.row, `${pad(title, left)}  ${text}`)
    }
    if (result.offlineFiles)
      add(undefined, `  ${t`a more complete copy is offline: ${formatCount(result.offlineFiles, 'file')}`}`)
    const listed = matches.filter(({ row }) => row !== undefined)
    listed.forEach(addFile)
    if (result.showsMatches && listed.length < matches.length)
      add(undefined, `  ${t`and ${matches.length - listed.length} more matches; add --all to list them`}`)
  }
  return lines.map(line => shorten(line, columns))
}

/**
 * Renders the details of folder rows in aligned columns. To leave space for names, drops all providers but one, and then the file
 * counts.
 */
function folderDetails(
  rows: readonly ResultRow[],
  maxWidth: number,
  view: TerminalView
): Map<ResultRow, string> {
  const folders = rows.filter(({ kind }) => kind !== 'file')
  const table = (hasCounts: boolean, named: number): string[] => {
    const cells = folders.map(row => [
      [shorten(escapeForTerminal(row.format ?? ''), 9), row.bitrate && Math.round(row.bitrate / 1_000)]
        .filter(Boolean)
        .join(' '),
      totalsOf(hasCounts ? row : { size: row.size }),
      [holdersOf(row, named, view), haveText(row)].filter(Boolean).join('  ')
    ])
    const widths = [0, 1, 2].map(i =>
      cells.reduce((max, row) => Math.max(max, displayWidth(row[i] ?? '')), 0)
    )
    return cells.map(row =>
      row.flatMap((cell, i) => (widths[i] ? pad(cell, widths[i], i === 1) : [])).join('  ')
    )
  }
  const fits = ([line = '']: string[]): boolean => maxWidth - displayWidth(line) - 2 >= MIN_NAME_COLUMNS
  const lines = [table(true, NAMED_HOLDERS), table(true, 1)].find(fits) ?? table(false, 1)
  return new Map(folders.map((row, i) => [row, lines[i] ?? '']))
}

/** Returns as many trailing components of a folder's path as fit. */
function titleOf(path: string, maxWidth: number): string {
  const title = `${escapeForTerminal(path)}/`
  if (displayWidth(title) <= maxWidth || !path.includes('/')) return shortenMiddle(title, maxWidth)
  return titleOf(path.slice(path.indexOf('/') + 1), maxWidth)
}

function locationLine(file: ResultRow, maxWidth: number, view: TerminalView): string {
  const holderText = holdersOf(file, NAMED_HOLDERS, view)
  const folder = folderOf(file.path)
  return folder === ''
    ? holderText
    : `${titleOf(folder, Math.max(MIN_NAME_COLUMNS, maxWidth - displayWidth(holderText) - 2))}  ${holderText}`
}

/** Lists the providers of a search result row. A heading row names only the peer from which its folder would be downloaded. */
function holdersOf({ kind, holders, restricted }: ResultRow, max: number, { offline }: TerminalView): string {
  const others = holders.filter(({ isOwn, denied }) => !isOwn && !denied)
  const shown = kind === 'heading' || others.length === 0 ? holders.slice(0, 1) : others
  const isReachable = shown.some(holder => holder.isReachable)
  const noteOn = ({ peerId }: Holder): string =>
    isReachable && offline.has(peerId) ? ` (${t`offline`})` : ''
  const names = [...new Set(shown.map(holder => escapeForTerminal(nameOf(holder)) + noteOn(holder)))]
  const isOffline = shown.every(({ peerId }) => offline.has(peerId))
  return [
    names.slice(0, max).join(', '),
    names.length > max && ` +${names.length - max}`,
    !isReachable && ` (${isOffline ? t`offline` : t`unconfirmed`})`,
    restricted && `  ${t`restricted`}`
  ]
    .filter(Boolean)
    .join('')
}

function haveText({ have, holders }: FileResult): string {
  if (have === undefined || holders.every(({ isOwn }) => isOwn)) return ''
  return have === 'all' ? t`you have it` : t`you have some`
}

function fileLines(file: FileResult, maxWidth: number): string[] {
  const size = pad(formatBytes(file.size ?? 0), 8, true)
  const isUnavailable = file.holders.length > 0 && file.holders.every(({ denied }) => denied)
  const note = [haveText(file), isUnavailable ? t`not available` : formatDurationAndBitrate(file)]
    .filter(Boolean)
    .join('  ')
  const details =
    note !== '' && maxWidth - displayWidth(note) - 12 >= MIN_NAME_COLUMNS ? `${note}  ${size}` : size
  const columns = Math.max(1, maxWidth - displayWidth(details) - 2)
  const line = `${pad(shortenMiddle(escapeForTerminal(file.name), columns), columns)}  ${details}`
  const below = [details === size ? note : '', escapeForTerminal(formatTags(tagsBeyondPath(file)))].filter(
    Boolean
  )
  return below.length === 0 ? [line] : [line, `  ${below.join('  ')}`]
}

/** Returns a search result's artist, album and title tags, omitting any that its displayed path already contains. */
function tagsBeyondPath(hit: FileResult): NonNullable<Hit['tags']> {
  const path = hit.path.toLowerCase()
  const unseen = (tag = ''): string | undefined =>
    tag
      .split('; ')
      .filter(name => !path.includes(name.toLowerCase()))
      .join('; ') || undefined
  return { artist: unseen(hit.tags?.artist), album: unseen(hit.tags?.album), title: unseen(hit.tags?.title) }
}

function totalsOf({ files, size }: Pick<ResultRow, 'files' | 'size'>): string {
  if (size === undefined) return t`size unknown`
  return files === undefined ? formatBytes(size) : `${formatCount(files, 'file')}, ${formatBytes(size)}`
}

function nameOf(holder: Pick<Holder, 'peerId' | 'nickname' | 'isOwn'>): string {
  return holder.isOwn ? t`this node` : peerName(holder)
}

function pipeLine(
  row: number,
  size: string,
  name: string,
  state: string,
  holderText: string,
  path: string
): string {
  return [
    pad(String(row), 3, true),
    pad(size, 8, true),
    pad(escapeForTerminal(name), 40),
    pad(state, 18),
    pad(escapeForTerminal(holderText), 16),
    escapeForTerminal(folderOf(path))
  ]
    .join('  ')
    .trimEnd()
}
