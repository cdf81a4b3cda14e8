/**
 * Converts the node's result rows to the rows of a list. Pure.
 */
import type { FileResult, ResultRow } from '../../node/api/api.ts'
import { type FileListRow, folderRow, type RowHolder, rowOf } from '../files/rows.ts'
import type { ResultFilter } from './filter.ts'

/** A folder whose own name does not match starts expanded if it has at most this many matches. */
const FEW_MATCHES = 4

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
    const matches = [...(byParent.get(row) ?? []).map(convert), ...files.map(file => fileRow(file, listedAt))]
    const isHeading = kind === 'heading' || byParent.has(row)
    return {
      ...folderRow(placeOf(holders[0]), path, listedAt, result),
      ...common(isHeading ? { ...result, holders: holders.slice(0, 1) } : result),
      // Folders sort by the format of their content.
      mime: matches.find(({ mime }) => mime.startsWith('audio/'))?.mime ?? matches[0]?.mime ?? '',
      ...{ format, bitrate, duration, hasAudio, matches, isHeading, offlineFiles: result.offlineFiles },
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

function fileRow(file: FileResult, listedAt: number): FileListRow {
  const { name, path, target, size = 0, mime = '', tags, duration, bitrate, holders } = file
  const item = {
    name,
    path,
    target,
    size,
    mime,
    tags,
    duration,
    bitrate,
    isFolder: false,
    modified: 0,
    files: 1
  }
  return { ...rowOf(item, placeOf(holders[0]), listedAt), ...common(file), key: target }
}

function common({ cid, holders, have, ownFolder }: FileResult): Partial<FileListRow> {
  const peers = holders.flatMap(({ peerId, nickname, isOwn, isReachable, denied }): RowHolder[] =>
    isOwn ? [] : [{ peerId, nickname, state: denied ? 'denied' : isReachable ? 'here' : 'away' }]
  )
  return {
    cid,
    ownFolder,
    holders: peers.filter(({ peerId }, i) => peers.findIndex(each => each.peerId === peerId) === i),
    copies: holders.slice(1).map(holder => ({ place: placeOf(holder), path: holder.path })),
    have: have === 'all' || undefined,
    hasPart: have === 'some'
  }
}

function placeOf(holder: FileResult['holders'][number] | undefined): string {
  return holder === undefined || holder.isOwn ? 'shares' : holder.peerId
}
