/**
 * Turns the hits and folders of a search into rows. Pure.
 */
import { compareNames, folderOf, folderTarget, placeOf, placesOf } from '../../base/hit-folders.ts'
import type { FolderResult, Hit } from '../../node/api/api.ts'
import { folderRow, type Holder, isTrack, type Row, rowOf } from '../files/rows.ts'
import { kindOf } from '../ui/kinds.ts'
import type { Filter } from './filter.ts'

/** A folder whose own name does not match starts expanded if it has no more matches. */
const FEW_MATCHES = 4

export interface ResultContext {
  self: string
  connected: ReadonlySet<string>
  filter: Filter
  /** When the search began. */
  listedAt: number
}

type Group = Pick<FolderResult, 'path' | 'files' | 'size' | 'holders' | 'rows' | 'bestRow'> & {
  /** Of a share that is a hit itself. */
  cid?: string | undefined
}

/** Best first, and last what all providers deny. Hits that the node has not grouped yet are grouped by their place. */
export function resultRows(
  hits: readonly Hit[],
  folders: readonly FolderResult[],
  context: ResultContext
): Row[] {
  const isOnlyFolders = context.filter.kind === 'folder'
  const byRow = new Map(hits.map(hit => [hit.row, hit]))
  const groups = new Map<string, Group>()
  const add = (target: string, group: Group): void => {
    const known = groups.get(target)
    groups.set(target, known ? { ...known, rows: [...new Set([...known.rows, ...group.rows])] } : group)
  }
  for (const folder of folders)
    add(folder.target, { ...folder, cid: [byRow.get(folder.row)].find(isShare)?.cid })
  const claimed = new Set(
    folders.flatMap(({ row, rows }) => (isShare(byRow.get(row)) ? [row, ...rows] : rows))
  )
  const ranked: Array<[rank: number, row: Row]> = []
  const loose = hits.filter(({ row }) => !claimed.has(row)).sort((a, b) => a.row - b.row)
  for (const [target, some] of Map.groupBy(loose, hit =>
    folderTarget(placeOf(hit).provider?.peerId ?? '', folderPathOf(hit))
  )) {
    const [first] = some as [Hit]
    const isGroup = some.length > 1 || isOnlyFolders || isShare(first) || groups.has(target)
    if (isGroup && folderPathOf(first) !== '') add(target, groupOf(first, some, context))
    else if (!isOnlyFolders) for (const hit of some) ranked.push([hit.row, fileRow(hit, context)])
  }
  const grouped = [...groups.values()].map((group): [number, Row] => [
    group.bestRow,
    groupRow(
      group,
      group.rows.flatMap(row => byRow.get(row) ?? []),
      context
    )
  ])
  const isGone = ({ holders, have }: Row): number =>
    Number(!have && holders.every(({ state }) => state === 'denied'))
  const rows = [...grouped, ...ranked]
    .sort(([a, x], [b, y]) => isGone(x) - isGone(y) || a - b)
    .map(([, row]) => row)
  const [only] = rows
  return rows.length === 1 && only?.showsMatches && !isOnlyFolders ? [{ ...only, startsOpen: true }] : rows
}

function isShare(hit: Hit | undefined): boolean {
  return kindOf(hit?.mime ?? '') === 'folder'
}

function folderPathOf(hit: Hit): string {
  const { path } = placeOf(hit)
  return isShare(hit) ? path : folderOf(path)
}

function groupOf(first: Hit, hits: readonly Hit[], { self, connected }: ResultContext): Group {
  const { peerId = self, nickname = '', confirmed = false } = placeOf(first).provider ?? {}
  const path = folderPathOf(first)
  return {
    path,
    holders: [
      { peerId, nickname, path, isOwn: peerId === self, isReachable: confirmed || connected.has(peerId) }
    ],
    rows: hits.flatMap(hit => (isShare(hit) ? [] : hit.row)),
    bestRow: first.row,
    cid: hits.find(isShare)?.cid
  }
}

function groupRow(group: Group, hits: readonly Hit[], context: ResultContext): Row {
  const { path, holders, files, size } = group
  const { filter, listedAt } = context
  const [first] = holders
  const own = holders.find(({ isOwn }) => isOwn)
  const matches = hits.map(hit => fileRow(hit, context, first)).sort((a, b) => compareNames(a.name, b.name))
  const isWhole = matches.length === files
  const isOwnWhole = own !== undefined && (own === first || (own.size !== undefined && own.size === size))
  const have = isOwnWhole || (isWhole && matches.every(match => match.have))
  const isFiltered =
    filter.size !== 'any' || filter.hideMine || (filter.kind !== 'all' && filter.kind !== 'folder')
  const isByFile = hits.some(({ matchingFolder }) => matchingFolder === undefined)
  const tracks = matches.filter(isTrack)
  const isTimed = isWhole && tracks.every(({ duration }) => duration)
  return {
    ...folderRow(first === undefined || first.isOwn ? 'shares' : first.peerId, path, listedAt, {
      files,
      size
    }),
    // Folders sort by the format of their content.
    ...(matches[0] && { mime: (tracks[0] ?? matches[0]).mime }),
    ...(isTimed && { duration: tracks.reduce((sum, { duration = 0 }) => sum + duration, 0) }),
    holders: holders.flatMap(({ peerId, nickname, isOwn, isReachable }): Holder[] =>
      isOwn ? [] : [{ peerId, nickname, state: isReachable ? 'here' : 'away' }]
    ),
    cid: group.cid,
    have: have || undefined,
    hasPart: own !== undefined || matches.some(match => match.have),
    ownFolder: own?.path,
    matches,
    showsMatches: matches.length > 0 && (isByFile || isFiltered),
    startsOpen: isByFile && matches.length <= FEW_MATCHES && filter.kind !== 'folder'
  }
}

/** @param holder - of the folder that it is shown in */
function fileRow(hit: Hit, { self, connected, listedAt }: ResultContext, holder?: { peerId: string }): Row {
  const { cid, size, mime, tags, duration, bitrate, providers } = hit
  const places = placesOf(hit)
  const { provider, path } = places.find(each => each.provider.peerId === holder?.peerId) ?? placeOf(hit)
  const own = places.find(each => each.provider.peerId === self)
  const name = holder === undefined ? hit.name : path.slice(path.lastIndexOf('/') + 1)
  const item = {
    name,
    path,
    cid,
    size,
    mime,
    tags,
    duration,
    bitrate,
    isFolder: false,
    modified: 0,
    files: 1,
    target: cid
  }
  return {
    ...rowOf(item, provider === undefined || provider.peerId === self ? 'shares' : provider.peerId, listedAt),
    key: `${cid} ${hit.row}`,
    holders: providers.flatMap(({ peerId, nickname, confirmed, denied }): Holder[] =>
      peerId === self
        ? []
        : [
            {
              peerId,
              nickname,
              state: denied ? 'denied' : confirmed || connected.has(peerId) ? 'here' : 'away'
            }
          ]
    ),
    have: own && true,
    ownFolder: own && folderOf(own.path)
  }
}
