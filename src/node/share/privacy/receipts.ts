/**
 * Whether a share may publish something that was received privately. Pure.
 */
import type { SavedShare } from '../share-ports.ts'
import type { Receipt } from './ports.ts'

export type ShareTerms = Pick<SavedShare, 'id' | 'privateUntil' | 'doubt'>

export function isReleasedIn({ id }: ShareTerms, { allowedIn }: Receipt): boolean {
  return allowedIn?.includes(id) === true
}

/** The owner has released it, or created the share with the private downloads received until then. */
export function isAllowedIn(share: ShareTerms, receipt: Receipt): boolean {
  return isReleasedIn(share, receipt) || receipt.at <= (share.privateUntil ?? -Infinity)
}
