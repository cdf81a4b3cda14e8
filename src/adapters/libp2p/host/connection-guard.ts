/**
 * Keeps room for newcomers. The library refuses everybody once it holds its greatest number of connections, so whoever
 * opens that many and says nothing would lock all others out.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { fairEvictions } from '../../../reach/fair-share.ts'
import { HostService } from '../host-service.ts'
import { networkOfAddress } from './networks.ts'

/** Connections from which on idle ones make room. Below what the library takes by a second's worth of one IP. */
export const MAX_GUARDED_CONNECTIONS = 300
/** Connections of one peer. Two that dial each other at once make two; a third may be a relayed one. */
export const MAX_CONNECTIONS_PER_PEER = 4
/** Time for a new connection to be put to use, ms. */
const NEWCOMER_MS = 10_000
const CLOSE_TIMEOUT_MS = 1_000

export interface ConnectionGuardOptions {
  host: Pick<Libp2p, 'getConnections' | 'addEventListener' | 'removeEventListener'>
  isNeighbour(peer: PeerKey): boolean
  /** Streams of these protocols show that a connection is in use. */
  protocols: readonly string[]
  maxConnections?: number
}

export class ConnectionGuard extends HostService<ConnectionGuardOptions> {
  /** Why connections were closed. */
  readonly drops = new Counters<'idle' | 'gave-way' | 'too-many-of-peer'>()

  start(): void {
    this.listen(this.options.host, 'connection:open', this.#onOpen)
  }

  readonly #onOpen = ({ detail: connection }: CustomEvent<Connection>): void => {
    const { host, maxConnections = MAX_GUARDED_CONNECTIONS } = this.options
    const ofPeer = host.getConnections(connection.remotePeer).filter(isOpen)
    if (ofPeer.length > MAX_CONNECTIONS_PER_PEER && connection.direction === 'inbound') {
      this.#close(connection, 'too-many-of-peer')
      return
    }
    const all = host.getConnections().filter(isOpen)
    if (all.length <= maxConnections) return
    const idle = this.#mostDispensable(all)
    // A newcomer is idle at first. It must not lose against an address that keeps all its connections in use.
    const inbound = all
      .filter(({ direction }) => direction === 'inbound')
      .sort((a, b) => a.timeline.open - b.timeline.open)
    const addressOf = ({ remoteAddr }: Connection): string => networkOfAddress(remoteAddr)
    const [busy] = fairEvictions(inbound, 0, addressOf, addressOf(idle ?? connection)) ?? []
    const isNewcomer = idle === undefined || Date.now() - idle.timeline.open < NEWCOMER_MS
    if (busy !== undefined && isNewcomer) this.#close(busy, 'gave-way')
    else if (idle !== undefined) this.#close(idle, 'idle')
  }

  /** Of the IP that holds most of the idle ones, the oldest: it had time to become of use. */
  #mostDispensable(connections: readonly Connection[]): Connection | undefined {
    const idle = connections.filter(each => each.direction === 'inbound' && !this.isInUse(each))
    const byIp = Map.groupBy(idle, ({ remoteAddr }) => networkOfAddress(remoteAddr))
    const [most = []] = [...byIp.values()].sort((a, b) => b.length - a.length)
    return most.sort((a, b) => a.timeline.open - b.timeline.open)[0]
  }

  /** Whether it is the connection of a neighbour, or carries something of those protocols. */
  isInUse({ remotePeer, streams }: Connection): boolean {
    const { protocols, isNeighbour } = this.options
    return isNeighbour(remotePeer.toString()) || streams.some(({ protocol }) => protocols.includes(protocol))
  }

  #close(connection: Connection, reason: 'idle' | 'gave-way' | 'too-many-of-peer'): void {
    this.drops.add(reason)
    connection
      .close({ signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) })
      .catch(err => connection.abort(err as Error))
  }
}

function isOpen({ status }: Connection): boolean {
  return status === 'open'
}
