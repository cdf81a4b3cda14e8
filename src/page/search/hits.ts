/**
 * What of the hits is shown, and in what order. Pure.
 */
import { folderTarget, folderOf as parentOf, placeOf } from '../../base/hit-folders.ts'
import type { Download, FolderResult, Hit, SearchQuery } from '../../node/api/api.ts'
import { type Kind, kindOf, TEXT_TYPES } from '../ui/kinds.ts'

export interface Filter {
  kind: Kind | 'all'
  size: 'any' | 'small' | 'medium' | 'large'
  hideMine: boolean
}

export const NO_FILTER: Filter = { kind: 'all', size: 'any', hideMine: false }

/** With the result that it is shown under, once its page has ended. */
export type ShownHit = Hit & { folder?: FolderResult | undefined }

const SIZES = { any: '', small: 'size:<=10MB', medium: 'size:>=10MB size:<=1GB', large: 'size:>=1GB' }
const TYPES: Partial<Record<Filter['kind'], readonly string[]>> = {
  picture: ['image'],
  video: ['video'],
  sound: ['audio'],
  text: TEXT_TYPES
}

/** The node applies the filter, so that it covers all matches and not just those of one page. */
export function filtered(
  words: string,
  { kind, size, hideMine }: Filter
): Pick<SearchQuery, 'text' | 'without'> {
  const types = TYPES[kind]
  const without = [
    ...(hideMine ? ['own'] : []),
    ...(kind === 'other' ? [...Object.values(TYPES).flat(), 'inode'] : [])
  ]
  // They come first, because an open quote would take in whatever follows it.
  const text = [types && `mime:${types.join(',')}`, SIZES[size], words].filter(Boolean).join(' ')
  return { text, ...(without.length > 0 && { without: without.join(',') }) }
}

export function isNarrowed({ kind, size, hideMine }: Filter): boolean {
  return kind !== 'all' || size !== 'any' || hideMine
}

/** The folder that a hit is shown in, and whose it is. The path is empty for a share itself. */
export function shownPlace(hit: ShownHit): {
  holder: { peerId: string; nickname: string } | undefined
  path: string
} {
  if (hit.folder !== undefined) return { holder: hit.folder.holders[0], path: hit.folder.path }
  const { provider, path } = placeOf(hit)
  return { holder: provider, path: parentOf(path) }
}

/** Who of those that have a file can give it now. */
export function presence(
  { providers }: Pick<Hit, 'providers'>,
  self: string,
  connected: ReadonlySet<string>
) {
  const others = providers.filter(({ peerId }) => peerId !== self)
  const people = others.map(({ peerId, nickname, confirmed, denied }) => ({
    peerId,
    nickname,
    state: denied
      ? ('denied' as const)
      : confirmed || connected.has(peerId)
        ? ('here' as const)
        : ('away' as const)
  }))
  return {
    people,
    here: people.filter(({ state }) => state === 'here').length,
    isGone: people.length > 0 && people.every(({ state }) => state === 'denied'),
    isMine: others.length < providers.length
  }
}

/** Folders in the order of their best hits, and last those that all providers deny. */
export function byFolder(hits: readonly ShownHit[]): ShownHit[] {
  const isDenied = ({ providers }: Hit): number => Number(providers.every(({ denied }) => denied))
  const ordered = hits.toSorted((a, b) => isDenied(a) - isDenied(b) || a.row - b.row)
  return [...Map.groupBy(ordered, hit => folderKey(hit) || hit).values()].flat()
}

/** The shares among the hits, and one hit of each folder that has any. */
export function oneOfEachFolder(hits: readonly ShownHit[]): ShownHit[] {
  const shares = hits.filter(({ mime }) => kindOf(mime) === 'folder')
  const folders = Map.groupBy(hits, folderKey)
  folders.delete('')
  return [...shares, ...folders.values().flatMap(inside => inside.slice(0, 1))]
}

/** For each row, the key of the folder that heads it. Empty unless that folder groups several rows or matches the query. */
export function headingKeys(rows: readonly ShownHit[]): string[] {
  const keys = rows.map(folderKey)
  return rows.map((hit, i) => {
    const key = keys[i] as string
    const isResult = hit.folder !== undefined || hit.matchingFolder === shownPlace(hit).path
    return isResult || key === keys[i - 1] || key === keys[i + 1] ? key : ''
  })
}

/** Equal for the hits of one folder; empty for those that are shares themselves. */
function folderKey(hit: ShownHit): string {
  const { holder, path } = shownPlace(hit)
  return path === '' ? '' : folderTarget(holder?.peerId ?? '', path)
}

/** The folder in which a file lies at its provider; none for what is shared alone. */
export function folderOf({ path }: Pick<Hit, 'path'>): string {
  return path.split('/').slice(0, -1).join(' / ')
}

/** The latest download of a file, for its row. */
export function downloadOf(downloads: readonly Download[], cid: string): Download | undefined {
  return downloads.findLast(each => each.cid === cid && each.state !== 'failed' && !each.missing)
}
