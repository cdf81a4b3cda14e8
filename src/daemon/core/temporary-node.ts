/**
 * A temporary node runs for one `send` or `get`. It uses the identity and the downloads of its data folder,
 * but keeps that folder's shares, replicas and values offline.
 */
import { conflictError, type NodeError } from '../../node/api/errors.ts'

export const TEMPORARY_NODE_NOTICE =
  'this node is running only for a single transfer, so shares and copies are offline; when the transfer ends, run: p2pnode start'

export function temporaryNodeError(): NodeError {
  return conflictError(TEMPORARY_NODE_NOTICE)
}
