/**
 * What of the hits is shown, and in what order. Pure.
 */
import { hitFolders, placeOf } from '../../base/hit-folders.ts'
import type { Download, Hit } from '../../node/api/api.ts'
import { type Kind, kindOf } from '../ui/kinds.ts'

export interface Filter {
  kind: Kind | 'all'
  size: 'any' | 'small' | 'medium' | 'large'
  hideMine: boolean
}

export const NO_FILTER: Filter = { kind: 'all', size: 'any', hideMine: false }

const MB = 1e6
const SIZES = {
  any: [0, Infinity],
  small: [0, 10 * MB],
  medium: [10 * MB, 1_000 * MB],
  large: [1_000 * MB, Infinity]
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

export function shown(hits: readonly Hit[], { kind, size, hideMine }: Filter, self: string): Hit[] {
  const [least, most] = SIZES[size] as [number, number]
  return hits.filter(
    hit =>
      (kind === 'all' || kindOf(hit.mime) === kind) &&
      hit.size >= least &&
      hit.size <= most &&
      !(hideMine && hit.providers.some(({ peerId }) => peerId === self))
  )
}

/** Those that somebody confirmed first, those that all deny last; else as they came. */
export function inFinalOrder(hits: readonly Hit[]): Hit[] {
  const ranks: [Hit[], Hit[], Hit[]] = [[], [], []]
  for (const hit of hits) {
    const isConfirmed = hit.providers.some(({ confirmed }) => confirmed)
    ranks[isConfirmed ? 0 : hit.providers.every(({ denied }) => denied) ? 2 : 1].push(hit)
  }
  return ranks.flat()
}

/** The final order, with the hits of each folder together and in natural order. */
export function byFolder(hits: readonly Hit[]): Hit[] {
  return hitFolders(inFinalOrder(hits)).flatMap(folder => folder.hits)
}

/** One hit of each folder that has any. */
export function oneOfEachFolder(hits: readonly Hit[]): Hit[] {
  return hitFolders(hits).flatMap(folder => (folder.path === '' ? [] : folder.hits.slice(0, 1)))
}

/** For each row, the key of the folder that heads it. Empty unless that folder groups several rows or matches the query. */
export function headingKeys(rows: readonly Hit[]): string[] {
  const keys = rows.map(folderKey)
  return rows.map((hit, i) => {
    const key = keys[i] as string
    const { path } = placeOf(hit)
    const isMatch = hit.matchingFolder === path.slice(0, path.lastIndexOf('/'))
    return isMatch || key === keys[i - 1] || key === keys[i + 1] ? key : ''
  })
}

/** Equal for the hits of one folder; empty for those that are shares themselves. */
function folderKey(hit: Hit): string {
  const place = placeOf(hit)
  return folderOf(place) === '' ? '' : `${place.provider?.peerId}/${folderOf(place)}`
}

/** The folder in which a file lies at its provider; none for what is shared alone. */
export function folderOf({ path }: Pick<Hit, 'path'>): string {
  return path.split('/').slice(0, -1).join(' / ')
}

/** The latest download of a file, for its row. */
export function downloadOf(downloads: readonly Download[], cid: string): Download | undefined {
  return downloads.findLast(download => download.cid === cid && download.state !== 'failed')
}
