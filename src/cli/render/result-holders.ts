/**
 * Describes who has a search result: its owner, its other holders, and whether they are reachable.
 */
import { baseNameOf } from '../../base/hit-folders.ts'
import type { FileResult, ResultRow } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import { t } from '../language/language.ts'
import { formatDate } from './units.ts'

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
 * Returns a function that names each of `holders` by its nickname, with the end of its PeerId if that is
 * ambiguous.
 */
export function holderNames(holders: readonly Holder[]): (holder: Holder) => string {
  const keyOf = (holder: Holder): string =>
    (holder.isOwn ? t`this node` : holder.nickname).normalize().toLowerCase()
  const ambiguous = new Set(['', t`this node`])
  for (const [key, same] of Map.groupBy(holders, keyOf))
    if (same.some(({ peerId }) => peerId !== same[0]?.peerId)) ambiguous.add(key)

  return holder => (ambiguous.has(keyOf(holder)) ? holderName(holder) : holder.nickname)
}

/** Names the owner, or else the first holder, and counts the other holders of the whole content. */
export function holdersText(result: ShownResult, nameOf: (holder: Holder) => string): string {
  const [first = '', ...others] = new Set(mainHolders(result).map(nameOf))
  return others.length > 0 ? `${first} +${others.length}` : first
}

/**
 * Returns what limits a result's holders: whether they are unreachable, partial, copies or restricted.
 *
 * @param offline - the peers that are known to be offline
 */
export function holderNotes(
  result: ShownResult,
  nameOf: (holder: Holder) => string,
  offline: ReadonlySet<string>
): string[] {
  const main = mainHolders(result)
  const [first] = main
  const isOffline = ({ peerId, isReachable }: Holder): boolean =>
    offline.has(peerId) || (peerId === result.owner?.peerId && !isReachable)
  const partial = holdersOf(result).find(
    ({ peerId, isPartial, isOtherVersion, isOwn }) =>
      isPartial && !isOtherVersion && !isOwn && !main.some(each => each.peerId === peerId)
  )

  const notes = [
    result.owner ? '' : copyText(result),
    result.restricted ? t`restricted` : '',
    first?.isPartial ? t`partial` : ''
  ]
  if (!result.owner && !main.some(({ isReachable }) => isReachable))
    notes.push(main.every(isOffline) ? t`offline` : t`unconfirmed`)
  else if (first !== undefined && isOffline(first)) notes.push(t`${nameOf(first)} is offline`)
  if (result.owner && result.holders[0])
    notes.push(t`as of ${formatDate(result.owner.asOf)}, from ${nameOf(result.holders[0])}`)
  if (partial !== undefined) notes.push(t`${nameOf(partial)} has part of it`)

  return notes.filter(Boolean)
}

export function copyText({ copyOf, isCopy }: Pick<FileResult, 'copyOf' | 'isCopy'>): string {
  if (copyOf !== undefined) return t`your copy from ${copyOf.nickname || peerName(copyOf)}`
  return isCopy ? t`copy` : ''
}

/** Returns nothing for a folder that has changed since it was saved, because its row reports that instead. */
export function haveText({ have, holders, copyOf, owner, update, saved }: ShownResult): string {
  if (have === undefined || copyOf || update || (!owner && holders.every(({ isOwn }) => isOwn))) return ''
  if (saved?.conflicts) return t`${saved.conflicts} in conflict`
  return have === 'all' && !saved?.isIncomplete ? t`you have it` : t`you have some`
}

/** Explains that part of a folder is offline. Returns an empty string otherwise. */
export function offlineFilesText({ offlineFiles }: ResultRow): string {
  return offlineFiles ? t`only partial copies are online; a download waits for the rest` : ''
}

/** A heading claims no equality, so it stands only for the folder that it would download. */
function holdersOf({ kind, holders }: ShownResult): Holder[] {
  return kind === 'heading' ? holders.slice(0, 1) : holders.filter(({ denied }) => !denied)
}

export function ownerOf(result: ShownResult): Holder | undefined {
  if (result.owner) return { ...result.owner, path: result.path, isOwn: false }
  return holdersOf(result).find(({ isCopy, isPartial }) => isCopy === false && !isPartial)
}

/** Returns the owner and the other peers that have the whole content, or else the download target. */
function mainHolders(result: ShownResult): Holder[] {
  const owner = ownerOf(result)
  const others = holdersOf(result).filter(
    holder => holder.peerId !== owner?.peerId && !holder.isOwn && !holder.isPartial
  )
  if (owner !== undefined) return [owner, ...others]

  return others.length > 0 ? others : result.holders.slice(0, 1)
}
