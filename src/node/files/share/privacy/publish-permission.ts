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
 * Whether a share may publish privately received content: the user has approved it for that share, or it was
 * received no later than the share's `privateUntil`.
 */
export function mayPublishIn(share: SharePrivacy, arrival: PrivateContentArrival): boolean {
  return isReleasedByOwner(share, arrival) || arrival.at <= (share.privateUntil ?? -Infinity)
}
