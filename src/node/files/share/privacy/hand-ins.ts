/**
 * The rules for sharing the hand-ins of this node's inbox.
 */
import { join } from 'node:path'
import { shellSafeName } from '../../../../base/shell-safe-name.ts'
import type { Audience, ShareError } from '../../../api/api.ts'
import type { Destinations } from '../../placement/destinations.ts'
import { cannotShareError } from '../share-refusals.ts'

/** @throws NodeError `bad-input` unless the audience is a list of devices */
export function checkHandInAudience(real: string, to: Audience): void {
  if (Array.isArray(to)) return
  throw cannotShareError(`hand-ins can be forwarded only to named devices: ${commandFor(real)}`)
}

/** Names the command that forwards all hand-ins, if the error is about a withheld one. */
export function withHandInAdvice<Withheld extends Pick<ShareError, 'path' | 'message' | 'reason'>>(
  error: Withheld,
  root: string,
  destinations: Pick<Destinations, 'isHandIn' | 'inboxAround'>
): Withheld {
  const path = join(root, error.path)
  if (error.reason !== 'received-privately' || !destinations.isHandIn(path)) return error

  const inbox = destinations.inboxAround(root) ? root : (destinations.inboxAround(path) as string)
  return { ...error, message: `it was handed in; to forward every hand-in: ${commandFor(inbox)}` }
}

function commandFor(inbox: string): string {
  return `p2pnode share "${shellSafeName(inbox, 'PATH')}" --to DEVICE --include-received`
}
