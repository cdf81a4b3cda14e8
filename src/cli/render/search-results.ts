/**
 * Renders search results as terminal-safe lines: the node's result rows for a terminal, or one hit per line for a pipe.
 */

import { formatBytes } from '../../base/format-bytes.ts'
import { formatDurationAndBitrate, formatTags } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { shellSafeName } from '../../base/shell-safe-name.ts'
import type { FileResult, FolderResult, Hit, ResultRow } from '../../node/api/api.ts'
import { isDeniedByAllProviders, sortDeniedLast } from '../../node/search/hit-order.ts'
import { t } from '../language/language.ts'
import { namesakeLines } from './namesakes.ts'
import {
  type Holder,
  haveText,
  holderName,
  holdersText,
  marksOf,
  offlineFilesText,
  type ShownResult,
  shownPath
} from './result-holders.ts'
import { displayWidth, escapeForTerminal, shorten, shortenMiddle, wrap } from './safe-text.ts'
import { alignCells, pad } from './table.ts'
import { formatCount, formatDate } from './units.ts'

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

interface FolderLayout {
  namedHolders: number
  /** Whether a row has both its format and its date. Otherwise music has its format, and any other folder its date. */
  hasFormatAndDate: boolean
  hasCounts: boolean
}

/** The layouts of folder details, widest first. */
const FOLDER_LAYOUTS: readonly FolderLayout[] = [
  { namedHolders: NAMED_HOLDERS, hasFormatAndDate: true, hasCounts: true },
  { namedHolders: 1, hasFormatAndDate: true, hasCounts: true },
  { namedHolders: 1, hasFormatAndDate: false, hasCounts: true },
  { namedHolders: 1, hasFormatAndDate: false, hasCounts: false }
]

/**
 * @param columns - the terminal width, if this one-hit-per-line format is used on a terminal because the node did not group the
 *   hits
 */
export function pipedResultLines({ hits, folders }: SearchResults, columns?: number): string[] {
  const fileRows = new Set(hits.map(({ row }) => row))
  const pipedFolders = folders
    .filter(({ row }) => !fileRows.has(row))
    .sort((a, b) => a.row - b.row)
    .map(folder => {
      const holderText = holderName(folder.holders[0] as Holder)
      return pipeLine(folder.row, t`folder`, `${folder.name}/`, totalsOf(folder), holderText, folder.path)
    })
  const lines = [...sortDeniedLast(hits).map(hitLine), ...pipedFolders]
  return columns ? lines.map(line => shorten(line.replace(/(?<=[^\s\d]) {3,}/g, '  '), columns - 1)) : lines
}

export function hitLine(hit: Hit): string {
  const { row, size, name, providers, tags } = hit
  const confirmed = providers.filter(provider => provider.confirmed).length
  const first = providers.find(provider => provider.confirmed) ?? providers[0]
  const provider = first === undefined ? '' : holderName({ ...first, isOwn: first.how === 'own' })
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
  const indents = indentsOf(rows)
  const shown = [...indents.keys()]
  const digits = shown.reduce((max, { row = 0 }) => Math.max(max, `${row}`.length), 3)
  const maxWidth = columns - digits - 2
  const widthOf = (result: ShownResult): number =>
    Math.max(maxWidth - (indents.get(result) ?? 0), Math.ceil(maxWidth / 2))

  const namesakes = namesakeLines(shown, {
    widthOf,
    cellsOf: (result, date) => namesakeCells(result, date, view)
  })
  const details = folderDetails(
    rows.filter(row => row.kind !== 'file' && !namesakes.has(row)),
    maxWidth,
    view
  )

  const lines: string[] = []
  const add = (result: ShownResult, texts: readonly string[], row?: number): void => {
    for (const [i, text] of texts.entries()) {
      const number = pad(`${(i === 0 && row) || ''}`, digits, true)
      lines.push(`${pad(number, columns - widthOf(result))}${text}`.trimEnd())
    }
  }
  const addNote = (result: ShownResult, note: string): void => {
    if (note !== '') add(result, indented(wrap(note.split(/(?<= )/), widthOf(result) - 2)))
  }
  const linesOf = (result: ShownResult): string[] => {
    const width = widthOf(result)
    const distinct = namesakes.get(result)
    if (distinct !== undefined) return [...distinct, ...indented([tagsText(result)])]
    if (result.kind === undefined) return fileLines(result, width)
    if (result.kind === 'file') return indented(fileLines(result, width - 2))
    return folderLines(result, details.get(result) ?? '', width)
  }

  let lastLocation: string[] = []
  for (const result of rows) {
    const hasLocation = result.kind === 'file' && !namesakes.has(result)
    const location = hasLocation ? locationLines(result, widthOf(result), view) : []
    if (location.join() !== lastLocation.join()) add(result, location)
    lastLocation = location

    add(result, linesOf(result), result.isRepeated && result.kind !== 'file' ? undefined : result.row)
    addNote(result, offlineFilesText(result))
    addNote(result, updateText(result))

    const listed = listedMatches(result)
    for (const match of listed) add(match, linesOf(match), match.row)

    const omitted = (result.matches?.length ?? 0) - listed.length
    if (result.showsMatches && omitted > 0)
      addNote(result, t`and ${omitted} more matches; add --all to list them`)
  }

  return lines.map(line => shorten(line, columns))
}

/** Counts the rows that a page has numbered, e.g. `2 folders and 1 file`. */
export function rowCountText(rows: readonly ResultRow[]): string {
  const added = rows.filter(({ isRepeated }) => !isRepeated)
  const folders = added.filter(({ kind }) => kind !== 'file').length
  const files = added.length - folders + rows.flatMap(listedMatches).length

  if (folders === 0) return files === 0 ? t`no new rows` : formatCount(files, 'file')
  if (files === 0) return formatCount(folders, 'folder')
  return t`${formatCount(folders, 'folder')} and ${formatCount(files, 'file')}`
}

/** Returns the command that updates a row's saved folder, if it has changed. */
function updateText({ update, target, row, isRepeated }: ResultRow): string {
  if (update === undefined || isRepeated) return ''

  const quoted = (text: string): string => `"${escapeForTerminal(shellSafeName(text, 'PATH'))}"`
  const words = ['p2pnode get', update.target === target ? row : quoted(update.target), '--update']
  if (update.parents) words.push('--parents')
  if (update.output !== undefined) words.push('-o', quoted(update.output))
  return t`changed since you saved it; to update: ${words.join(' ')}`
}

function listedMatches({ matches = [] }: ResultRow): FileResult[] {
  return matches.filter(({ row }) => row !== undefined)
}

/** Returns the indentation of every row and listed match, in columns. */
function indentsOf(rows: readonly ResultRow[]): Map<ShownResult, number> {
  const indents = new Map<ShownResult, number>()
  const belowRow = new Map<number | undefined, number>()

  for (const result of rows) {
    const indent = belowRow.get(result.parent) ?? 0
    belowRow.set(result.row, indent + 2)
    indents.set(result, indent)
    for (const match of listedMatches(result)) indents.set(match, indent + 2)
  }

  return indents
}

/** Indents lines by one level, and drops the empty ones. */
function indented(lines: readonly string[]): string[] {
  return lines.filter(Boolean).map(line => `  ${line}`)
}

/** Wraps details between their cells, without the column padding. */
function wrapDetails(details: string, width: number): string[] {
  return wrap(
    details
      .trim()
      .split(/ {2,}/)
      .map(cell => `${cell}  `),
    width
  )
}

function namesakeCells(result: ShownResult, date: string, view: TerminalView): string[] {
  const { kind = 'file', hasAudio } = result
  const format = hasAudio ? formatText(result) : ''

  return [
    kind === 'file' ? fileNote(result) : format,
    totalsOf(result),
    date,
    holdersText(result, 1, view.offline),
    [...marksOf(result), haveText(result)].join('  ').trim()
  ]
}

/** Renders the details of folder rows in aligned columns, in the widest layout that leaves enough space for names. */
function folderDetails(
  folders: readonly ResultRow[],
  maxWidth: number,
  view: TerminalView
): Map<ShownResult, string> {
  let lines: string[] = []
  for (const layout of FOLDER_LAYOUTS) {
    lines = alignCells(
      folders.map(row => folderCells(row, layout, view)),
      1
    )
    if (maxWidth - displayWidth(lines[0] ?? '') - 2 >= MIN_NAME_COLUMNS) break
  }

  return new Map(folders.map((row, i) => [row, lines[i] ?? '']))
}

function folderCells(row: ResultRow, layout: FolderLayout, view: TerminalView): string[] {
  const date = layout.hasFormatAndDate || !row.hasAudio ? formatDate(row.modified) : ''
  const format = layout.hasFormatAndDate || date === '' ? formatText(row) : ''
  const holders = [holdersText(row, layout.namedHolders, view.offline), ...marksOf(row), haveText(row)]

  return [format, totalsOf(layout.hasCounts ? row : { size: row.size }), date, holders.join('  ').trim()]
}

function formatText({ format = '', bitrate }: ShownResult): string {
  return [shorten(escapeForTerminal(format), 9), bitrate && Math.round(bitrate / 1_000)]
    .filter(Boolean)
    .join(' ')
}

/** Renders a folder on one line, unless its details leave too little space for its name. */
function folderLines(folder: ShownResult, aligned: string, width: number): string[] {
  const path = folder.parent === undefined ? shownPath(folder) : folder.name
  const nameWidth = displayWidth(`${folder.name}/`)
  const widthBeside = (text: string): number => width - displayWidth(text) - 2

  // Drops the column padding to leave more space for a long name.
  const details = nameWidth <= widthBeside(aligned) ? aligned : aligned.trim().replace(/ {3,}/g, '  ')
  const left = widthBeside(details)
  if (left >= Math.min(nameWidth, MIN_NAME_COLUMNS / 2))
    return [`${pad(titleOf(path, left), left)}  ${details}`]

  return [titleOf(path, width), ...indented(wrapDetails(details, width - 2))]
}

/** Returns as many trailing components of a folder's path as fit. */
function titleOf(path: string, maxWidth: number): string {
  const title = `${escapeForTerminal(path)}/`
  if (displayWidth(title) <= maxWidth || !path.includes('/')) return shortenMiddle(title, maxWidth)
  return titleOf(path.slice(path.indexOf('/') + 1), maxWidth)
}

function locationLines(file: ResultRow, width: number, view: TerminalView): string[] {
  const holders = [holdersText(file, NAMED_HOLDERS, view.offline), ...marksOf(file)].join('  ')
  const folder = folderOf(shownPath(file))
  const title =
    folder === '' ? '' : titleOf(folder, Math.max(MIN_NAME_COLUMNS, width - displayWidth(holders) - 2))

  return wrapDetails(`${title}  ${holders}`, width)
}

/** Returns a track's duration and bitrate, or reports that the file is gone. */
function fileNote(file: FileResult): string {
  const isUnavailable = file.holders.length > 0 && file.holders.every(({ denied }) => denied)
  return isUnavailable ? t`not available` : formatDurationAndBitrate(file)
}

function fileLines(file: FileResult, width: number): string[] {
  const size = pad(formatBytes(file.size ?? 0), 8, true)
  const note = [haveText(file), fileNote(file)].filter(Boolean).join('  ')
  const dated = [note, formatDate(file.modified)].filter(Boolean).join('  ')
  const name = escapeForTerminal(file.name)
  const widthBeside = (text: string): number => width - displayWidth(`  ${text}  ${size}`)

  // The date never shortens the name, and the note moves to a second line on a narrow screen.
  let beside = widthBeside(note) >= MIN_NAME_COLUMNS ? note : ''
  if (widthBeside(dated) >= displayWidth(name)) beside = dated

  const details = beside === '' ? size : `${beside}  ${size}`
  const columns = Math.max(1, width - displayWidth(details) - 2)
  const below = [beside === '' ? note : '', tagsText(file)].filter(Boolean).join('  ')

  return [`${pad(shortenMiddle(name, columns), columns)}  ${details}`, ...indented([below])]
}

/** Returns a search result's artist, album and title tags, omitting any that its displayed path already contains. */
function tagsText(hit: FileResult): string {
  const path = hit.path.toLowerCase()
  const unseen = (tag = ''): string | undefined =>
    tag
      .split('; ')
      .filter(name => !path.includes(name.toLowerCase()))
      .join('; ') || undefined

  const { artist, album, title } = hit.tags ?? {}
  return escapeForTerminal(formatTags({ artist: unseen(artist), album: unseen(album), title: unseen(title) }))
}

function totalsOf({ files, size }: Pick<ResultRow, 'files' | 'size'>): string {
  if (size === undefined) return t`size unknown`
  return files === undefined ? formatBytes(size) : `${formatCount(files, 'file')}, ${formatBytes(size)}`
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
