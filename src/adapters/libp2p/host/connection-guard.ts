/**
 * Keeps connection capacity free for new peers. libp2p refuses all inbound connections at its limit, so an
 * attacker could otherwise lock out all other peers with idle connections.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { fairEvictions } from '../../../reach/fair-share.ts'
import { HostService } from '../host-service.ts'
import { networkOfAddress } from './networks.ts'

/**
 * The number of connections above which idle ones are evicted. The margin to libp2p's limit is the number of
 * connections that one IP address can open in a second.
 */
export const CONNECTION_EVICTION_THRESHOLD = 300
/**
 * The maximum number of connections per peer. A simultaneous dial creates two, and a third may be relayed.
 */
export const MAX_CONNECTIONS_PER_PEER = 4
/** The grace period in which a new connection may be idle, in ms. */
const GRACE_PERIOD_MS = 10_000
const CLOSE_TIMEOUT_MS = 1_000

export interface ConnectionGuardOptions {
  host: Pick<Libp2p, 'getConnections' | 'addEventListener' | 'removeEventListener'>
  isNeighbour(peer: PeerKey): boolean
  /** Streams of these protocols show that a connection is in use. */
  protocols: readonly string[]
  maxConnections?: number
}

export class ConnectionGuard extends HostService<ConnectionGuardOptions> {
  /** Counts the closed connections by reason. */
  readonly drops = new Counters<'idle' | 'gave-way' | 'too-many-of-peer'>()

  start(): void {
    this.listen(this.options.host, 'connection:open', this.#onOpen)
  }

  readonly #onOpen = ({ detail: connection }: CustomEvent<Connection>): void => {
    const { host, maxConnections = CONNECTION_EVICTION_THRESHOLD } = this.options
    const peerConnections = host.getConnections(connection.remotePeer).filter(isOpen)
    if (peerConnections.length > MAX_CONNECTIONS_PER_PEER && connection.direction === 'inbound') {
      this.#close(connection, 'too-many-of-peer')
      return
    }
    const all = host.getConnections().filter(isOpen)
    if (all.length <= maxConnections) return
    const idle = this.#evictionCandidate(all)
    // A new connection is idle at first. It must not be evicted in favour of a remote network that keeps all
    // its connections busy.
    const inbound = all
      .filter(({ direction }) => direction === 'inbound')
      .sort((a, b) => a.timeline.open - b.timeline.open)
    const addressOf = ({ remoteAddr }: Connection): string => networkOfAddress(remoteAddr)
    const [busy] = fairEvictions(inbound, 0, addressOf, addressOf(idle ?? connection)) ?? []
    const isNewcomer = idle === undefined || Date.now() - idle.timeline.open < GRACE_PERIOD_MS
    if (busy !== undefined && isNewcomer) this.#close(busy, 'gave-way')
    else if (idle !== undefined) this.#close(idle, 'idle')
  }

  /**
   * Returns the oldest idle inbound connection of the remote network that has the most idle ones. The oldest
   * has had the most time to be used.
   */
  #evictionCandidate(connections: readonly Connection[]): Connection | undefined {
    const idle = connections.filter(each => each.direction === 'inbound' && !this.isInUse(each))
    const byIp = Map.groupBy(idle, ({ remoteAddr }) => networkOfAddress(remoteAddr))
    const [largestGroup = []] = [...byIp.values()].sort((a, b) => b.length - a.length)
    return largestGroup.sort((a, b) => a.timeline.open - b.timeline.open)[0]
  }

  /** Whether the connection belongs to a neighbour, or has a stream of one of `options.protocols`. */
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
