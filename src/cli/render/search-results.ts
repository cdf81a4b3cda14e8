/**
 * The results of a search as lines of safe text: under folder headings for a terminal, and one row per line for a pipe.
 */
import { formatBytes } from '../../base/format-bytes.ts'
import { folderOf, folderTarget, placeOf } from '../../base/hit-folders.ts'
import { soundLine, tagLine } from '../../base/tag-line.ts'
import type { FolderResult, Hit } from '../../node/api/api.ts'
import { deniedLast, isDenied } from '../../node/search/hit-order.ts'
import { peerName } from '../../typed/peer-name.ts'
import { t } from '../language/language.ts'
import { safe, shorten, shortenMiddle, width } from './safe-text.ts'
import { pad } from './table.ts'
import { count } from './units.ts'

/** Files that a terminal shows of all folders together, and of each at least. */
const SHOWN_FILES = 50
const LEAST_FILES = 2
const NAMED_HOLDERS = 2
/** Of a terminal that does not state its width, and the most that are used. */
const USUAL_COLUMNS = 80
const MOST_COLUMNS = 120
const LEAST_NAME_COLUMNS = 30

export interface Results {
  hits: readonly Hit[]
  folders: readonly FolderResult[]
}

export interface TerminalView {
  columns: number
  /** No folder's files are cut short. */
  isWhole: boolean
  /** Peers that are known to be offline. */
  offline: ReadonlySet<string>
}

type Holder = Pick<FolderResult['holders'][number], 'peerId' | 'nickname' | 'isOwn' | 'isReachable'>

interface Section {
  /** Undefined if the folder is not a result itself. */
  folder?: FolderResult
  path: string
  holders: Holder[]
  hits: Hit[]
  /** Of its best hit in the list. */
  position: number
}

export function pipeLines({ hits, folders }: Results): string[] {
  const fileRows = new Set(hits.map(({ row }) => row))
  const folderLines = folders
    .filter(({ row }) => !fileRows.has(row))
    .sort((a, b) => a.row - b.row)
    .map(folder => {
      const who = nameOf(folder.holders[0] as Holder)
      return pipeLine(folder.row, t`folder`, `${folder.name}/`, totalsOf(folder), who, folder.path)
    })
  return [...deniedLast(hits).map(hitLine), ...folderLines]
}

export function hitLine(hit: Hit): string {
  const { row, size, name, providers, tags } = hit
  const confirmed = providers.filter(provider => provider.confirmed).length
  const first = providers.find(provider => provider.confirmed) ?? providers[0]
  const provider = first === undefined ? '' : nameOf({ ...first, isOwn: first.how === 'own' })
  const availability =
    confirmed === 0 && providers.length > 0 && !isDenied(hit)
      ? t`${providers.filter(({ denied }) => denied !== true).length} unconfirmed`
      : t`${confirmed} of ${providers.length} reachable`
  const who = isDenied(hit) ? t`not available` : provider
  const line = pipeLine(row, formatBytes(size), name, availability, who, first?.path ?? hit.path)
  return tags === undefined ? line : `${line}  ${safe(tagLine(tags))}`
}

export function terminalLines(results: Results, view: TerminalView): string[] {
  const columns = Math.min(view.columns || USUAL_COLUMNS, MOST_COLUMNS) - 1
  const sections = sectionsOf(results)
  const digits = [...results.hits, ...results.folders].reduce(
    (most, { row }) => Math.max(most, `${row}`.length),
    3
  )
  const numbered = (row: number | undefined, text: string): string =>
    `${pad(`${row ?? ''}`, digits, true)}  ${text}`
  const room = columns - digits - 2
  const most = view.isWhole ? Infinity : Math.max(LEAST_FILES, Math.floor(SHOWN_FILES / sections.length))
  const lines = sections.flatMap(section => {
    const { folder, hits } = section
    const shown = hits.length > most + 1 ? hits.slice(0, most) : hits
    const left = hits.length - shown.length
    return [
      ...headingLines(section, room, view).map((text, i) =>
        numbered(i === 0 ? folder?.row : undefined, text)
      ),
      ...shown.flatMap(hit =>
        fileLines(hit, room - 2).map((text, i) => numbered(i === 0 ? hit.row : undefined, `  ${text}`))
      ),
      ...(left > 0 ? [numbered(undefined, `  ${t`and ${left} more matches; add --all to list them`}`)] : [])
    ]
  })
  return lines.map(line => shorten(line, columns))
}

/** In the order of their best hits. */
function sectionsOf({ hits, folders }: Results): Section[] {
  const ordered = deniedLast(hits)
  const positions = new Map(ordered.map(({ row }, i) => [row, i]))
  const byRow = new Map(hits.map(hit => [hit.row, hit]))
  const reachable = new Set(
    hits.flatMap(({ providers }) => providers.flatMap(each => (each.confirmed ? each.peerId : [])))
  )
  const taken = new Set(folders.flatMap(({ row, rows }) => [row, ...rows]))
  const headed = new Set(
    folders.flatMap(({ holders }) => holders.map(({ peerId, path }) => folderTarget(peerId, path)))
  )
  // The entry of a shared folder that is a copy of another.
  const isHeading = ({ providers, path }: Hit): boolean =>
    providers.some(each => headed.has(folderTarget(each.peerId, each.path ?? path)))
  const loose = Map.groupBy(
    ordered.filter(hit => !taken.has(hit.row) && !isHeading(hit)),
    hit => folderTarget(placeOf(hit).provider?.peerId ?? '', folderOf(placeOf(hit).path))
  )
  return [
    ...folders.map(folder => ({
      folder,
      path: folder.path,
      holders: folder.holders.map(each => ({
        ...each,
        isReachable: each.isReachable || reachable.has(each.peerId)
      })),
      hits: deniedLast(folder.rows.flatMap(row => byRow.get(row) ?? [])),
      position: positions.get(folder.bestRow) ?? 0
    })),
    ...Array.from(loose.values(), some => {
      const first = some[0] as Hit
      const { provider, path } = placeOf(first)
      const others = first.providers.filter(each => each !== provider && !each.denied)
      const holders = [...(provider ? [provider] : []), ...(some.length === 1 ? others : [])].map(each => ({
        ...each,
        isOwn: each.how === 'own',
        isReachable: reachable.has(each.peerId)
      }))
      return { path: folderOf(path), holders, hits: some, position: positions.get(first.row) ?? 0 }
    })
  ].sort((a, b) => a.position - b.position)
}

/** Two lines if the path needs a whole one. */
function headingLines(
  { folder, path, holders, hits }: Section,
  room: number,
  { offline }: TerminalView
): string[] {
  const names = holders.slice(0, NAMED_HOLDERS).map(holder => safe(nameOf(holder)))
  const others = holders.length > names.length ? ` +${holders.length - names.length}` : ''
  const isOffline = holders.every(({ peerId }) => offline.has(peerId))
  const state = holders.some(({ isReachable }) => isReachable)
    ? ''
    : ` (${isOffline ? t`offline` : t`unconfirmed`})`
  const who = `${names.join(', ')}${others}${state}`
  const isRestricted = folder === undefined ? hits.every(hit => hit.restricted) : folder.restricted
  const details = [folder && totalsOf(folder), who, isRestricted && t`restricted`].filter(Boolean).join('  ')
  if (path === '') return [details]
  const title = `${safe(path)}/`
  return width(title) + 2 + width(details) <= room
    ? [`${title}  ${details}`]
    : [shortenMiddle(title, room), details]
}

function fileLines(hit: Hit, room: number): string[] {
  const size = pad(formatBytes(hit.size), 8, true)
  const note = isDenied(hit) ? t`not available` : soundLine(hit)
  const details = note !== '' && room - width(note) - 12 >= LEAST_NAME_COLUMNS ? `${note}  ${size}` : size
  const columns = Math.max(1, room - width(details) - 2)
  const line = `${pad(shortenMiddle(safe(hit.name), columns), columns)}  ${details}`
  const below = [details === size ? note : '', safe(tagLine(tagsBeyondPath(hit)))].filter(Boolean)
  return below.length === 0 ? [line] : [line, `  ${below.join('  ')}`]
}

/** The heading and the name already show the others. */
function tagsBeyondPath(hit: Hit): NonNullable<Hit['tags']> {
  const path = placeOf(hit).path.toLowerCase()
  const unseen = (tag = ''): string | undefined =>
    tag
      .split('; ')
      .filter(name => !path.includes(name.toLowerCase()))
      .join('; ') || undefined
  return { artist: unseen(hit.tags?.artist), album: unseen(hit.tags?.album), title: unseen(hit.tags?.title) }
}

function totalsOf({ files, size }: FolderResult): string {
  if (size === undefined) return t`size unknown`
  return files === undefined ? formatBytes(size) : `${count(files, 'file')}, ${formatBytes(size)}`
}

function nameOf(holder: Omit<Holder, 'isReachable'>): string {
  return holder.isOwn ? t`this node` : peerName(holder)
}

function pipeLine(row: number, size: string, name: string, state: string, who: string, path: string): string {
  return [
    pad(String(row), 3, true),
    pad(size, 8, true),
    pad(safe(name), 40),
    pad(state, 18),
    pad(safe(who), 16),
    safe(folderOf(path))
  ]
    .join('  ')
    .trimEnd()
}
