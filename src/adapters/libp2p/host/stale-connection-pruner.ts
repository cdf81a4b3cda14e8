/**
 * Closes connections to a peer's former IP address. The peer cannot close them, because its machine no longer
 * has that address. The only sign of the move is a new connection from a different address.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { internalsOf } from '../connection-internals.ts'
import { HostService } from '../host-service.ts'
import { ipOf } from './addresses.ts'
import { socketOf } from './own-address-monitor.ts'

/** The probe protocol. Every host responds to it, and any response proves that the connection is alive. */
const PING = '/ipfs/ping/1.0.0'
/** A connection is closed if it receives nothing for this many ms after the probe. */
const PROBE_TIMEOUT_MS = 1_500

type Connected = Pick<Libp2p, 'getConnections' | 'addEventListener' | 'removeEventListener'>

export class StaleConnectionPruner extends HostService<{ host: Connected }> {
  start(): void {
    this.listen(this.options.host, 'connection:open', this.#onOpen)
  }

  readonly #onOpen = ({ detail: latest }: CustomEvent<Connection>): void => {
    for (const earlier of this.options.host.getConnections(latest.remotePeer)) {
      if (ipOf(earlier.remoteAddr) !== ipOf(latest.remoteAddr)) void closeIfUnresponsive(earlier)
    }
  }
}

/**
 * Probes a connection, and closes it if nothing is received. Any bytes count, because the response may be
 * queued behind file data.
 *
 * @returns whether the connection was closed
 */
export async function closeIfUnresponsive(connection: Connection): Promise<boolean> {
  const socket = socketOf(connection) ?? internalsOf(connection).maConn
  const bytesBefore = socket?.bytesRead
  if (bytesBefore === undefined) return false
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS)
  try {
    const stream = await connection.newStream(PING, { signal })
    await stream.close({ signal })
    return false
  } catch (error) {
    if (socket?.bytesRead !== bytesBefore) return false
    connection.abort(error as Error)
    return true
  }
}
