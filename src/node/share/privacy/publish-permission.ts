/**
 * Decides whether a share may publish content that was received privately. Does no I/O.
 */
import type { SavedShare } from '../share-ports.ts'
import type { PrivateContentArrival } from './ports.ts'

export type SharePrivacy = Pick<SavedShare, 'id' | 'privateUntil' | 'doubt'>

export function isReleasedByOwner({ id }: SharePrivacy, { allowedIn }: PrivateContentArrival): boolean {
  return allowedIn?.includes(id) === true
}

/**
 * Whether the owner has allowed the share to publish the content, or the content arrived no later than the share's
 * `privateUntil`.
 */
export function mayPublishIn(share: SharePrivacy, arrival: PrivateContentArrival): boolean {
  return isReleasedByOwner(share, arrival) || arrival.at <= (share.privateUntil ?? -Infinity)
}
