/**
 * The storage that a node provides for other nodes' files, and how much of it each author may use.
 */
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaRefusal } from '../wire/replica-message.ts'

/**
 * An untrusted author, and each subnet that untrusted offers come from, may use the quota divided by this
 * number.
 */
const UNTRUSTED_QUOTA_DIVISOR = 10
/** The maximum number of replicas stored for other nodes. */
export const MAX_REPLICAS_HELD = 10_000

export interface StorageQuota {
  /** The size of the quota, in bytes. */
  size: number
  /**
   * Whether untrusted peers may use the quota too. Otherwise, only LAN peers and peers that the user has
   * specified may.
   */
  forAll: boolean
}

/** The space that one replica uses or has reserved. */
export interface StorageClaim {
  author: PeerKey
  /** The size in bytes. */
  size: number
  /**
   * The subnet that the replica offer came from. Undefined for LAN peers and for peers that the user has
   * specified.
   */
  group: string | undefined
}

/**
 * Checks whether there is capacity for another replica. If the caller accepts the offer, it must record the
 * claim before the next check.
 *
 * @param claims - the stored and the reserved replicas
 * @param freeBytes - the free disk space that remains once all reserved replicas have arrived
 */
export function checkCapacity(
  offer: StorageClaim & { isKnown: boolean },
  claims: readonly StorageClaim[],
  quota: StorageQuota,
  freeBytes: number
): 'accept' | ReplicaRefusal {
  if (!offer.isKnown && !quota.forAll) return 'unwilling'
  if (claims.length >= MAX_REPLICAS_HELD) return 'too-many'
  const used = totalClaimedBytes(claims)
  if (used + offer.size > quota.size || offer.size > freeBytes) return 'full'
  if (offer.isKnown) return 'accept'
  const limit = quota.size / UNTRUSTED_QUOTA_DIVISOR
  const ofAuthor = claims.filter(({ author }) => author === offer.author)
  const ofGroup = claims.filter(({ group }) => group !== undefined && group === offer.group)
  const isOverLimit = Math.max(totalClaimedBytes(ofAuthor), totalClaimedBytes(ofGroup)) + offer.size > limit
  return isOverLimit ? 'full' : 'accept'
}

export function totalClaimedBytes(claims: readonly Pick<StorageClaim, 'size'>[]): number {
  return claims.reduce((sum, { size }) => sum + size, 0)
}
