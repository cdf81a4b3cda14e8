/**
 * Describes who has a search result: its owner, its other holders, and whether they are reachable.
 */
import { baseNameOf } from '../../base/hit-folders.ts'
import type { FileResult, ResultRow } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { t } from '../language/language.ts'
import { escapeForTerminal } from './safe-text.ts'
import { formatCount } from './units.ts'

export type Holder = FileResult['holders'][number]

/** A result row, or a match that is listed under one. A match has no `kind`. */
export type ShownResult = FileResult & Partial<Omit<ResultRow, keyof FileResult>>

export function holderName(holder: Pick<Holder, 'peerId' | 'nickname' | 'isOwn'>): string {
  return holder.isOwn ? t`this node` : peerName(holder)
}

/** Returns a row's path at its owner, because a copy's parent folders do not show where it came from. */
export function shownPath(result: ShownResult): string {
  if (result.kind === undefined) return result.path

  const path = ownerOf(result)?.path ?? result.path
  return baseNameOf(path) === result.name ? path : result.path
}

/**
 * Names up to `max` holders, the owner first. Only holders of the whole content count towards `+N` and reachability.
 *
 * @param offline - the peers that are known to be offline
 */
export function holdersText(result: ShownResult, max: number, offline: ReadonlySet<string>): string {
  const main = mainHolders(result)
  const isReachable = main.some(holder => holder.isReachable)
  const isOffline = ({ peerId }: Holder): boolean => offline.has(peerId)
  const label = (holder: Holder): string => {
    const name = escapeForTerminal(holderName(holder))
    if (holder.isPartial) return `${name} (${t`partial`})`
    return isReachable && isOffline(holder) ? `${name} (${t`offline`})` : name
  }

  const names = [...new Set(main.map(label))]
  let text = names.slice(0, max).join(', ')
  if (names.length > max) text += ` +${names.length - max}`
  if (!isReachable) text += ` (${main.every(isOffline) ? t`offline` : t`unconfirmed`})`

  const partial = holdersOf(result).find(
    ({ peerId, isPartial, isOwn }) => isPartial && !isOwn && !main.some(each => each.peerId === peerId)
  )
  return partial !== undefined && names.length < max ? `${text}, ${label(partial)}` : text
}

/** Returns the marks that follow a result's holders. */
export function marksOf({ isCopy, restricted }: ShownResult): string[] {
  return [isCopy ? t`copy` : '', restricted ? t`restricted` : ''].filter(Boolean)
}

export function haveText({ have, holders }: FileResult): string {
  if (have === undefined || holders.every(({ isOwn }) => isOwn)) return ''
  return have === 'all' ? t`you have it` : t`you have some`
}

/** Explains that part of a folder is offline. Returns an empty string otherwise. */
export function offlineFilesText({ offlineFiles, holders }: ResultRow): string {
  if (!offlineFiles) return ''
  if (holders.some(({ isPartial }) => isPartial))
    return t`only partial copies are online; a download waits for the rest`

  // A node of version 0.6.0 marks no partial holders, and downloads only the smaller copy.
  return t`a more complete copy is offline: ${formatCount(offlineFiles, 'file')}`
}

/** A heading claims no equality, so it stands only for the folder that it would download. */
function holdersOf({ kind, holders }: ShownResult): Holder[] {
  return kind === 'heading' ? holders.slice(0, 1) : holders.filter(({ denied }) => !denied)
}

function ownerOf(result: ShownResult): Holder | undefined {
  return holdersOf(result).find(({ isCopy, isPartial }) => isCopy === false && !isPartial)
}

/** Returns the owner and the other peers that have the whole content, or else the download target. */
function mainHolders(result: ShownResult): Holder[] {
  const owner = ownerOf(result)
  const others = holdersOf(result).filter(holder => holder !== owner && !holder.isOwn && !holder.isPartial)
  if (owner !== undefined) return [owner, ...others]

  return others.length > 0 ? others : result.holders.slice(0, 1)
}
