/**
 * Models the cost and the duration of the searching node's requests to peers, which may have to be dialled
 * first.
 */
import type { Routes } from './routes.ts'
import type { MessageKind, VirtualNetwork } from './virtual-network.ts'
import type { World } from './world.ts'

/**
 * The round trips and bytes needed to set up a TCP, TLS and yamux connection, and to open a stream. Measured
 * between two bare hosts over a 120 ms link; the request and its response then take one more round trip.
 */
const DIAL_ROUND_TRIPS = 3.5
const DIAL_BYTES = 6_500
const STREAM_ROUND_TRIPS = 1
const STREAM_BYTES = 390
/**
 * The estimated round trips to set up a relayed connection, each spanning the links to and from the relay:
 * the relay's hop and stop streams, one exchange on each, then a dial without the TCP handshake.
 */
const CIRCUIT_ROUND_TRIPS = STREAM_ROUND_TRIPS + 1 + (DIAL_ROUND_TRIPS - 1)
/** The bytes sent in a failed dial. */
const FAILED_DIAL_BYTES = 180

export class RequestSimulator {
  readonly world: World
  readonly requester: number
  /** The routes to nodes behind NAT. Undefined if every node can be dialled. */
  readonly routes: Routes | undefined
  readonly #network: VirtualNetwork
  readonly #connected: Set<number>
  /** The relay of the open circuit to each peer. */
  readonly #circuits = new Map<number, number>()

  constructor(world: World, network: VirtualNetwork, requester: number, routes?: Routes) {
    this.routes = routes
    this.world = world
    this.requester = requester
    this.#network = network
    this.#connected = new Set(world.graph.neighboursOf(requester))
  }

  get now(): number {
    return this.#network.now
  }

  linkTo(peer: number): { isWarm: boolean; rttMs: number | null } {
    const isWarm = this.#connected.has(peer)
    return { isWarm, rttMs: isWarm ? 2 * this.world.latencyMs(this.requester, peer) : null }
  }

  /**
   * Sends a request.
   * @param onArrived - called when it reaches the peer.
   * @returns false if the peer cannot be reached
   */
  send(kind: MessageKind, peer: number, bytes: number, onArrived: () => void): boolean {
    const isRelayed = this.routes?.needsRelay(peer) === true
    const relay = isRelayed ? (this.#circuits.get(peer) ?? this.routes?.knownRelay(peer)) : undefined
    if (!this.world.index.churn.isAlive(peer) || (isRelayed && relay === undefined)) {
      this.#network.countMessage(kind, FAILED_DIAL_BYTES)
      return false
    }
    let setupMs = 0
    let roundTrips = STREAM_ROUND_TRIPS
    if (relay === undefined) roundTrips += this.#dial(peer)
    else if (!this.#circuits.has(peer)) {
      setupMs = 2 * this.#dial(relay) * this.world.latencyMs(this.requester, relay)
      this.#dial(peer)
      this.#circuits.set(peer, relay)
      roundTrips += CIRCUIT_ROUND_TRIPS
    }
    this.#network.schedule(
      setupMs + (2 * roundTrips + 1) * this.#transmit(kind, peer, bytes + STREAM_BYTES),
      onArrived
    )
    return true
  }

  /** Sends a peer's response. @param onArrived - called when it reaches the searching node */
  respond(kind: MessageKind, peer: number, bytes: number, onArrived: () => void): void {
    this.#network.schedule(this.#transmit(kind, peer, bytes), onArrived)
  }

  /** Counts a new connection, unless one is open. @returns the round trips that a direct dial takes */
  #dial(peer: number): number {
    if (this.#connected.has(peer)) return 0
    this.#connected.add(peer)
    this.#network.costs.dials++
    this.#network.costs.dialBytes += DIAL_BYTES
    return DIAL_ROUND_TRIPS
  }

  /** Counts a message on each link between the searching node and the peer. @returns its latency, in ms */
  #transmit(kind: MessageKind, peer: number, bytes: number): number {
    const relay = this.#circuits.get(peer)
    this.#network.countMessage(kind, bytes)
    if (relay === undefined) return this.world.latencyMs(this.requester, peer)
    this.#network.countMessage(kind, bytes)
    return this.world.latencyMs(this.requester, relay) + this.world.latencyMs(relay, peer)
  }
}
