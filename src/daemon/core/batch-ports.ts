import type { BatchPorts } from '../../node/files/requests/download-batch.ts'
import type { Core } from './core.ts'

/** Creates the dependencies of a download batch, used both for the node's owner and for accounts. */
export function batchPorts({ context: { clock, log }, network }: Core): BatchPorts {
  return {
    clock,
    isConnected: peer => network.contacts.connectedAt(peer) !== undefined,
    onError: err => log.debug({ err }, 'batch of downloads')
  }
}
