/**
 * Relays connections between peers that cannot dial each other: circuit relay v2, with the quotas of
 * `RelayQuota`.
 *
 * libp2p limits each circuit, but counts neither the circuits per peer nor the daily traffic per network.
 */
import {
  type CircuitRelayServerComponents,
  type CircuitRelayService,
  circuitRelayServer,
  type RelayReservation
} from '@libp2p/circuit-relay-v2'
import type { Connection, ConnectionGater, PeerId, Stream } from '@libp2p/interface'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { fairEvictions } from '../../../reach/fair-share.ts'
import { MAX_RESERVATIONS } from '../../../reach/limits.ts'
import { type Circuit, circuitsToEvict } from '../../../reach/relay-circuits.ts'
import type { RelayQuota } from '../../../reach/relay-quota.ts'
import { peerFromBytes } from '../../../wire/ids.ts'
import { watchBytes } from '../host/traffic-meter.ts'
import { networkOf } from './circuits.ts'

interface OpenCircuit extends Circuit {
  /** The stream to the destination peer, once that peer has accepted the circuit. */
  stream?: Stream
}

/** Opens a stream to the destination peer. libp2p then pipes it to the source's stream. */
type StopHop = (
  options: { connection: Connection; request: { peer: { id: Uint8Array } } },
  ...rest: unknown[]
) => Promise<Stream | undefined>

/** The relay service, with the members that its public type omits. */
interface RunningRelay extends CircuitRelayService {
  start(): Promise<void>
  stop(): Promise<void>
  stopHop: StopHop
  reservationStore: { get(peer: PeerId): RelayReservation | undefined }
}

export interface RelayServerOptions {
  /** The relay quota. Undefined if relaying is disabled. */
  quota: RelayQuota | undefined
  clock: Pick<Clock, 'now'>
  /** Whether the peer may use this relay: it is admitted, not blocked, and runs p2pnode. */
  mayRelay(peer: PeerKey): boolean
  onDebug(error: unknown, what: string): void
}

export class RelayServer {
  readonly #options: RelayServerOptions
  readonly #circuits = new Set<OpenCircuit>()
  #components: CircuitRelayServerComponents | undefined
  #service: RunningRelay | undefined
  /** The reservation for the circuit that is currently being requested. */
  #reservation: RelayReservation | undefined

  constructor(options: RelayServerOptions) {
    this.#options = options
  }

  /** The host service factory. It only captures the components; `setState` starts the relay. */
  readonly service = (components: CircuitRelayServerComponents): object => {
    this.#components = components
    return {}
  }

  /** Starts or stops the relay. Idempotent. */
  async setState(state: 'on' | 'off'): Promise<void> {
    const components = this.#components
    if (state === 'on' && this.#service === undefined && components !== undefined) {
      if (this.#options.quota === undefined) return
      const service = circuitRelayServer({
        reservations: { maxReservations: MAX_RESERVATIONS, applyDefaultLimit: false }
      })(components) as RunningRelay
      this.#enforceQuotas(service)
      this.#service = service
      await service.start()
    } else if (state === 'off' && this.#service !== undefined) {
      const service = this.#service
      this.#service = undefined
      await service.stop()
    }
  }

  /** Removes a peer's reservation, e.g. because the peer has disconnected and can no longer be reached. */
  removeReservation(peer: PeerId): void {
    const { reservations } = this.#service ?? {}
    const reservation = reservations?.get(peer)
    if (reservation === undefined) return
    reservation.signal.clear()
    reservations?.delete(peer)
  }

  gater(): ConnectionGater {
    return {
      denyInboundRelayReservation: source => !this.#mayReserve(source),
      denyOutboundRelayedConnection: (source, destination) => !this.#mayRelay(source, destination)
    }
  }

  #mayReserve(source: PeerId): boolean {
    const { connectionManager } = this.#components as CircuitRelayServerComponents
    if (!this.#options.mayRelay(source.toString())) return false
    const network = (peer: PeerId): string => networkOf(connectionManager, peer.toString())
    const others = [...(this.#service?.reservations.keys() ?? [])].filter(other => !other.equals(source))
    const evicted = fairEvictions(others, MAX_RESERVATIONS, network, network(source))
    for (const peer of evicted ?? []) {
      this.removeReservation(peer)
      // Disconnects the evicted client, because the relay protocol has no other way to notify it that its
      // reservation has ended.
      for (const connection of connectionManager.getConnections(peer))
        connection.abort(new Error('its reservation was reassigned to a network with fewer reservations'))
    }
    return evicted !== undefined
  }

  /**
   * Decides whether to relay a connection, and sets its limits. libp2p calls this right after looking up the
   * reservation, and then reads the circuit's limits from that reservation.
   */
  #mayRelay(source: PeerId, destination: PeerId): boolean {
    const { quota, clock, mayRelay } = this.#options
    const ends = [source.toString(), destination.toString()] as const
    const reservation = this.#reservation
    if (quota === undefined || reservation === undefined || !mayRelay(ends[0])) return false
    const { bytes, ms } = quota.grant(this.#getNetworks(ends), clock.now())
    reservation.limit = { data: BigInt(bytes), ...(ms === undefined ? {} : { duration: ms }) }
    return true
  }

  #getNetworks(ends: Circuit['ends']): string[] {
    const { connectionManager } = this.#components as CircuitRelayServerComponents
    return ends.map(end => networkOf(connectionManager, end))
  }

  #enforceQuotas(service: RunningRelay): void {
    const { reservationStore } = service
    const get = reservationStore.get.bind(reservationStore)
    // Clones the reservation for each circuit. Otherwise two circuits that start concurrently would both get
    // the limits of the second.
    reservationStore.get = peer => {
      const found = get(peer)
      this.#reservation = found && { ...found }
      return this.#reservation
    }
    const stopHop = service.stopHop.bind(service)
    service.stopHop = async (options, ...rest) => {
      const ends = [peerFromBytes(options.request.peer.id), options.connection.remotePeer.toString()] as const
      // The circuit limits are enforced here, because several requests may have passed the gater
      // concurrently.
      const [network = ''] = this.#getNetworks(ends)
      const idle = circuitsToEvict({ ends, network }, this.#circuits, this.#options.clock.now())
      if (idle === undefined) return undefined
      for (const circuit of idle) {
        this.#circuits.delete(circuit)
        circuit.stream?.abort(new Error('closed to make room for another circuit'))
      }
      const circuit: OpenCircuit = { ends, network, usedAt: Number.MAX_SAFE_INTEGER }
      this.#circuits.add(circuit)
      const stream = await stopHop(options, ...rest).catch(
        error => void this.#options.onDebug(error, `circuit to ${ends[1]}`)
      )
      if (stream === undefined) this.#circuits.delete(circuit)
      else this.#countTraffic(stream, circuit)
      return stream
    }
  }

  #countTraffic(stream: Stream, circuit: OpenCircuit): void {
    const { quota, clock } = this.#options
    circuit.stream = stream
    circuit.usedAt = clock.now()
    const networks = this.#getNetworks(circuit.ends)
    // A circuit that was opened after the quota ran out is not aborted here; libp2p ends it at its byte or
    // time limit.
    const hadQuota = quota?.grant(networks, clock.now()).ms === undefined
    const onBytes = (bytes: number): void => {
      circuit.usedAt = clock.now()
      const hasQuotaLeft = quota?.spend(networks, bytes, clock.now()) === true
      if (hadQuota && !hasQuotaLeft) stream.abort(new Error('the quota of this relay is used up'))
    }
    watchBytes(stream, onBytes, onBytes)
    stream.addEventListener('close', () => this.#circuits.delete(circuit))
  }
}
