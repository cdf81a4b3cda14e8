/**
 * Orders and numbers the rows of one result page. Pure.
 */
import { compareNames, folderOf } from '../../../base/hit-folders.ts'
import type { FolderProvider, ResultRow } from '../../../search/index.ts'
import { folderNameOf, originRankOf, ownerAmong, targetOf } from '../listings/folder-groups.ts'

/** The number of matches that get row numbers across all folders, and the minimum per folder. */
const NUMBERED_MATCHES = 50
const MIN_NUMBERED_MATCHES = 2

/** A row with the rows that are nested under it. */
export interface Branch {
  result: Omit<ResultRow, 'row'>
  /** The `PEER/PATH` of each location that has the whole result, best first. */
  targets: string[]
  /** A folder's cid and totals, which identify it on later pages. */
  version?: string | undefined
  /** The row number and the ranking class of the best hit in this result. */
  rank: number
  rankingClass: number
  /** The cids of its hits that no earlier page has shown. */
  newCids: ReadonlySet<string>
  below: Branch[]
}

/** The rows that the earlier pages of a search have shown. */
export interface RowNumbering {
  last: number
  /** The rows of folders, by the keys that `remember` creates. */
  folders: ReadonlyMap<string, number>
}

export interface NumberedRows {
  rows: ResultRow[]
  numbering: RowNumbering
}

/** @param numbersAllMatches - whether every match gets a row number */
export function numberRows(
  top: readonly Branch[],
  earlier: RowNumbering,
  numbersAllMatches: boolean
): NumberedRows {
  const rows: ResultRow[] = []
  const folders = new Map(earlier.folders)
  let { last } = earlier

  const perFolder = Math.max(MIN_NUMBERED_MATCHES, Math.floor(NUMBERED_MATCHES / top.length))
  const numberedMatchesOf = ({ matches = [], showsMatches }: Branch['result']): number => {
    if (numbersAllMatches) return Infinity
    if (!showsMatches) return 0
    return matches.length > perFolder + 1 ? perFolder : Infinity
  }
  const hasNews = (branch: Branch): boolean =>
    branch.newCids.size > 0 || earlierRowOf(branch, earlier) === undefined || branch.below.some(hasNews)

  const add = (branch: Branch, parent?: number): void => {
    if (!hasNews(branch)) return
    const { result, newCids, below } = branch
    const known = earlierRowOf(branch, earlier)
    const row = known ?? ++last
    if (result.kind !== 'file' && known === undefined) remember(branch, row, folders)

    const count = numberedMatchesOf(result)
    const matches = result.matches
      ?.filter(({ target }) => known === undefined || newCids.has(target))
      .map((match, i) => (i < count ? { ...match, row: ++last } : match))
    const hasEarlierRows =
      known === undefined && below.some(each => earlierRowOf(each, earlier) !== undefined)
    const showsMatches = hasEarlierRows ? false : result.showsMatches
    rows.push({
      ...result,
      showsMatches,
      row,
      parent,
      matches,
      isRepeated: known === undefined ? undefined : true
    })

    // All rows under a heading match through the heading's name, so rows with a reachable provider are listed
    // first.
    const ranked = below.toSorted((a, b) => Number(isReachable(b)) - Number(isReachable(a)) || byRank(a, b))
    for (const each of inDisplayOrder(ranked)) add(each, row)
  }
  for (const branch of inDisplayOrder(top.toSorted(byRank))) add(branch)

  return { rows, numbering: { last, folders } }
}

/**
 * Whether an earlier page has shown one of these folders as a heading, so that its remaining files need rows
 * of their own.
 */
export function wasHeading(
  folders: ReadonlyArray<Pick<FolderProvider, 'peerId' | 'path'>>,
  earlier: RowNumbering
): boolean {
  return folders.some(folder => earlier.folders.has(`heading ${targetOf(folder)}`))
}

function remember({ result, targets, version }: Branch, row: number, folders: Map<string, number>): void {
  for (const target of targets) folders.set(target, row)
  if (result.kind === 'heading') {
    for (const holder of result.holders) folders.set(`heading ${targetOf(holder)}`, row)
    return
  }

  if (version !== undefined) folders.set(version, row)
  for (const holder of result.holders) {
    if (holder.isPartial) folders.set(`part ${targetOf(holder)}`, row)
    else if (!holder.isCopy) folders.set(`${version} ${holder.peerId}`, row)
  }
}

/** Returns the row of an earlier page that downloads all files of a folder. */
function earlierRowOf({ result, targets, version }: Branch, { folders }: RowNumbering): number | undefined {
  const known = [...targets, `part ${result.target}`].map(key => folders.get(key)).find(Boolean)
  if (known !== undefined || version === undefined) return known

  const isSecondOriginal = result.holders.some(
    ({ peerId, isCopy }) => !isCopy && folders.has(`${version} ${peerId}`)
  )
  return isSecondOriginal ? undefined : folders.get(version)
}

/** Sorts the best match first, and a folder before a subfolder with the same best hit. */
function byRank(a: Branch, b: Branch): number {
  return a.rank - b.rank || b.newCids.size - a.newCids.size
}

function isReachable({ result }: Branch): boolean {
  return result.holders.some(holder => holder.isReachable && !holder.isPartial)
}

/** No two documents match equally well by their text, so they keep their order. */
function inDisplayOrder(ranked: readonly Branch[]): readonly Branch[] {
  if (ranked.some(({ result }) => result.passage)) return ranked
  return withNamesakesTogether(withSiblingsByName(ranked))
}

/**
 * Lets equally good matches in one parent folder exchange their positions, so that `Week 2` precedes
 * `Week 10`.
 */
function withSiblingsByName(branches: readonly Branch[]): Branch[] {
  const pathOf = (branch: Branch): string => targetOf(ownerOf(branch) ?? { peerId: '', path: '' })
  const paths = new Set(branches.map(pathOf))
  const described = branches.map(branch => {
    const path = pathOf(branch)
    // A subfolder sorts with the row that contains it, and so follows that row.
    let top = path
    for (let above = folderOf(path); above !== ''; above = folderOf(above)) if (paths.has(above)) top = above
    return { branch, path, key: `${branch.rankingClass} ${branch.result.kind === 'file'} ${folderOf(top)}` }
  })

  const siblings = Map.groupBy(
    described.toSorted((a, b) => compareNames(a.path, b.path)).reverse(),
    ({ key }) => key
  )
  return described.flatMap(({ key }) => siblings.get(key)?.pop()?.branch ?? [])
}

/**
 * Moves rows of one name together, originals first. A download follows the row that has an original of its
 * name or files.
 */
function withNamesakesTogether(branches: readonly Branch[]): Branch[] {
  const nameOf = ({ result }: Branch): string =>
    result.kind === 'file' ? result.name : `${folderNameOf(result)}/`
  const originOf = (branch: Branch): number => originRankOf(ownerOf(branch) ?? {})
  const isLocal = ({ result }: Branch): number => Number(result.holders.every(({ isOwn }) => isOwn))
  const originalsIn = (branch: Branch): Branch[] =>
    branch.result.isCopy ? [] : [branch, ...branch.below.flatMap(originalsIn)]

  const anchors = new Map(branches.flatMap(top => originalsIn(top).map(each => [nameOf(each), nameOf(top)])))
  for (const each of branches)
    if (each.result.kind === 'file' && !each.result.isCopy) anchors.set(each.result.target, nameOf(each))
  const anchorOf = (branch: Branch): string | undefined =>
    [nameOf(branch), ...branch.newCids].map(key => anchors.get(key)).find(Boolean)

  const byName = Map.groupBy(branches, branch => {
    if (branch.result.holders.every(({ denied }) => denied)) return branch
    return (branch.result.isCopy && anchorOf(branch)) || nameOf(branch)
  })
  return [...byName.values()].flatMap(same =>
    same.sort((a, b) => originOf(a) - originOf(b) || isLocal(a) - isLocal(b))
  )
}

function ownerOf({ result }: Branch): ResultRow['holders'][number] | undefined {
  const [first, ...others] = result.holders.filter(({ isPartial }) => !isPartial)
  return first && ownerAmong([first, ...others])
}
