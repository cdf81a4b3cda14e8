/**
 * Decides which folders in search results are copies of each other, which copy to present for download, and how much of it this
 * node has. Pure.
 */
import { baseNameOf, isAudio } from '../../base/hit-folders.ts'
import { wordsOf } from '../../catalog/index.ts'
import type { FolderHolder, ResultRow } from '../../search/index.ts'

export interface FolderCopy extends FolderHolder {
  /** The cids of the folder's known files. */
  cids: ReadonlySet<string>
  /** The cids that identify the folder. An album's non-audio files are excluded, because different rips may have the same artwork. */
  content: ReadonlySet<string>
  /** The number of cids that `content` would have if all the folder's files were known. */
  count: number
  /** Whether `cids` includes every file. */
  isListed: boolean
  /** Whether the types of all the folder's files are unknown, so that the folder may be an entire library. */
  isOpaque: boolean
  /** The folder's own cid. */
  cid?: string | undefined
}

export type IsLocalCid = (cid: string) => boolean

/** @param known - some or all of the folder's files. @param all - the cids of all its files, if `known` lacks some */
export function folderCopy(
  holder: FolderHolder & Pick<FolderCopy, 'cid'>,
  known: ReadonlyArray<{ cid: string; mime: string }>,
  all?: ReadonlySet<string>
): FolderCopy {
  const cids = all ?? new Set(known.map(({ cid }) => cid))
  const extras = known.some(isAudio) ? known.flatMap(file => (isAudio(file) ? [] : file.cid)) : []
  const content = cids.difference(new Set(extras))
  const unknown = all === undefined ? Math.max(0, (holder.files ?? 0) - known.length) : 0
  const isListed = holder.files !== undefined && unknown === 0
  return { ...holder, cids, content, count: content.size + unknown, isListed, isOpaque: known.length === 0 }
}

/**
 * Groups folders that are copies of each other, with the largest copy first in each group.
 * @param common - words that do not make two names similar
 */
export function groupCopies<Copy extends FolderCopy>(
  copies: readonly Copy[],
  common: readonly string[] = []
): Array<[Copy, ...Copy[]]> {
  const groups: Array<[Copy, ...Copy[]]> = []
  const byCid = new Map<string, typeof groups>()
  for (const copy of copies.toSorted((a, b) => b.count - a.count)) {
    const keys = [...copy.content, ...(copy.cid === undefined ? [] : [copy.cid])]
    const overlaps = new Map<(typeof groups)[number], number>()
    for (const key of keys)
      for (const group of byCid.get(key) ?? []) overlaps.set(group, (overlaps.get(group) ?? 0) + 1)
    const [closest] = [...overlaps]
      .filter(
        ([group, shared]) => isCopyOf(copy, group[0], shared, common) && !group.some(isNestedWith(copy))
      )
      .sort(([[a], x], [[b], y]) => y / b.count - x / a.count)
    if (closest !== undefined) {
      closest[0].push(copy)
      continue
    }
    const group: [Copy] = [copy]
    groups.push(group)
    for (const key of keys) byCid.get(key)?.push(group) ?? byCid.set(key, [group])
  }
  return groups.flatMap(([largest, ...others]) =>
    isMixture(largest, others)
      ? [[largest] as [Copy], ...groupCopies(others, common)]
      : [[largest, ...others]]
  )
}

/**
 * Whether a folder only combines other folders: no other peer has all of it, and two disjoint folders make up most of it.
 * Grouping them would hide two albums of the same name behind a folder that mixes them.
 */
function isMixture(largest: FolderCopy, others: readonly FolderCopy[]): boolean {
  const [first, ...rest] = others.filter(({ isListed, isOwn }) => isListed && !isOwn)
  if (first === undefined || first.count === largest.count) return false
  return rest.some(
    ({ content, count }) => content.isDisjointFrom(first.content) && 2 * (first.count + count) > largest.count
  )
}

export function isNestedWith(a: FolderHolder): (b: FolderHolder) => boolean {
  return b => a.peerId === b.peerId && (a.path.startsWith(`${b.path}/`) || b.path.startsWith(`${a.path}/`))
}

/**
 * Whether a folder is a copy of a larger one. A small subset counts only if it has a similar name or is on this node, because the
 * larger folder may be a compilation of unrelated files.
 */
function isCopyOf(copy: FolderCopy, larger: FolderCopy, shared: number, common: readonly string[]): boolean {
  if (copy.files !== undefined && copy.files === larger.files && copy.size === larger.size)
    if (!copy.isListed || !larger.isListed) return true
  if (2 * shared > larger.count) return true
  if (2 * shared <= copy.count || larger.isOpaque) return false
  const [a, b] = [new Set(wordsOf(baseNameOf(copy.path))), new Set(wordsOf(baseNameOf(larger.path)))]
  return copy.isOwn || a.isSubsetOf(b) || b.isSubsetOf(a) || !a.intersection(b).isSubsetOf(new Set(common))
}

/**
 * Sorts the copies of a folder so that the best one to download is first: the most complete reachable copy with content that this
 * node lacks.
 */
export function bestCopyFirst<Copy extends FolderCopy>(
  copies: readonly Copy[],
  isOwn: IsLocalCid
): { copies: [Copy, ...Copy[]]; have: ResultRow['have'] } {
  const isHeld = (copy: Copy): boolean =>
    copy.isOwn ||
    (copy.cid !== undefined && isOwn(copy.cid)) ||
    (copy.isListed && copy.cids.values().every(isOwn)) ||
    (!copy.isListed && copies.some(own => own.isOwn && own.size !== undefined && own.size === copy.size))
  const held = new Set(copies.filter(isHeld))
  const byCompleteness = (a: Copy, b: Copy): number => b.count - a.count || (b.files ?? 0) - (a.files ?? 0)
  const byReachability = (a: Copy, b: Copy): number => Number(b.isReachable) - Number(a.isReachable)
  const byHeld = (a: Copy, b: Copy): number => Number(held.has(a)) - Number(held.has(b))
  // A reshared download often lacks the parent folders, such as the artist's.
  const byDepth = (a: Copy, b: Copy): number => b.path.split('/').length - a.path.split('/').length
  const fullest = copies.toSorted(
    (a, b) =>
      byCompleteness(a, b) ||
      byHeld(b, a) ||
      byReachability(a, b) ||
      Number(a.isOwn) - Number(b.isOwn) ||
      byDepth(a, b)
  ) as [Copy, ...Copy[]]
  const hasNewTrack = (copy: Copy): boolean => !held.has(copy) && !copy.content.values().every(isOwn)
  if (held.has(fullest[0]) && !copies.some(hasNewTrack)) return { copies: fullest, have: 'all' }
  const hasSome = held.size > 0 || copies.some(({ content }) => content.values().some(isOwn))
  return {
    copies: fullest.sort((a, b) => byHeld(a, b) || byReachability(a, b)),
    have: hasSome ? 'some' : undefined
  }
}
