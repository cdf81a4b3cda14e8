/**
 * Closes dead connections, and replaces those on which a transfer has stalled. TCP doubles its retransmission timeout during an
 * outage, so an old connection can stay silent for as long again after the line is back.
 */

import type { Connection, Libp2p } from '@libp2p/interface'
import { Liveness } from '../../../node/pacing/liveness.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { HostService } from '../host-service.ts'
import { type PacedConnection, pacedConnectionOf } from '../pacing/paced-connection.ts'
import { isCircuit, isPunchedPath, isWebSocket } from './addresses.ts'
import { socketOf } from './own-addresses.ts'

const CHECK_MS = 1_000
/** One attempt at a replacement. Short, because the kernel also doubles the interval of its connection requests. */
const REDIAL_MS = 4_000

/** Opens another connection to the peer of a stalled one. */
type Redial = (signal: AbortSignal) => Promise<unknown>

const redials = new WeakMap<Connection, Redial>()

/** For a connection whose address cannot be dialled: sets how its peer is reached after a stall. */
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
    this.every(CHECK_MS, () => {
      for (const connection of this.options.host.getConnections()) this.#check(connection)
    })
  }

  #check(connection: Connection): void {
    const line = pacedConnectionOf(connection)
    if (line === undefined || connection.status !== 'open') return
    const now = performance.now()
    const liveness = this.#liveness.get(line) ?? new Liveness(now)
    this.#liveness.set(line, liveness)
    if (line.rttMs !== undefined) connection.rtt = Math.round(line.rttMs)
    const verdict = liveness.check(line, now)
    if (verdict === 'ping') line.ping()
    else if (verdict === 'dead') this.#close(connection, 'the peer does not answer pings')
    else if (verdict === 'stalled') void this.#replace(connection, line)
  }

  /** Never rejects. */
  async #replace(stalled: Connection, line: PacedConnection): Promise<void> {
    if (this.#hasLivePartner(stalled, line)) return this.#close(stalled, 'replaced after a stall')
    const redial = redials.get(stalled) ?? this.#redialOf(stalled)
    if (redial === undefined || this.#redialing.has(stalled)) return
    this.#redialing.add(stalled)
    const { bytesRead } = line
    try {
      using limit = timeLimit(systemClock, REDIAL_MS + 4 * (line.rttMs ?? 0), this.stopped)
      await redial(limit.signal)
      if (line.bytesRead === bytesRead) this.#close(stalled, 'replaced after a stall')
    } catch (error) {
      this.options.onDebug(error, `redialing ${stalled.remotePeer}`)
    } finally {
      this.#redialing.delete(stalled)
    }
  }

  /** Only the side that dialed can redial: it knows an address that works. */
  #redialOf(stalled: Connection): Redial | undefined {
    const { direction, remoteAddr } = stalled
    const hasSocket = socketOf(stalled) !== undefined || (isWebSocket(remoteAddr) && !isCircuit(remoteAddr))
    if (direction !== 'outbound' || !hasSocket || isPunchedPath(remoteAddr)) return undefined
    return signal => this.options.host.dial(remoteAddr, { force: true, signal })
  }

  /** A direct connection to the same peer was opened after the unanswered ping, so the line itself works. */
  #hasLivePartner(stalled: Connection, { probedAt = 0 }: PacedConnection): boolean {
    return this.options.host
      .getConnections(stalled.remotePeer)
      .some(
        other =>
          other.status === 'open' &&
          !isCircuit(other.remoteAddr) &&
          (pacedConnectionOf(other)?.openedAt ?? 0) > probedAt
      )
  }

  #close(connection: Connection, reason: string): void {
    const error = new Error(reason)
    this.options.onDebug(error, `connection with ${connection.remotePeer}`)
    connection.abort(error)
  }
}
