/**
 * Whether a share may publish something that was received privately. Pure.
 */
import type { SavedShare } from '../share-ports.ts'
import type { PrivateArrival } from './ports.ts'

export type SharePrivacy = Pick<SavedShare, 'id' | 'privateUntil' | 'doubt'>

export function isReleasedIn({ id }: SharePrivacy, { allowedIn }: PrivateArrival): boolean {
  return allowedIn?.includes(id) === true
}

/** The owner has released it, or created the share with the private downloads received until then. */
export function isAllowedIn(share: SharePrivacy, receipt: PrivateArrival): boolean {
  return isReleasedIn(share, receipt) || receipt.at <= (share.privateUntil ?? -Infinity)
}
