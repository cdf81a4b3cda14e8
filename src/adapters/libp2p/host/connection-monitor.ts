/**
 * Closes dead connections, and replaces those on which a transfer has stalled. TCP doubles its retransmission
 * timeout during an outage, so after the network recovers, an old connection can stay silent for as long as
 * the outage lasted.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { Liveness } from '../../../node/network/pacing/liveness.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { HostService } from '../host-service.ts'
import { type PacedConnection, pacedConnectionOf } from '../pacing/paced-connection.ts'
import { isCircuit, isHolePunched, isWebSocket } from './addresses.ts'
import { socketOf } from './own-address-monitor.ts'
import { closeIfUnresponsive } from './stale-connection-pruner.ts'

const CHECK_INTERVAL_MS = 1_000
/**
 * The timeout of one redial, in ms. It is short because the kernel also doubles the interval between SYN
 * retransmissions.
 */
const REDIAL_TIMEOUT_MS = 4_000

/** Opens another connection to the peer of a stalled one. */
type Redial = (signal: AbortSignal) => Promise<unknown>

const redials = new WeakMap<Connection, Redial>()

/** Sets how to reconnect after a stall, for a connection whose remote address cannot be dialled. */
export function setRedial(connection: Connection, redial: Redial): void {
  redials.set(connection, redial)
}

export interface ConnectionMonitorOptions {
  host: Pick<Libp2p, 'getConnections' | 'dial'>
  onDebug(error: unknown, what: string): void
}

export class ConnectionMonitor extends HostService<ConnectionMonitorOptions> {
  readonly #liveness = new WeakMap<PacedConnection, Liveness>()
  readonly #redialing = new Set<Connection>()

  start(): void {
    this.runEvery(CHECK_INTERVAL_MS, () => {
      for (const connection of this.options.host.getConnections()) this.#check(connection)
    })
  }

  #check(connection: Connection): void {
    const paced = pacedConnectionOf(connection)
    if (paced === undefined || connection.status !== 'open') return
    const now = performance.now()
    const liveness = this.#liveness.get(paced) ?? new Liveness(now)
    this.#liveness.set(paced, liveness)
    if (paced.rttMs !== undefined) connection.rtt = Math.round(paced.rttMs)
    const verdict = liveness.check(paced, now)
    if (verdict === 'ping') paced.ping()
    else if (verdict === 'dead') this.#close(connection, 'the peer does not answer pings')
    else if (verdict === 'stalled') void this.#replace(connection, paced)
  }

  /** Replaces a stalled connection. Never rejects. */
  async #replace(stalled: Connection, paced: PacedConnection): Promise<void> {
    if (this.#hasNewerConnection(stalled, paced)) return this.#closeReplaced(stalled, paced)
    const redial = redials.get(stalled) ?? this.#redialOf(stalled)
    if (redial === undefined || this.#redialing.has(stalled)) return
    this.#redialing.add(stalled)
    const { bytesRead } = paced
    try {
      using limit = timeLimit(systemClock, REDIAL_TIMEOUT_MS + 4 * (paced.rttMs ?? 0), this.stopped)
      await redial(limit.signal)
      if (paced.bytesRead === bytesRead) this.#closeReplaced(stalled, paced)
    } catch (error) {
      this.options.onDebug(error, `redialing ${stalled.remotePeer}`)
    } finally {
      this.#redialing.delete(stalled)
    }
  }

  /**
   * Returns the default redial function, if any. Only the side that dialled can redial, because it knows a
   * working address.
   */
  #redialOf(stalled: Connection): Redial | undefined {
    const { direction, remoteAddr } = stalled
    const hasSocket = socketOf(stalled) !== undefined || (isWebSocket(remoteAddr) && !isCircuit(remoteAddr))
    if (direction !== 'outbound' || !hasSocket || isHolePunched(remoteAddr)) return undefined
    return signal => this.options.host.dial(remoteAddr, { force: true, signal })
  }

  /**
   * Whether a direct connection to the same peer was opened after the unanswered ping on `stalled`, which
   * shows that the network path works.
   */
  #hasNewerConnection(stalled: Connection, { probedAt = 0 }: PacedConnection): boolean {
    return this.options.host
      .getConnections(stalled.remotePeer)
      .some(
        other =>
          other.status === 'open' &&
          !isCircuit(other.remoteAddr) &&
          (pacedConnectionOf(other)?.openedAt ?? 0) > probedAt
      )
  }

  /**
   * Also probes the peer's other connections from before the outage. An idle one never counts as stalled, yet
   * new streams would wait on it. Nodes that discover each other often have two connections.
   */
  #closeReplaced(stalled: Connection, { probedAt = 0 }: PacedConnection): void {
    this.#close(stalled, 'replaced after a stall')

    for (const other of this.options.host.getConnections(stalled.remotePeer))
      if (other.status === 'open' && (pacedConnectionOf(other)?.openedAt ?? Infinity) < probedAt)
        void closeIfUnresponsive(other)
  }

  #close(connection: Connection, reason: string): void {
    const error = new Error(reason)
    this.options.onDebug(error, `connection with ${connection.remotePeer}`)
    connection.abort(error)
  }
}
