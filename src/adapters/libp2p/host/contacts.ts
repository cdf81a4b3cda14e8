/**
 * Implements the supervisor's `Contacts` port on top of the libp2p host's open connections.
 */

import type { Connection, IdentifyResult, PeerId } from '@libp2p/interface'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { ContactView } from '../../../node/network/node-ports.ts'
import type { AddressScope } from '../../../node/network/peers/address-scope.ts'
import type {
  AddressLocation,
  Contacts,
  DialTarget,
  NeighbourRole,
  StoredPeer
} from '../../../node/network/peers/ports.ts'
import { UnsupportedTransportError } from '../../../node/network/peers/ports.ts'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { MAX_SOURCE_ADDRESSES } from '../../../wire/limits.ts'
import { directConnection } from '../connected.ts'
import { HostService } from '../host-service.ts'
import { toPeerId } from '../peer-ids.ts'
import {
  dialledIp,
  hasIpv6Zone,
  ipOf,
  isCircuit,
  isHolePunched,
  isLocalAddress,
  isPublicDirectAddress,
  leadsToInternet,
  scopeOf
} from './addresses.ts'
import { hasUnsupportedTransport, userFacingDialError } from './dial-failure.ts'
import { type DialPolicy, endpointOf, trailingPeerId } from './dial-policy.ts'
import type { Host } from './host.ts'
import {
  forgetIfNeverConnected,
  provenAddressesOf,
  recentPeers,
  recordConnection,
  recordNeighbour,
  roleOf,
  trimPeerStore
} from './recent-peers.ts'
import { acceptReport, scopesVisibleTo, storeReportedAddresses } from './reported-addresses.ts'
import { resolveName } from './resolve-name.ts'

/**
 * The maximum number of recently connected peers, including those of earlier runs, that `storedPeers`
 * returns.
 */
const MAX_REMEMBERED = 100
/** The interval at which the last-seen time of connected peers is saved, in ms. */
const LAST_SEEN_INTERVAL_MS = 6 * 60 * 60_000

export interface ContactEvents {
  onConnected(peer: PeerKey, address: string): void
  onConnectionClosed(peer: PeerKey): void
  /** Called when the peer's last connection has closed. */
  onDisconnected(peer: PeerKey): void
  /** Called when identify shows that the peer supports the p2pnode protocol. */
  onIdentified(peer: PeerKey): void
}

interface HostContactsOptions {
  host: Host
  policy: DialPolicy
  /** The protocol id that identifies a peer as a p2pnode. */
  protocol: string
  relayProtocol?: string
  events: ContactEvents
}

export class HostContacts extends HostService<HostContactsOptions> implements Contacts {
  readonly #p2pnodePeers = new Set<PeerKey>()
  /**
   * Cache of each connection's address and path, because a node with hundreds of connections lists them all
   * whenever one opens.
   */
  readonly #endpoints = new WeakMap<Connection, Pick<ContactView, 'address' | 'path'>>()
  /** The public addresses of connected relays. */
  readonly #relays = new Map<PeerKey, string>()
  /** Serialises the updates of each peer's record, because `recordConnection` reads it and writes it back. */
  readonly #writes = new KeyedTaskQueue<PeerKey>(1)

  async start(): Promise<void> {
    const stored = await trimPeerStore(this.options.host)
    for (const address of stored.reverse().flatMap(provenAddressesOf)) this.options.policy.onProven(address)

    this.listen(this.options.host, 'connection:close', ({ detail }) =>
      this.options.events.onConnectionClosed(detail.remotePeer.toString())
    )
    this.listen(this.options.host, 'peer:connect', this.#onConnect)
    this.listen(this.options.host, 'peer:disconnect', this.#onDisconnect)
    this.listen(this.options.host, 'peer:identify', this.#onIdentify)
    this.runEvery(LAST_SEEN_INTERVAL_MS, () => {
      for (const id of this.options.host.getPeers()) this.#recordSeen(id)
      trimPeerStore(this.options.host).catch(() => undefined)
    })
  }

  /** Returns one contact per peer, based on its preferred open connection. */
  list(): ContactView[] {
    const byPeer = new Map<PeerKey, Connection>()
    for (const connection of this.options.host.getConnections()) {
      if (connection.status !== 'open') continue
      const peer = connection.remotePeer.toString()
      const known = byPeer.get(peer)
      if (known === undefined || isPreferred(connection, known)) byPeer.set(peer, connection)
    }
    return [...byPeer].map(([peer, connection]) => this.#describeContact(peer, connection))
  }

  /** Whether the peer is connected and has reported support for the search protocol. */
  runsP2pnode(peer: PeerKey): boolean {
    return this.#p2pnodePeers.has(peer)
  }

  connectedAt(peer: PeerKey): number | undefined {
    const id = toPeerId(peer)
    return this.options.host.getConnections(id).findLast(({ status }) => status === 'open')?.timeline.open
  }

  async dial(target: DialTarget, signal: AbortSignal): Promise<PeerKey> {
    const address = multiaddr(target.address ?? `/p2p/${target.peer}`)
    const kept = new Map<PeerKey, Connection>()

    try {
      const resolved = await resolveName(address, signal)
      const dials = resolved.map(async each => {
        target.tried?.add(endpointOf(each))
        const earlier = this.options.host.getConnections()
        const connection = await this.#dialAddress(each, resolved.length > 1, signal)
        const peer = connection.remotePeer.toString()

        if (!kept.has(peer)) kept.set(peer, connection)
        const isDuplicate = kept.get(peer) !== connection && !earlier.includes(connection)
        if (isDuplicate)
          connection.abort(new Error('another address of the same name reached this peer first'))
        else target.onReached?.(peer, this.#locationOf(each, connection))
        return peer
      })
      return await Promise.any(dials)
    } catch (error) {
      if (hasUnsupportedTransport(address)) throw new UnsupportedTransportError({ cause: error })
      throw userFacingDialError(error)
    }
  }

  locate(text: string): AddressLocation {
    const address = multiaddr(text)
    return { ip: ipOf(address), isPublic: leadsToInternet(address, this.options.policy.machine.interfaces()) }
  }

  /** A WebSocket's host name is resolved out of sight, possibly by a proxy, so it counts as public. */
  #locationOf(dialled: Multiaddr, { remoteAddr }: Connection): AddressLocation {
    const address = dialledIp(dialled) === undefined ? remoteAddr : dialled
    if (dialledIp(address) !== undefined) return this.locate(address.toString())
    return { ip: undefined, isPublic: scopeOf(address) === 'public' }
  }

  /**
   * @param isConcurrent - whether other addresses of the same name are dialled too, which libp2p would try
   * one at a time
   */
  async #dialAddress(address: Multiaddr, isConcurrent: boolean, signal: AbortSignal): Promise<Connection> {
    const { host, policy } = this.options
    if (policy.isBlocked(address)) throw new Error('it is blocked; see: p2pnode blocks')
    if (policy.machine.isExcluded(address))
      throw new Error('it is on a network adapter that --interface excludes')

    const peer = trailingPeerId(address)
    if (address.getComponents()[0]?.name === 'p2p')
      return await host.dial(toPeerId(peer as PeerKey), { signal })

    policy.allowUserSpecified(address)
    const force = isConcurrent && peer !== undefined && directConnection(host, peer) === undefined
    let hasJoined = false
    const onProgress = ({ type }: { type: string }): void => {
      hasJoined ||= type === 'dial-queue:already-in-dial-queue'
    }

    return await host.dial(address, { signal, onProgress, force }).catch(error => {
      // libp2p merges concurrent dials of one peer, and may fail them all without trying this address, so a
      // merged dial is retried alone.
      if (!hasJoined || signal.aborted) throw error
      return host.dial(address, { signal, force: true })
    })
  }

  async dialRemaining(peer: PeerKey, tried: ReadonlySet<string>, signal: AbortSignal): Promise<boolean> {
    const remaining = (await this.#storedAddresses(peer)).filter(address => !tried.has(endpointOf(address)))
    if (remaining.length === 0) return false

    await this.options.host.dial(
      remaining.map(address => multiaddr(withPeer(address, peer))),
      { signal }
    )
    return true
  }

  async hangUp(peer: PeerKey): Promise<void> {
    await this.options.host.hangUp(toPeerId(peer), { signal: AbortSignal.timeout(5_000) })
  }

  /** Aborts all connections to a peer immediately, without a graceful close. */
  abortConnections(peer: PeerKey, reason: string): void {
    for (const connection of this.options.host.getConnections(toPeerId(peer)))
      connection.abort(new Error(reason))
  }

  async storedPeers(): Promise<StoredPeer[]> {
    const peers = await recentPeers(this.options.host, MAX_REMEMBERED)
    return peers.map(each => ({ peer: each.id.toString(), role: roleOf(each) }))
  }

  async storeNeighbour(peer: PeerKey, role: NeighbourRole): Promise<void> {
    await this.#writes.run(peer, () => recordNeighbour(this.options.host, toPeerId(peer), role))
  }

  async remember(peer: PeerKey, addresses: string[]): Promise<void> {
    const multiaddrs = addresses.map(text => multiaddr(text))
    for (const address of multiaddrs) this.options.policy.allowUserSpecified(address)
    await this.options.host.peerStore.merge(toPeerId(peer), { multiaddrs })
  }

  async addDiscoveredAddresses(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<boolean> {
    const { host, policy } = this.options
    if (from !== 'lan') acceptReport(host, policy, { peer, addresses }, from)
    return await storeReportedAddresses(host, { peer, addresses }, from)
  }

  async forget(peer: PeerKey): Promise<void> {
    await forgetIfNeverConnected(this.options.host, toPeerId(peer))
  }

  /**
   * Returns up to `count` addresses of other peers, including their PeerIds, for `requester` to try. Public
   * relays are listed first, in rotation, to spread new nodes across them. LAN addresses are sent only to a
   * peer on the LAN.
   */
  referrals(count: number, requester: PeerKey): string[] {
    const scopes = scopesVisibleTo(this.options.host, requester)
    const relays = [...this.#relays].filter(([peer]) => peer !== requester).slice(0, count)
    for (const [peer, address] of relays) setMostRecent(this.#relays, peer, address, Number.POSITIVE_INFINITY)
    const dialled = this.list()
      .filter(
        ({ peer, direction }) => peer !== requester && direction === 'outbound' && !this.#relays.has(peer)
      )
      .map(({ address }) => address)
    return [...relays.map(([, address]) => address), ...dialled]
      .filter(address => mayDisclose(multiaddr(address), scopes))
      .slice(0, count)
  }

  /** Returns the addresses, with PeerIds, of the connected public relays that belong to this network. */
  relayAddresses(isStranger: (peer: PeerKey) => boolean): string[] {
    return [...this.#relays].flatMap(([peer, address]) => (isStranger(peer) ? [] : address)).sort()
  }

  /**
   * Returns the known addresses of `peer` that may be disclosed to `requester`. LAN and loopback addresses
   * are disclosed only to a requester in the same scope.
   */
  async addressesFor(requester: PeerKey, peer: PeerKey): Promise<string[]> {
    const { host, policy } = this.options
    const scopes = scopesVisibleTo(host, requester)

    return (await this.#storedAddresses(peer))
      .filter(address => mayDisclose(address, scopes) && policy.mayForward(address, requester))
      .sort(policy.compareRoutes)
      .slice(0, MAX_SOURCE_ADDRESSES)
      .map(address => withPeer(address, peer))
  }

  async #storedAddresses(peer: PeerKey): Promise<Multiaddr[]> {
    try {
      return await this.options.host.services.p2pnodePeerCache.addressesOf(toPeerId(peer))
    } catch {
      // The peer is not in the peer store.
      return []
    }
  }

  #describeContact(peer: PeerKey, connection: Connection): ContactView {
    const { remoteAddr } = connection
    const endpoint = this.#endpoints.get(connection) ?? {
      address: withPeer(remoteAddr, peer),
      path: isCircuit(remoteAddr)
        ? 'relayed'
        : isLocalAddress(remoteAddr, this.options.policy.machine.interfaces())
          ? 'lan'
          : 'direct'
    }
    this.#endpoints.set(connection, endpoint)
    return {
      peer,
      direction: connection.direction,
      since: connection.timeline.open,
      speaks: this.#p2pnodePeers.has(peer),
      ...endpoint,
      rttMs: connection.rtt ?? null
    }
  }

  /**
   * Records the connection in the peer store. A failed write is ignored, because the record is not needed
   * while the peer is connected.
   */
  #recordSeen(id: PeerId, addresses?: Multiaddr[]): void {
    const { host, policy } = this.options
    const update = addresses && { addresses, proven: addresses.filter(address => policy.isProven(address)) }
    this.#writes.run(id.toString(), () => recordConnection(host, id, update)).catch(() => undefined)
  }

  readonly #onConnect = ({ detail }: CustomEvent<PeerId>): void => {
    const connection = this.options.host.getConnections(detail)[0]
    const address = connection === undefined ? '' : withPeer(connection.remoteAddr, detail.toString())
    this.options.events.onConnected(detail.toString(), address)
  }

  readonly #onDisconnect = ({ detail }: CustomEvent<PeerId>): void => {
    this.#p2pnodePeers.delete(detail.toString())
    this.#relays.delete(detail.toString())
    this.options.events.onDisconnected(detail.toString())
  }

  readonly #onIdentify = ({ detail }: CustomEvent<IdentifyResult>): void => {
    const { peerId, connection } = detail
    // An identify result may be processed after the peer has disconnected.
    if (this.options.host.getConnections(peerId).length === 0) return
    const peer = peerId.toString()
    // The peer's self-reported addresses are filtered too. An address that this node has dialled successfully
    // is trusted.
    const reported = (detail.signedPeerRecord?.addresses ?? detail.listenAddrs).map(String)
    const isDialledAddress = connection.direction === 'outbound' && !isHolePunched(connection.remoteAddr)
    const reached = isDialledAddress ? [connection.remoteAddr] : []
    for (const address of reached) this.options.policy.onProven(address)
    const addresses = [
      ...reached,
      ...acceptReport(this.options.host, this.options.policy, { peer, addresses: reported }, peer)
    ]
    this.#recordSeen(peerId, addresses)
    // Accepts a relay address only at the IP that the peer connects from. Otherwise a peer could direct every
    // new node to a third machine.
    const relay = addresses.find(
      each => isPublicDirectAddress(each) && ipOf(each) === ipOf(connection.remoteAddr)
    )
    if (relay !== undefined && detail.protocols.some(each => each === this.options.relayProtocol))
      this.#relays.set(peer, withPeer(relay, peer))
    else if (!isCircuit(connection.remoteAddr)) this.#relays.delete(peer)
    if (!detail.protocols.includes(this.options.protocol)) return
    this.#p2pnodePeers.add(peer)
    this.options.events.onIdentified(peer)
  }
}

/**
 * Prefers a direct connection, then an outbound one, then the oldest. Two nodes that have dialled each other
 * simultaneously would otherwise both see an inbound connection, and each would wait for the other to open
 * the search link.
 */
function isPreferred(a: Connection, b: Connection): boolean {
  const [isRelayed, isOtherRelayed] = [isCircuit(a.remoteAddr), isCircuit(b.remoteAddr)]
  if (isRelayed !== isOtherRelayed) return isOtherRelayed

  return a.direction === b.direction ? a.timeline.open < b.timeline.open : a.direction === 'outbound'
}

/**
 * Whether an address may be sent to a peer that can reach `scopes`. An IPv6 zone is meaningful only on this
 * machine.
 */
function mayDisclose(address: Multiaddr, scopes: readonly AddressScope[]): boolean {
  return !hasIpv6Zone(address) && !isHolePunched(address) && scopes.includes(scopeOf(address))
}

function withPeer(address: Multiaddr, peer: PeerKey): string {
  return trailingPeerId(address) === undefined ? `${address}/p2p/${peer}` : address.toString()
}
