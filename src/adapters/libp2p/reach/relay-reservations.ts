/**
 * Makes a node that nobody can call reachable over relays: keeps a place on up to three of the peers that offer one.
 *
 * Reservations are requested and renewed here, not by the library (see reserve.ts). The library would also advertise whatever
 * addresses a relay reports; ours are built from the address at which we reached the relay, and one for its other transport.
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
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { RESERVATIONS_PER_CLIENT, UNKNOWN_RELAYED_PEER_RATE } from '../../../reach/limits.ts'
import { isPublicDirectAddress, isPunchedPath, isWebSocket, scopeOf } from '../host/addresses.ts'
import type { Host } from '../host/host.ts'
import { announceAddresses, socketOf } from '../host/own-addresses.ts'
import { parsePeerAddress, withoutPeer } from '../host/reported-addresses.ts'
import { HostService } from '../host-service.ts'
import { directConnectionTo, HOP_PROTOCOL } from './circuits.ts'
import { reserve } from './reserve.ts'

/** Renewal interval. Relays grant one or two hours; their expiry time is ignored, because their clock may differ from ours. */
const RENEW_MS = 10 * 60_000
const RESERVE_TIMEOUT_MS = 5_000
/** At its connection limit, the library closes connections to untagged peers first. */
const RELAY_TAG = { 'relay-reservation': { value: 1, ttl: 2 * RENEW_MS } }
/** Pause before a relay that refused is asked again, ms. */
const REFUSED_MS = 10_000
/** The first refusal mostly means that it has not heard yet what we speak. */
const FIRST_REFUSED_MS = 500
/** A router that gets another public address tells nobody: only a packet that we send finds it out. */
const KEEP_ALIVE_MS = 4_000

/** The library looks for relays itself, and would get in the way: to it none is new. */
const KNOWS_ALL: TopologyFilter = { has: () => true, add: () => {}, remove: () => {} }

type RelayTransport = ReturnType<typeof circuitRelayTransport>

/** A reservation ends with its connection. */
interface Reservation {
  address: Multiaddr
  connection: Connection
  renewedAt: number
}

interface RelayReservationsOptions {
  clock: Clock
  isKnown(peer: PeerKey): boolean
  onPlace(): void
  onDebug(error: unknown, what: string): void
  onError(error: unknown): void
}

export class RelayReservations extends HostService<RelayReservationsOptions> {
  readonly #callers: TokenBucket
  /** Connected peers that offer places, and when they may be asked. */
  readonly #offers = new Map<PeerKey, number>()
  readonly #places = new Map<PeerKey, Reservation>()
  /** A public address of each relay for the transport that we do not use: TCP, or WebSockets. */
  readonly #alternatives = new WeakMap<Connection, Multiaddr>()
  #host: Host | undefined
  #isNeeded = false
  #asking = false

  /** @param options.isKnown - no stranger: it may call as often as it likes */
  constructor(options: RelayReservationsOptions) {
    super(options)
    this.#callers = new TokenBucket(UNKNOWN_RELAYED_PEER_RATE, options.clock.now())
  }

  readonly transport: RelayTransport = components => {
    const transport = circuitRelayTransport({ discoveryFilter: KNOWS_ALL })(components) as Transport & {
      reservationStore: { hasReservation(relay: PeerId): boolean }
    }
    // The transport checks this for each inbound circuit.
    transport.reservationStore.hasReservation = relay => this.#places.has(relay.toString())
    // Whoever passes a call on without a place of ours would become our relay.
    transport.listenFilter = () => []
    return transport
  }

  gater(): ConnectionGater {
    return {
      denyInboundRelayedConnection: (relay, caller) => {
        if (!this.#places.has(relay.toString())) return true
        return !this.options.isKnown(caller.toString()) && !this.#callers.take(1, this.options.clock.now())
      }
    }
  }

  start(host: Host): void {
    this.#host = host
    this.listen(host, 'peer:identify', this.#onIdentify)
    this.listen(host, 'connection:close', this.#onNews)
    this.listen(host, 'peer:disconnect', this.#onDisconnect)
  }

  override async stop(): Promise<void> {
    this.#host = undefined
    await super.stop()
  }

  /** Our addresses over relays, with PeerId. */
  addresses(): Multiaddr[] {
    const own = this.#host?.peerId
    if (own === undefined) return []
    return [...this.#places.values()]
      .flatMap(({ address, connection }) => [address, this.#alternatives.get(connection) ?? []].flat())
      .filter(address => this.#isNeeded || isWebSocket(address))
      .map(address => address.encapsulate(`/p2p/${own}`))
  }

  /** The relays over which we are reached. */
  places(): PeerKey[] {
    return this.#isNeeded ? [...this.#places.keys()] : []
  }

  /** Connected peers that pass connections on, with their addresses. */
  relays(): Multiaddr[] {
    const host = this.#host
    return [...this.#offers.keys()].flatMap(peer => {
      const connection = host && directConnectionTo(host, peer)
      return connection === undefined ? [] : placeOn(connection)
    })
  }

  /** Whether others can call this node without; to be told again now and then. */
  async follow(isPublic: boolean): Promise<void> {
    this.#isNeeded = !isPublic
    await this.#look()
  }

  async #look(): Promise<void> {
    const before = this.addresses().join()
    for (const [peer, { connection }] of this.#places)
      if (connection.status !== 'open') this.#places.delete(peer)
    if (!this.#asking) {
      this.#asking = true
      await this.#reserve().finally(() => {
        this.#asking = false
      })
    }
    if (this.#host !== undefined && this.addresses().join() !== before) await announceAddresses(this.#host)
  }

  async #reserve(): Promise<void> {
    for (const [peer, { address, connection, renewedAt }] of this.#places) {
      // The local clock may have been set back.
      if (Math.abs(this.options.clock.now() - renewedAt) >= RENEW_MS)
        await this.#request(peer, address, connection)
    }
    for (const [peer, at] of this.#offers) {
      const host = this.#host
      if (host === undefined || this.#places.size >= RESERVATIONS_PER_CLIENT) return
      const connection = directConnectionTo(host, peer)
      const [address] = connection === undefined ? [] : placeOn(connection)
      if (address === undefined || this.#places.has(peer) || at > this.options.clock.steadyNow()) continue
      // Its WebSocket peers may be unable to dial even a public node.
      const hasWebSocket = isWebSocket(address) || this.#alternatives.has(connection as Connection)
      if (!this.#isNeeded && !hasWebSocket) continue
      if (await this.#request(peer, address, connection as Connection)) this.options.onPlace()
    }
  }

  /** @returns whether the relay granted the reservation */
  async #request(peer: PeerKey, address: Multiaddr, connection: Connection): Promise<boolean> {
    using limit = timeLimit(systemClock, RESERVE_TIMEOUT_MS, this.stopped)
    try {
      await reserve(connection, limit.signal)
      this.#places.set(peer, { address, connection, renewedAt: this.options.clock.now() })
      socketOf(connection)?.setKeepAlive(true, KEEP_ALIVE_MS)
      await this.#host?.peerStore.merge(connection.remotePeer, { tags: RELAY_TAG }, { signal: limit.signal })
      return true
    } catch (error) {
      this.options.onDebug(error, `reservation at ${peer}`)
      this.#places.delete(peer)
      const at = this.#offers.get(peer)
      if (at !== undefined)
        this.#offers.set(peer, this.options.clock.steadyNow() + (at === 0 ? FIRST_REFUSED_MS : REFUSED_MS))
      if (at === 0) setTimeout(this.#onNews, 2 * FIRST_REFUSED_MS).unref()
      return false
    }
  }

  readonly #onIdentify = ({ detail }: CustomEvent<IdentifyResult>): void => {
    const peer = detail.peerId.toString()
    const { connection, listenAddrs } = detail
    const other = listenAddrs.find(
      each => isPublicDirectAddress(each) && isWebSocket(each) !== isWebSocket(connection.remoteAddr)
    )
    const [place] = other === undefined ? [] : parsePeerAddress(String(other), peer)
    if (place !== undefined) this.#alternatives.set(connection, multiaddr(`${place}/p2p/${peer}/p2p-circuit`))
    if (!detail.protocols.includes(HOP_PROTOCOL)) this.#offers.delete(peer)
    else if (!this.#offers.has(peer)) this.#offers.set(peer, 0)
    this.#onNews()
  }

  readonly #onDisconnect = ({ detail }: CustomEvent<PeerId>): void => {
    this.#offers.delete(detail.toString())
    this.#onNews()
  }

  readonly #onNews = (): void => {
    this.#look().catch(this.options.onError)
  }
}

/** Where others reach us over that peer; nothing when they may not reach it there themselves. */
function placeOn({ direction, remoteAddr, remotePeer }: Connection): Multiaddr[] {
  if (direction !== 'outbound' || scopeOf(remoteAddr) !== 'public' || isPunchedPath(remoteAddr)) return []
  return [multiaddr(`${withoutPeer(remoteAddr)}/p2p/${remotePeer}/p2p-circuit`)]
}
