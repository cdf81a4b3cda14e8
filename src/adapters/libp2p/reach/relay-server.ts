/**
 * Passes on connections between others who cannot call one another: circuit relay v2, with the quotas of `RelayQuota`.
 *
 * The library limits each circuit, but counts neither the circuits of a peer nor what a network takes in a day.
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
import { watchBytes } from '../host/traffic.ts'
import { networkOf } from './circuits.ts'

interface OpenCircuit extends Circuit {
  /** To the called peer, once that has accepted. */
  stream?: Stream
}

/** Asks the called peer for a stream; the library joins it with that of the caller. */
type StopHop = (
  options: { connection: Connection; request: { peer: { id: Uint8Array } } },
  ...rest: unknown[]
) => Promise<Stream | undefined>

/** As much of it as the library does not say of itself. */
interface RunningRelay extends CircuitRelayService {
  start(): Promise<void>
  stop(): Promise<void>
  stopHop: StopHop
  reservationStore: { get(peer: PeerId): RelayReservation | undefined }
}

export interface RelayServerOptions {
  /** Undefined: passes nothing on. */
  quota: RelayQuota | undefined
  clock: Pick<Clock, 'now'>
  /** It told us that it speaks our protocols. */
  isOurs(peer: PeerKey): boolean
  onDebug?(error: unknown, what: string): void
}

export class RelayServer {
  readonly #options: RelayServerOptions
  readonly #circuits = new Set<OpenCircuit>()
  #components: CircuitRelayServerComponents | undefined
  #service: RunningRelay | undefined
  /** Of the circuit that is being asked for. */
  #reservation: RelayReservation | undefined

  constructor(options: RelayServerOptions) {
    this.#options = options
  }

  /** As a service of the host, which begins only with `turn`. */
  readonly service = (components: CircuitRelayServerComponents): object => {
    this.#components = components
    return {}
  }

  /** Safe to call again and again. */
  async turn(state: 'on' | 'off'): Promise<void> {
    const components = this.#components
    if (state === 'on' && this.#service === undefined && components !== undefined) {
      if (this.#options.quota === undefined) return
      const service = circuitRelayServer({
        reservations: { maxReservations: MAX_RESERVATIONS, applyDefaultLimit: false }
      })(components) as RunningRelay
      this.#meter(service)
      this.#service = service
      await service.start()
    } else if (state === 'off' && this.#service !== undefined) {
      const service = this.#service
      this.#service = undefined
      await service.stop()
    }
  }

  /** A peer that has gone cannot be called. */
  onGone(peer: PeerId): void {
    const { reservations } = this.#service ?? {}
    const reservation = reservations?.get(peer)
    if (reservation === undefined) return
    reservation.signal.clear()
    reservations?.delete(peer)
  }

  gater(): ConnectionGater {
    return {
      denyInboundRelayReservation: source => !this.#mayReserve(source),
      denyOutboundRelayedConnection: (source, destination) => !this.#mayPass(source, destination)
    }
  }

  #mayReserve(source: PeerId): boolean {
    const { connectionManager } = this.#components as CircuitRelayServerComponents
    if (!this.#options.isOurs(source.toString())) return false
    const network = (peer: PeerId): string => networkOf(connectionManager, peer.toString())
    const others = [...(this.#service?.reservations.keys() ?? [])].filter(other => !other.equals(source))
    const evicted = fairEvictions(others, MAX_RESERVATIONS, network, network(source))
    for (const peer of evicted ?? []) {
      this.onGone(peer)
      // The protocol cannot withdraw a reservation, but a guest knows that it ends with the connection.
      for (const connection of connectionManager.getConnections(peer))
        connection.abort(new Error('its reservation was reassigned to a network with fewer reservations'))
    }
    return evicted !== undefined
  }

  /** The library asks this right after it has looked up the reservation, from which it then takes the limits of the circuit. */
  #mayPass(source: PeerId, destination: PeerId): boolean {
    const { quota, clock, isOurs } = this.#options
    const ends = [source.toString(), destination.toString()] as const
    const reservation = this.#reservation
    if (quota === undefined || reservation === undefined || !isOurs(ends[0])) return false
    const { bytes, ms } = quota.grant(this.#networks(ends), clock.now())
    reservation.limit = { data: BigInt(bytes), ...(ms === undefined ? {} : { duration: ms }) }
    return true
  }

  #networks(ends: Circuit['ends']): string[] {
    const { connectionManager } = this.#components as CircuitRelayServerComponents
    return ends.map(end => networkOf(connectionManager, end))
  }

  #meter(service: RunningRelay): void {
    const { reservationStore } = service
    const get = reservationStore.get.bind(reservationStore)
    // A copy for each circuit: two that begin at the same moment would have the limits of the second.
    reservationStore.get = peer => {
      const found = get(peer)
      this.#reservation = found && { ...found }
      return this.#reservation
    }
    const stopHop = service.stopHop.bind(service)
    service.stopHop = async (options, ...rest) => {
      const ends = [peerFromBytes(options.request.peer.id), options.connection.remotePeer.toString()] as const
      // Here, since several may have been let through at the same moment.
      const [network = ''] = this.#networks(ends)
      const idle = circuitsToEvict({ ends, network }, this.#circuits, this.#options.clock.now())
      if (idle === undefined) return undefined
      for (const circuit of idle) {
        this.#circuits.delete(circuit)
        circuit.stream?.abort(new Error('closed to make room for another circuit'))
      }
      const circuit: OpenCircuit = { ends, network, usedAt: Number.MAX_SAFE_INTEGER }
      this.#circuits.add(circuit)
      const stream = await stopHop(options, ...rest).catch(
        error => void this.#options.onDebug?.(error, `circuit to ${ends[1]}`)
      )
      if (stream === undefined) this.#circuits.delete(circuit)
      else this.#count(stream, circuit)
      return stream
    }
  }

  #count(stream: Stream, circuit: OpenCircuit): void {
    const { quota, clock } = this.#options
    circuit.stream = stream
    circuit.usedAt = clock.now()
    const networks = this.#networks(circuit.ends)
    // One that was let through without quota has its own end.
    const hadQuota = quota?.grant(networks, clock.now()).ms === undefined
    const onBytes = (bytes: number): void => {
      circuit.usedAt = clock.now()
      const isLeft = quota?.spend(networks, bytes, clock.now()) === true
      if (hadQuota && !isLeft) stream.abort(new Error('the quota of this relay is used up'))
    }
    watchBytes(stream, onBytes, onBytes)
    stream.addEventListener('close', () => this.#circuits.delete(circuit))
  }
}
