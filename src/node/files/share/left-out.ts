/**
 * Describes the items that a scan has excluded, when a folder is sent or browser uploads are shared.
 */
import { withReason } from '../../../base/reasons.ts'
import type { ShareError } from '../../api/api.ts'
import type { IgnoredItem, ScanItemError } from './share-ports.ts'

export const STATE_PROBLEM = "is part of a node's state, which includes its keys"

export function excludedItemError(found: ScanItemError | IgnoredItem): ShareError {
  if (found.kind === 'error') return shareError(found)
  return { path: found.path, message: `ignored (${found.reason})`, reason: 'ignored', rule: found.reason }
}

/** Returns the error with only the fields that the API exposes. */
export function shareError({ path, message, reason, rule }: ShareError): ShareError {
  return { path, message, ...withReason(reason), ...(rule !== undefined && { rule }) }
}
