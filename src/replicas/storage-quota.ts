/**
 * The storage that a node provides for other nodes' files, and how much of it each author may use.
 */
import type { PeerKey } from '../base/ports.ts'
import type { ReplicaRefusal } from '../wire/replica-message.ts'

/** Each author, and each network that offers come from, may use the quota divided by this number, unless the owner knows the peer. */
const UNTRUSTED_QUOTA_DIVISOR = 10
/** The maximum number of replicas stored for other nodes. */
export const MAX_REPLICAS_HELD = 10_000

export interface StorageQuota {
  /** The size of the quota, in bytes. */
  size: number
  /** Whether untrusted peers may use the quota too. Otherwise, only LAN peers and named peers may. */
  forAll: boolean
}

/** The space that one replica uses or has reserved. */
export interface StorageClaim {
  author: PeerKey
  /** The size in bytes. */
  size: number
  /** The network that the offer came from. Undefined for peers that the owner knows. */
  group: string | undefined
}

/**
 * Checks whether there is capacity for another replica. If the caller accepts the offer, it must record the claim before the next
 * check.
 *
 * @param claims - the stored and the reserved replicas
 * @param freeBytes - the free disk space that remains once all reserved replicas have arrived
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
  const limit = pledge.size / UNTRUSTED_QUOTA_DIVISOR
  const ofAuthor = claims.filter(({ author }) => author === offer.author)
  const ofGroup = claims.filter(({ group }) => group !== undefined && group === offer.group)
  const isOverLimit = Math.max(sizeOf(ofAuthor), sizeOf(ofGroup)) + offer.size > limit
  return isOverLimit ? 'full' : 'accept'
}

export function sizeOf(claims: readonly Pick<StorageClaim, 'size'>[]): number {
  return claims.reduce((sum, { size }) => sum + size, 0)
}
