/**
 * Ends connections with the former address of a peer, which does not end them itself: its machine has that address no more.
 * All that we see is that the peer calls again from elsewhere.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { HostService } from '../host-service.ts'
import { ipOf } from './addresses.ts'
import { socketOf } from './own-addresses.ts'

/** Any answer proves a connection alive, so it is asked something that every host answers. */
const PING = '/ipfs/ping/1.0.0'
/** Silence after the question, ms, that ends a connection. */
const PATIENCE_MS = 1_500

type Connected = Pick<Libp2p, 'getConnections' | 'addEventListener' | 'removeEventListener'>

export class MovedPeers extends HostService<{ host: Connected }> {
  start(): void {
    this.listen(this.options.host, 'connection:open', this.#onOpen)
  }

  readonly #onOpen = ({ detail: latest }: CustomEvent<Connection>): void => {
    for (const earlier of this.options.host.getConnections(latest.remotePeer)) {
      if (ipOf(earlier.remoteAddr) !== ipOf(latest.remoteAddr)) void closeIfSilent(earlier)
    }
  }
}

/**
 * Bytes of any kind count: the answer itself may wait behind a file.
 *
 * @returns whether it was ended
 */
export async function closeIfSilent(connection: Connection): Promise<boolean> {
  const line = socketOf(connection) ?? (connection as { maConn?: { bytesRead?: number } }).maConn
  const heard = line?.bytesRead
  if (heard === undefined) return false
  const signal = AbortSignal.timeout(PATIENCE_MS)
  try {
    const stream = await connection.newStream(PING, { signal })
    await stream.close({ signal })
    return false
  } catch (error) {
    if (line?.bytesRead !== heard) return false
    connection.abort(error as Error)
    return true
  }
}
