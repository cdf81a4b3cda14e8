/**
 * Converts the node's result rows to the rows of a list. Pure.
 */
import { typeByName } from '../../base/file-types.ts'
import type { FileResult, ResultRow } from '../../node/api/api.ts'
import {
  type FileListRow,
  folderRow,
  isPlayable,
  outermostRows,
  rowOf,
  type ShownProvider,
  totalsOf
} from '../files/rows.ts'
import type { ResultFilter } from './filter.ts'

/** A folder whose own name does not match starts expanded if it has at most this many matches. */
const FEW_MATCHES = 4

type Holder = FileResult['holders'][number]

/**
 * @param results - the rows of all result pages
 * @param listedAt - the time at which the search began
 */
export function shownRows(
  results: readonly ResultRow[],
  filter: ResultFilter,
  listedAt: number
): FileListRow[] {
  const isOnlyFolders = filter.kind === 'folder'
  const isFiltered = filter.size !== 'any' || filter.hideMine || (filter.kind !== 'all' && !isOnlyFolders)
  const byNumber = Map.groupBy(results, ({ row }) => row)
  const byParent = Map.groupBy(
    results.filter(({ kind, isRepeated }) => !isRepeated && !(isOnlyFolders && kind === 'file')),
    ({ parent }) => parent
  )
  const convert = (result: ResultRow): FileListRow => {
    const { kind, row, path, holders, format, bitrate, duration, hasAudio, showsMatches = false } = result
    if (kind === 'file') return fileRow(result, listedAt)
    const files = (byNumber.get(row) ?? []).flatMap(({ matches = [] }) => matches)
    const matches = [
      ...(byParent.get(row) ?? []).map(convert),
      ...files.map(file => matchRow(file, result, listedAt))
    ]
    const isHeading = kind === 'heading' || byParent.has(row)
    const isOneResult = kind === 'heading' && result.showsMatches === false && !isFiltered && !isOnlyFolders
    const unlistedFiles = isOneResult ? countUnlisted(result, matches) : 0

    return {
      ...folderRow(placeOf(holders[0]), path, listedAt, result),
      ...common(kind === 'heading' ? { ...result, holders: holders.slice(0, 1) } : result),
      ...(result.owner && { owner: result.owner, modified: result.owner.asOf, isCopy: undefined }),
      // Folders sort by the format of their content.
      mime: matches.find(({ mime }) => mime.startsWith('audio/'))?.mime ?? matches[0]?.mime ?? '',
      hasAudio: hasAudio || matches.some(isPlayable),
      ...{ format, bitrate, duration, matches, isHeading, unlistedFiles, offlineFiles: result.offlineFiles },
      showsMatches: matches.length > 0 && (isHeading || showsMatches || isFiltered),
      startsOpen: isHeading || (showsMatches && matches.length <= FEW_MATCHES && !isOnlyFolders)
    }
  }
  const rows = (byParent.get(undefined) ?? []).map(convert)
  const [only] = rows
  const isByFile = only?.showsMatches || results[0]?.isNamed === false
  return only && rows.length === 1 && isByFile && !isOnlyFolders
    ? [{ ...only, showsMatches: true, startsOpen: true }]
    : rows
}

function countUnlisted({ files = 0 }: ResultRow, rows: readonly FileListRow[]): number {
  const listed = totalsOf(outermostRows(rows))
  return listed.isUncounted ? 0 : Math.max(0, files - listed.files)
}

function fileRow(file: FileResult, listedAt: number): FileListRow {
  const { name, path, target, size = 0, mime = '', tags, passage, duration, bitrate, holders } = file
  const item = {
    name,
    path,
    target,
    size,
    mime: typeByName({ name, mime, size }),
    tags,
    duration,
    bitrate,
    isFolder: false,
    modified: 0,
    files: 1
  }
  const row = rowOf(item, placeOf(holders[0]), listedAt)
  return { ...row, ...common(file), passage, copyOf: file.copyOf, key: `${row.key} ${target}` }
}

/**
 * Converts a match of a folder. Other folders may have the same file, which is selected and saved separately
 * there.
 */
function matchRow(file: FileResult, folder: ResultRow, listedAt: number): FileListRow {
  const row = fileRow(file, listedAt)
  const place = placeOf(folder.holders[0])
  const inside = file.holders.find(
    holder => placeOf(holder) === place && holder.path.startsWith(`${folder.path}/`)
  )
  const location = inside && { place, path: inside.path }
  return { ...row, ...location, copies: [], key: `${folder.target} ${row.key}` }
}

function common({
  cid,
  holders,
  have,
  ownFolder,
  modified = 0,
  isCopy,
  isSimilar,
  restricted
}: FileResult): Partial<FileListRow> {
  const whole = holders.filter(({ isPartial, denied }) => !isPartial && !denied)
  const owner = whole.find(holder => holder.isCopy === false)
  const origin = owner ?? whole.find(holder => holder.isCopy === undefined) ?? whole[0]
  const peers = holders
    .filter(({ isOwn, isOtherVersion }) => !isOwn && !isOtherVersion)
    .sort((a, b) => Number(b === origin) - Number(a === origin))
    .map(
      (holder): ShownProvider => ({
        peerId: holder.peerId,
        nickname: holder.nickname,
        state: stateOf(holder),
        role: roleOf(holder, owner)
      })
    )

  return {
    cid,
    ownFolder,
    modified,
    isCopy,
    isSimilar,
    restricted,
    origin: origin && { place: placeOf(origin), path: origin.path, role: roleOf(origin, owner) },
    holders: peers.filter(({ peerId }, i) => peers.findIndex(each => each.peerId === peerId) === i),
    copies: whole
      .filter(holder => holder !== holders[0])
      .map(holder => ({ place: placeOf(holder), path: holder.path })),
    have: have === 'all' || undefined,
    hasPart: have === 'some'
  }
}

function stateOf({ denied, isReachable }: Holder): ShownProvider['state'] {
  if (denied) return 'denied'
  return isReachable ? 'here' : 'away'
}

function roleOf(holder: Holder, owner: Holder | undefined): ShownProvider['role'] {
  if (holder === owner) return 'owner'
  if (holder.isPartial) return 'partial'
  return holder.isCopy ? 'copy' : undefined
}

function placeOf(holder: Holder | undefined): string {
  return holder === undefined || holder.isOwn ? 'shares' : holder.peerId
}
