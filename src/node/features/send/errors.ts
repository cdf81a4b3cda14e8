/** The errors with which an outgoing transfer ends before it has delivered all its files. */
import { conflictError, formatPathList, NodeError } from '../../api/errors.ts'

/** Files were modified, deleted or became unreadable after they were selected. */
export class FilesChangedError extends NodeError {
  /** The paths of the changed files, as the receiver knows them. */
  readonly paths: readonly string[]
  readonly total: number

  constructor(paths: readonly string[], { total = paths.length, hasRestArrived = false } = {}) {
    const rest = hasRestArrived ? '; the other files have arrived' : ''
    const message = `${formatPathList(paths, total)} changed or disappeared during the transfer and must be sent again${rest}`
    super({ code: 'incomplete', message })
    this.paths = paths
    this.total = total
  }
}

export function senderStoppedError(): NodeError {
  const message = 'the sender has stopped, so nobody is sending with this code; ask for a new code'
  return new NodeError({ code: 'no-source', reason: 'sender-stopped', message })
}

export function invitationCodeError(): NodeError {
  const message = 'this code carries an invitation to a group; use it with: p2pnode group join CODE'
  return conflictError(message, 'invitation-code')
}

export function fileCodeError(): NodeError {
  const message = 'this code carries a file, not an invitation; use it with: p2pnode get CODE'
  return new NodeError({ code: 'bad-input', field: 'target', reason: 'file-code', message })
}
