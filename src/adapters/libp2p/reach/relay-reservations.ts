/**
 * Makes a node that cannot be dialled reachable through relays, by holding reservations on up to three of
 * them.
 *
 * Reservations are requested and renewed here, not by libp2p (see reserve-relay-slot.ts). libp2p would also
 * advertise any address that a relay reports. This node advertises only the address at which it reached the
 * relay, and one for the relay's other transport.
 */

import { circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import type {
  Connection,
  ConnectionGater,
  IdentifyResult,
  PeerId,
  TopologyFilter,
  Transport
} from '@libp2p/interface'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'
import { withOverrides } from '../../../base/with-overrides.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { RESERVATIONS_PER_CLIENT, UNKNOWN_RELAYED_PEER_RATE } from '../../../reach/limits.ts'
import { isHolePunched, isPublicDirectAddress, isWebSocket, scopeOf } from '../host/addresses.ts'
import type { Host } from '../host/host.ts'
import { announceAddresses, socketOf } from '../host/own-address-monitor.ts'
import { parsePeerAddress, withoutPeerId } from '../host/reported-addresses.ts'
import { HostService } from '../host-service.ts'
import { directConnectionTo, HOP_PROTOCOL } from './circuits.ts'
import { reserveRelaySlot } from './reserve-relay-slot.ts'

/**
 * Renewal interval. Relays grant one or two hours; their expiry time is ignored, because their clock may
 * differ from ours.
 */
const RENEW_MS = 10 * 60_000
const RESERVE_TIMEOUT_MS = 5_000
/**
 * The peer store tag for relays on which this node has a reservation. At its connection limit, libp2p closes
 * connections to untagged peers first.
 */
const RELAY_TAG = { 'relay-reservation': { value: 1, ttl: 2 * RENEW_MS } }
/** The delay before retrying a relay that refused, in ms. */
const RETRY_MS = 10_000
/**
 * The retry delay after a relay first refuses a reservation, in ms. It is short because the relay has usually
 * just not identified this node yet.
 */
const FIRST_RETRY_MS = 500
/**
 * The TCP keep-alive delay, in ms. When a router's public address changes, only an outgoing packet reveals
 * the broken connection.
 */
const KEEP_ALIVE_MS = 4_000

/**
 * A filter that reports every peer as seen. It disables libp2p's own relay discovery, which would interfere.
 */
const NO_DISCOVERY: TopologyFilter = { has: () => true, add: () => {}, remove: () => {} }

type RelayTransport = ReturnType<typeof circuitRelayTransport>

/** A reservation on a relay. It ends when its connection closes. */
interface Reservation {
  address: Multiaddr
  connection: Connection
  renewedAt: number
}

interface RelayReservationsOptions {
  clock: Clock
  isKnownPeer(peer: PeerKey): boolean
  isStranger(peer: PeerKey): boolean
  onReservation(): void
  onDebug(error: unknown, what: string): void
  onError(error: unknown): void
}

export class RelayReservations extends HostService<RelayReservationsOptions> {
  readonly #unknownPeerBudget: TokenBucket
  /** The connected relays, each with the earliest time at which a reservation may be requested. */
  readonly #candidates = new Map<PeerKey, number>()
  readonly #reservations = new Map<PeerKey, Reservation>()
  /**
   * For each connection to a relay, a circuit address over the relay's other transport (TCP or WebSocket).
   */
  readonly #alternatives = new WeakMap<Connection, Multiaddr>()
  #host: Host | undefined
  #isNeeded = false
  #isReserving = false

  /**
   * @param options.isKnownPeer - whether a peer is exempt from the rate limit on inbound relayed connections
   */
  constructor(options: RelayReservationsOptions) {
    super(options)
    this.#unknownPeerBudget = new TokenBucket(UNKNOWN_RELAYED_PEER_RATE, options.clock.now())
  }

  readonly transport: RelayTransport = components => {
    const transport = circuitRelayTransport({ discoveryFilter: NO_DISCOVERY })(components) as Transport & {
      reservationStore: { hasReservation(relay: PeerId): boolean }
    }
    // The transport calls `hasReservation` for each inbound circuit.
    transport.reservationStore.hasReservation = relay => this.#reservations.has(relay.toString())

    // Disables listening. Otherwise any peer that relays a connection to this node without a reservation
    // would become this node's relay.
    return withOverrides(transport, { listenFilter: () => [] })
  }

  gater(): ConnectionGater {
    return {
      denyInboundRelayedConnection: (relay, source) => {
        if (!this.#reservations.has(relay.toString())) return true
        return (
          !this.options.isKnownPeer(source.toString()) &&
          !this.#unknownPeerBudget.take(1, this.options.clock.now())
        )
      }
    }
  }

  start(host: Host): void {
    this.#host = host
    this.listen(host, 'peer:identify', this.#onIdentify)
    this.listen(host, 'connection:close', this.#onChange)
    this.listen(host, 'peer:disconnect', this.#onDisconnect)
  }

  override async stop(): Promise<void> {
    this.#host = undefined
    await super.stop()
  }

  /** Returns this node's relayed addresses, including its PeerId. */
  addresses(): Multiaddr[] {
    const own = this.#host?.peerId
    if (own === undefined) return []
    return [...this.#reservations.values()]
      .flatMap(({ address, connection }) => [address, this.#alternatives.get(connection) ?? []].flat())
      .filter(address => this.#isNeeded || isWebSocket(address))
      .map(address => address.encapsulate(`/p2p/${own}`))
  }

  /** Returns the relays through which this node is reached. Empty if it needs none. */
  reservedRelays(): PeerKey[] {
    return this.#isNeeded ? [...this.#reservations.keys()] : []
  }

  /** Returns the circuit addresses of the connected relays. */
  relays(): Multiaddr[] {
    const host = this.#host
    return [...this.#candidates.keys()].flatMap(peer => {
      const connection = host && directConnectionTo(host, peer)
      return connection === undefined ? [] : circuitAddressOf(connection)
    })
  }

  /**
   * Updates the reservations. Call it periodically.
   *
   * @param isPublic - whether peers can dial this node without a relay
   */
  async update(isPublic: boolean): Promise<void> {
    this.#isNeeded = !isPublic
    await this.#reconcile()
  }

  async #reconcile(): Promise<void> {
    const before = this.addresses().join()
    for (const [peer, { connection }] of this.#reservations)
      if (connection.status !== 'open' || this.options.isStranger(peer)) this.#reservations.delete(peer)
    if (!this.#isReserving) {
      this.#isReserving = true
      await this.#reserve().finally(() => {
        this.#isReserving = false
      })
    }
    if (this.#host !== undefined && this.addresses().join() !== before) await announceAddresses(this.#host)
  }

  async #reserve(): Promise<void> {
    for (const [peer, { address, connection, renewedAt }] of this.#reservations) {
      // Uses the absolute difference, because the local clock may have been set back.
      if (Math.abs(this.options.clock.now() - renewedAt) >= RENEW_MS)
        await this.#request(peer, address, connection)
    }
    for (const [peer, at] of this.#candidates) {
      const host = this.#host
      if (host === undefined || this.#reservations.size >= RESERVATIONS_PER_CLIENT) return
      const connection = directConnectionTo(host, peer)
      const [address] = connection === undefined ? [] : circuitAddressOf(connection)
      if (address === undefined || this.#reservations.has(peer) || at > this.options.clock.steadyNow())
        continue
      if (this.options.isStranger(peer)) continue
      // A public node still reserves on a relay that has a WebSocket address, because the relay's WebSocket
      // clients may be unable to dial the node directly.
      const hasWebSocket = isWebSocket(address) || this.#alternatives.has(connection as Connection)
      if (!this.#isNeeded && !hasWebSocket) continue
      if (await this.#request(peer, address, connection as Connection)) this.options.onReservation()
    }
  }

  /** @returns whether the relay granted the reservation */
  async #request(peer: PeerKey, address: Multiaddr, connection: Connection): Promise<boolean> {
    using limit = timeLimit(systemClock, RESERVE_TIMEOUT_MS, this.stopped)
    try {
      await reserveRelaySlot(connection, limit.signal)
      this.#reservations.set(peer, { address, connection, renewedAt: this.options.clock.now() })
      socketOf(connection)?.setKeepAlive(true, KEEP_ALIVE_MS)
      await this.#host?.peerStore.merge(connection.remotePeer, { tags: RELAY_TAG }, { signal: limit.signal })
      return true
    } catch (error) {
      this.options.onDebug(error, `reservation at ${peer}`)
      this.#reservations.delete(peer)
      const at = this.#candidates.get(peer)
      if (at !== undefined)
        this.#candidates.set(peer, this.options.clock.steadyNow() + (at === 0 ? FIRST_RETRY_MS : RETRY_MS))
      if (at === 0) setTimeout(this.#onChange, 2 * FIRST_RETRY_MS).unref()
      return false
    }
  }

  readonly #onIdentify = ({ detail }: CustomEvent<IdentifyResult>): void => {
    const peer = detail.peerId.toString()
    const { connection, listenAddrs } = detail
    const other = listenAddrs.find(
      each => isPublicDirectAddress(each) && isWebSocket(each) !== isWebSocket(connection.remoteAddr)
    )
    const [alternative] = other === undefined ? [] : parsePeerAddress(String(other), peer)
    if (alternative !== undefined)
      this.#alternatives.set(connection, multiaddr(`${alternative}/p2p/${peer}/p2p-circuit`))
    if (!detail.protocols.includes(HOP_PROTOCOL)) this.#candidates.delete(peer)
    else if (!this.#candidates.has(peer)) this.#candidates.set(peer, 0)
    this.#onChange()
  }

  readonly #onDisconnect = ({ detail }: CustomEvent<PeerId>): void => {
    this.#candidates.delete(detail.toString())
    this.#onChange()
  }

  readonly #onChange = (): void => {
    this.#reconcile().catch(this.options.onError)
  }
}

/**
 * Returns the circuit address through the remote peer of a connection. Empty if other peers may be unable to
 * reach that peer at the same address.
 */
function circuitAddressOf({ direction, remoteAddr, remotePeer }: Connection): Multiaddr[] {
  if (direction !== 'outbound' || scopeOf(remoteAddr) !== 'public' || isHolePunched(remoteAddr)) return []
  return [multiaddr(`${withoutPeerId(remoteAddr)}/p2p/${remotePeer}/p2p-circuit`)]
}
