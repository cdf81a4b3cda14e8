import type { BatchPorts } from '../../node/download-batch.ts'
import type { Core } from './core.ts'

/** What a batch of downloads needs, for the owner and for accounts. */
export function batchPorts({ context: { clock, log }, network }: Core): BatchPorts {
  return {
    clock,
    isConnected: peer => network.contacts.connectedAt(peer) !== undefined,
    onError: err => log.debug({ err }, 'batch of downloads')
  }
}
