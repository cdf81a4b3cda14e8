/**
 * Room that a node offers for files of others, and who may have how much of it.
 */
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaRefusal } from '../wire/replica-message.ts'

/** Each author, and each network from which offers come, may have one part in so many, unless the owner knows them. */
const STRANGERS_PART = 10
/** Files kept for others. */
export const MAX_REPLICAS_HELD = 10_000

export interface StorageQuota {
  /** Bytes. */
  size: number
  /** Also for strangers; else for peers of the LAN, and for those that are named. */
  forAll: boolean
}

/** What takes room, or is to take some. */
export interface StorageClaim {
  author: PeerKey
  /** Bytes. */
  size: number
  /** The network that the offer came from; undefined for those whom the owner knows. */
  group: string | undefined
}

/**
 * Whether there is room for another copy. Who accepts must count it before anything else is asked.
 *
 * @param claims - what is held, and what was promised
 * @param freeBytes - on the disk, once all that was promised has come
 */
export function checkCapacity(
  offer: StorageClaim & { isKnown: boolean },
  claims: readonly StorageClaim[],
  pledge: StorageQuota,
  freeBytes: number
): 'accept' | ReplicaRefusal {
  if (!offer.isKnown && !pledge.forAll) return 'unwilling'
  if (claims.length >= MAX_REPLICAS_HELD) return 'too-many'
  const used = sizeOf(claims)
  if (used + offer.size > pledge.size || offer.size > freeBytes) return 'full'
  if (offer.isKnown) return 'accept'
  const part = pledge.size / STRANGERS_PART
  const ofAuthor = claims.filter(({ author }) => author === offer.author)
  const ofGroup = claims.filter(({ group }) => group !== undefined && group === offer.group)
  const isTooMuch = Math.max(sizeOf(ofAuthor), sizeOf(ofGroup)) + offer.size > part
  return isTooMuch ? 'full' : 'accept'
}

export function sizeOf(claims: readonly Pick<StorageClaim, 'size'>[]): number {
  return claims.reduce((sum, { size }) => sum + size, 0)
}
