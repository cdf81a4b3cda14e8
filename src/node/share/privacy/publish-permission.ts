/**
 * Decides whether a share may publish content that was received privately. Does no I/O.
 */
import type { SavedShare } from '../share-ports.ts'
import type { PrivateArrival } from './ports.ts'

export type SharePrivacy = Pick<SavedShare, 'id' | 'privateUntil' | 'doubt'>

export function isReleasedIn({ id }: SharePrivacy, { allowedIn }: PrivateArrival): boolean {
  return allowedIn?.includes(id) === true
}

/** Whether the owner has released the content in the share, or created the share with the private downloads received until then. */
export function isAllowedIn(share: SharePrivacy, receipt: PrivateArrival): boolean {
  return isReleasedIn(share, receipt) || receipt.at <= (share.privateUntil ?? -Infinity)
}
