/**
 * Builds the rows that the web interface and a terminal show for one page of hits. Pure.
 */
import {
  albumOf,
  albumOfExtrasFolder,
  baseNameOf,
  compareNames,
  displayLocationOf,
  folderOf,
  isAudio,
  locationsOf,
  remoteFolderPath
} from '../../base/hit-folders.ts'
import { folderMatches, type ParsedQuery } from '../../catalog/index.ts'
import type { FileResult, FolderHolder, ResultRow } from '../../search/index.ts'
import { isFolder } from '../../wire/list-message.ts'
import type { Hit } from '../api/api.ts'
import { bestCopyFirst, type FolderCopy, folderCopy, groupCopies, isNestedWith } from './folder-copies.ts'
import {
  candidateFolders,
  deservesResultRow,
  type HitFolder,
  holderOf,
  type RemoteFolder
} from './folder-results.ts'
import { isDeniedByAllProviders, sortDeniedLast } from './hit-order.ts'

/** The number of matches that get row numbers across all folders, and the minimum per folder. */
const NUMBERED_MATCHES = 50
const MIN_NUMBERED_MATCHES = 2
/** The minimum number of matching tracks for which the album is shown as a single result. */
const MIN_ALBUM_TRACKS = 3

export interface RowContext {
  query: ParsedQuery
  /** Returns the path of a file or folder on this node, if it has the cid. */
  localPathOf(cid: string): string | undefined
  isConnected(peer: string): boolean
  /** Whether every match gets a row number. */
  numbersAllMatches: boolean
  earlier: RowNumbering
}

/** The rows that the earlier pages of a search have shown. */
export interface RowNumbering {
  last: number
  /** The rows of folders, by the `PEER/PATH` of each copy. */
  folders: ReadonlyMap<string, number>
}

type Copy = FolderCopy & { remote: RemoteFolder }

interface Branch {
  result: Omit<ResultRow, 'row'>
  /** The `PEER/PATH` of each copy of the result. */
  targets: string[]
  /** The row number of the best hit in this result or the results nested under it. */
  rank: number
  below: Branch[]
}

/** Returns the folders that may become rows. Disc and artwork subfolders count as part of their album. */
export function foldersForRows(hits: readonly Hit[], query: ParsedQuery): HitFolder[] {
  const albums = new Set(
    hits
      .filter(isAudio)
      .flatMap(locationsOf)
      .map(({ provider, path }) => remoteFolderPath(provider.peerId, albumOf(folderOf(path))))
  )
  return candidateFolders(hits, query, (peer, folder, hit) => {
    const album = albumOfExtrasFolder(folder, isAudio(hit))
    return (albums.has(remoteFolderPath(peer, album)) ? album : albumOf(folder)) || folder
  })
}

/** Returns the rows in display order, numbered. @param remoteFolders - the folders from `foldersForRows` */
export function resultRows(
  hits: readonly Hit[],
  remoteFolders: readonly RemoteFolder[],
  context: RowContext
): { rows: ResultRow[]; numbering: RowNumbering } {
  const copies = remoteFolders.map(copyOf)
  const groups = groupCopies(
    copies.filter(({ remote }) => !isHeading(remote)),
    context.query.words
  )
  const headings = copies.filter(({ remote }) => isHeading(remote))
  const claimed = new Set<Hit>()
  const branches = groups
    .map(group => ({ group, own: sortDeniedLast(new Set(group.flatMap(({ remote }) => hitsIn(remote)))) }))
    .filter(({ group, own }) => own.length > 1 || group.some(({ remote }) => deservesResultRow(remote)))
    .sort((a, b) => b.own.length - a.own.length)
    .flatMap(({ group, own }) => {
      // A hit names one path per peer, so a second copy of an artist's folder at that peer has no hits except its own folder
      // entry.
      const sameSizeHeading = own.length === 0 && headings.find(({ size }) => size && size === group[0].size)
      return sameSizeHeading ? [] : folderBranch(group, own, claimed, context)
    })
  for (const hit of headings.flatMap(({ remote }) => artworkIn(remote))) claimed.add(hit)
  for (const { hit, depth } of remoteFolders.flatMap(remote => remote.hits)) if (depth === 0) claimed.add(hit)
  branches.push(...hits.flatMap(hit => (claimed.has(hit) ? [] : fileBranch(hit, context))))
  return numbered(underHeadings(branches, headings, context), context)
}

function copyOf(remote: RemoteFolder): Copy {
  const known = remote.hits.flatMap(({ hit }) => (isFolder(hit) ? [] : hit))
  const entry = remote.hits.find(
    ({ hit, path, depth }) => depth === 0 && isFolder(hit) && albumOf(path) === path
  )
  const cid = entry?.hit.cid ?? remote.cid
  return { ...folderCopy({ ...holderOf(remote), cid }, known, remote.cids), remote }
}

function hitsIn({ hits }: RemoteFolder): Hit[] {
  return hits.flatMap(({ hit, depth }) => (depth === 1 && !isFolder(hit) ? hit : []))
}

/** Whether a folder is shown as a heading, because at least half of its matches belong to other results. */
function isHeading(remote: RemoteFolder): boolean {
  const below = remote.hits.filter(({ hit, depth }) => depth > (isFolder(hit) ? 0 : 1)).length
  return below > 0 && below >= hitsIn(remote).length - artworkIn(remote).length
}

/** Returns the images directly in a folder that contains music. */
function artworkIn(remote: RemoteFolder): Hit[] {
  const hasMusic = remote.hits.some(({ hit }) => isAudio(hit))
  return hasMusic ? hitsIn(remote).filter(({ mime }) => mime.startsWith('image/')) : []
}

function branchOf(kind: ResultRow['kind'], group: readonly Copy[], context: RowContext): Branch {
  const { copies, have } = bestCopyFirst(group, cid => context.localPathOf(cid) !== undefined)
  const [{ remote, peerId, path, files, size, cid, content, count }] = copies
  const fuller = copies.find(copy => !copy.isReachable && copy.count > count)
  const known = remote.hits.flatMap(({ hit }) => (isFolder(hit) ? [] : hit))
  const ownFile = have && content.values().map(context.localPathOf).find(Boolean)
  const result = {
    kind,
    name: baseNameOf(path),
    path,
    target: remoteFolderPath(peerId, path),
    cid,
    files,
    size,
    restricted: remote.restricted,
    holders: copies.map(copy => holderOf(copy.remote)),
    have,
    offlineFiles: kind === 'folder' && have !== 'all' ? fuller?.files : undefined,
    ownFolder: copies.find(({ isOwn }) => isOwn)?.path ?? (ownFile ? albumOf(folderOf(ownFile)) : undefined),
    hasAudio: known.some(isAudio) || (known.length === files ? false : undefined),
    ...(kind === 'folder' && audioSummaryOf(known, known.length === files))
  }
  const rank = group
    .flatMap(copy => copy.remote.hits)
    .reduce((best, { hit }) => Math.min(best, hit.row), Infinity)
  return { result, targets: copies.map(each => remoteFolderPath(each.peerId, each.path)), rank, below: [] }
}

/** @param claimed - the hits that other folders show; this folder's hits are added to it */
function folderBranch(group: readonly Copy[], own: Hit[], claimed: Set<Hit>, context: RowContext): Branch {
  const branch = branchOf('folder', group, context)
  const { files = 0, holders } = branch.result
  const isMatch = group.some(({ path }) => folderMatches(context.query, path))
  const isMost = 2 * own.length > files
  const isOneResult = isMatch
    ? isMost || context.query.filters.length === 0
    : isMost && own.filter(isAudio).length >= MIN_ALBUM_TRACKS
  const matches = own.flatMap(hit =>
    claimed.has(hit) && !isOneResult ? [] : fileResult(hit, context, holders[0])
  )
  for (const hit of own) claimed.add(hit)
  if (isOneResult) matches.sort((a, b) => compareNames(a.path, b.path))
  Object.assign(branch.result, {
    matches,
    isNamed: isMatch,
    showsMatches: !isOneResult && matches.length > 0
  })
  return branch
}

function audioSummaryOf(
  files: readonly Hit[],
  isAll: boolean
): Pick<ResultRow, 'format' | 'bitrate' | 'duration'> {
  const tracks = files.filter(isAudio)
  const extensions = (tracks.length > 0 ? tracks : files).flatMap(
    ({ name }) => /\.([a-z\d]{1,4})$/i.exec(name)?.[1]?.toUpperCase() ?? []
  )
  const rates = tracks.flatMap(({ bitrate }) => bitrate || [])
  const times = tracks.flatMap(({ duration }) => duration || [])
  const sum = (values: number[]): number => values.reduce((a, b) => a + b, 0)
  return {
    format: [...new Set(extensions)].join(' ') || undefined,
    bitrate: Math.round(sum(rates) / rates.length) || undefined,
    duration: (isAll && times.length === tracks.length && sum(times)) || undefined
  }
}

/** @param folder - the folder copy under which the file is shown */
function fileResult(hit: Hit, { localPathOf, isConnected }: RowContext, folder?: FolderHolder): FileResult {
  const { cid, size, mime, tags, duration, bitrate, restricted, providers } = hit
  const locations = locationsOf(hit)
  const { provider, path } =
    locations.find(each => each.provider.peerId === folder?.peerId) ?? displayLocationOf(hit)
  const own = locations.find(each => each.provider.how === 'own')?.path ?? localPathOf(cid)
  const holders = providers
    .toSorted((a, b) => Number(b === provider) - Number(a === provider))
    .map(({ peerId, nickname, how, confirmed, denied, path: at = hit.path }) => ({
      peerId,
      nickname,
      path: at,
      isOwn: how === 'own',
      isReachable: !denied && (confirmed || isConnected(peerId)),
      denied
    }))
  const mine = own !== undefined && { have: 'all' as const, ownFolder: folderOf(own) }
  const name = folder === undefined ? hit.name : baseNameOf(path)
  return { name, path, target: cid, cid, size, mime, tags, duration, bitrate, restricted, holders, ...mine }
}

function fileBranch(hit: Hit, context: RowContext): Branch {
  return {
    result: { kind: 'file', ...fileResult(hit, context) },
    targets: locationsOf(hit).map(({ provider, path }) => remoteFolderPath(provider.peerId, path)),
    rank: isDeniedByAllProviders(hit) ? Number.MAX_SAFE_INTEGER : hit.row,
    below: []
  }
}

/**
 * Nests results under headings, innermost first. Folders that contain the same result, such as an artist at several peers, form
 * one heading. A heading downloads one peer's folder, so the results that this folder lacks are listed beside the heading.
 */
function underHeadings(results: Branch[], headings: readonly Copy[], context: RowContext): Branch[] {
  const byTarget = new Map(headings.map(each => [remoteFolderPath(each.peerId, each.path), each]))
  const above = (target: string): Copy[] => {
    const folder = folderOf(target)
    return folder === '' ? [] : [byTarget.get(folder) ?? [], above(folder)].flat()
  }
  const outer = new Set(byTarget.keys().flatMap(above))
  const inner = headings.filter(each => !outer.has(each))
  if (inner.length === 0) return results
  const groupOf = new Map(inner.map(each => [each, [each]]))
  const parents = results.map(({ targets }) => targets.flatMap(above).filter(each => groupOf.has(each)))
  for (const [first, ...others] of parents)
    for (const other of others) {
      const [group = [], joined = []] = [first && groupOf.get(first), groupOf.get(other)]
      if (group === joined || joined.some(each => group.some(isNestedWith(each)))) continue
      group.push(...joined)
      for (const each of joined) groupOf.set(each, group)
    }
  const byGroup = Map.groupBy(results, (_, i) => groupOf.get(parents[i]?.[0] as Copy))
  const level = [...byGroup].flatMap(([group, below]): Branch[] => {
    if (group === undefined) return below
    const rank = below.reduce((best, each) => Math.min(best, each.rank), Infinity)
    const heading = branchOf('heading', group, context)
    const { inside, beside = [] } = Object.groupBy(below, each =>
      isCoveredBy(heading, each) ? 'inside' : 'beside'
    )
    return inside === undefined ? beside : [{ ...heading, below: inside, rank }, ...beside]
  })
  return underHeadings(level, [...outer], context)
}

/** Whether this node has all files of a result once it has downloaded the heading's folder. */
function isCoveredBy(heading: Branch, { result }: Branch): boolean {
  const isInHeading = ({ peerId, path }: FolderHolder): boolean =>
    remoteFolderPath(peerId, path).startsWith(`${heading.result.target}/`)
  const isComplete = ({ files, size }: FolderHolder): boolean =>
    result.kind === 'file' || (files === result.files && size === result.size)
  return result.have === 'all' || result.holders.some(copy => isInHeading(copy) && isComplete(copy))
}

function numbered(top: Branch[], { earlier, numbersAllMatches }: RowContext): ReturnType<typeof resultRows> {
  const rows: ResultRow[] = []
  const folders = new Map(earlier.folders)
  let { last } = earlier
  const maxNumbered = numbersAllMatches
    ? Infinity
    : Math.max(MIN_NUMBERED_MATCHES, Math.floor(NUMBERED_MATCHES / top.length))
  const isUnreachable = ({ result }: Branch): number => Number(!result.holders.some(each => each.isReachable))
  const add = ({ result, targets, below }: Branch, parent?: number): void => {
    const known = targets.map(target => earlier.folders.get(target)).find(Boolean)
    const row = known ?? ++last
    if (result.kind !== 'file') for (const target of targets) folders.set(target, row)
    const all = result.matches?.length ?? 0
    const count = !numbersAllMatches && !result.showsMatches ? 0 : all > maxNumbered + 1 ? maxNumbered : all
    const matches = result.matches?.map((match, i) => (i < count ? { ...match, row: ++last } : match))
    rows.push({ ...result, row, parent, matches, isRepeated: known === undefined ? undefined : true })
    // All rows under a heading match through the heading's name, so rows with a reachable provider are listed first.
    for (const each of below.sort((a, b) => isUnreachable(a) - isUnreachable(b) || a.rank - b.rank))
      add(each, row)
  }
  for (const branch of top.sort((a, b) => a.rank - b.rank)) add(branch)
  return { rows, numbering: { last, folders } }
}
