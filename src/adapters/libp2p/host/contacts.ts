/**
 * Open connections of the host, in the words of the node: implements the supervisor's `Contacts`.
 */

import type { Connection, IdentifyResult, PeerId } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { ContactView } from '../../../node/node-ports.ts'
import type { AddressScope } from '../../../node/peers/address-scope.ts'
import type { Contacts } from '../../../node/peers/ports.ts'
import { MAX_SOURCE_ADDRESSES } from '../../../wire/limits.ts'
import { HostService } from '../host-service.ts'
import {
  hasZone,
  ipOf,
  isCircuit,
  isNear,
  isPublicDirectAddress,
  isPunchedPath,
  scopeOf
} from './addresses.ts'
import { dialFailure } from './dial-failure.ts'
import { type DialPolicy, peerAtEnd } from './dial-policy.ts'
import type { Host } from './host.ts'
import { forgetIfNeverConnected, forgetOldest, recentPeers, recordConnection } from './recent-peers.ts'
import { acceptedAddresses, scopesFor, storeReportedAddresses } from './reported-addresses.ts'

/** Peers of earlier runs that are offered again. */
const MAX_REMEMBERED = 100
/** How often it is written down whom we are still connected with, ms. */
const MEETING_INTERVAL_MS = 6 * 60 * 60_000

export interface ContactEvents {
  onConnected(peer: PeerKey, address: string): void
  onDisconnected(peer: PeerKey): void
  /** The peer told which protocols it speaks. */
  onIdentified(peer: PeerKey): void
}

interface HostContactsOptions {
  host: Host
  policy: DialPolicy
  /** A peer that speaks it is one of us. */
  protocol: string
  relayProtocol?: string
  events: ContactEvents
}

const MAX_PARSED = 256

export class HostContacts extends HostService<HostContactsOptions> implements Contacts {
  /** Downloads ask about the same few peers many times a second. */
  readonly #parsed = new Map<PeerKey, PeerId>()
  readonly #speakers = new Set<PeerKey>()
  /** A superpeer lists hundreds of connections whenever one opens. */
  readonly #places = new WeakMap<Connection, Pick<ContactView, 'address' | 'path'>>()
  /** The public addresses of connected relays. */
  readonly #relays = new Map<PeerKey, string>()

  async start(): Promise<void> {
    await forgetOldest(this.options.host)
    this.listen(this.options.host, 'peer:connect', this.#onConnect)
    this.listen(this.options.host, 'peer:disconnect', this.#onDisconnect)
    this.listen(this.options.host, 'peer:identify', this.#onIdentify)
    this.every(MEETING_INTERVAL_MS, () => {
      for (const id of this.options.host.getPeers()) this.#met(id)
      forgetOldest(this.options.host).catch(() => undefined)
    })
  }

  /** One contact for each peer: its oldest open connection, a direct one before a relayed one. */
  list(): ContactView[] {
    const byPeer = new Map<PeerKey, Connection>()
    for (const connection of this.options.host.getConnections()) {
      if (connection.status !== 'open') continue
      const peer = connection.remotePeer.toString()
      const known = byPeer.get(peer)
      if (known === undefined || isBefore(connection, known)) byPeer.set(peer, connection)
    }
    return [...byPeer].map(([peer, connection]) => this.#view(peer, connection))
  }

  /** It is connected, and has reported our search protocol. */
  speaks(peer: PeerKey): boolean {
    return this.#speakers.has(peer)
  }

  connectedAt(peer: PeerKey): number | undefined {
    const id = this.#parsed.get(peer) ?? peerIdFromString(peer)
    setMostRecent(this.#parsed, peer, id, MAX_PARSED)
    return this.options.host.getConnections(id).findLast(({ status }) => status === 'open')?.timeline.open
  }

  async dial(
    target: { address?: string | undefined; peer?: PeerKey | undefined },
    signal: AbortSignal
  ): Promise<PeerKey> {
    const address = target.address === undefined ? undefined : multiaddr(target.address)
    const isPlace = address !== undefined && address.getComponents()[0]?.name !== 'p2p'
    if (address && this.options.policy.isBlocked(address))
      throw new Error('it is blocked; see: p2pnode blocks')
    if (isPlace) this.options.policy.name(address)
    const peer = target.peer ?? (address && peerAtEnd(address))
    try {
      const place = isPlace ? address : peerIdFromString(peer as PeerKey)
      let hasJoined = false
      const onProgress = ({ type }: { type: string }): void => {
        hasJoined ||= type === 'dial-queue:already-in-dial-queue'
      }
      const { remotePeer } = await this.options.host.dial(place, { signal, onProgress }).catch(error => {
        // libp2p joins concurrent dials of one peer, and may fail them all without trying this address.
        if (!isPlace || !hasJoined || signal.aborted) throw error
        return this.options.host.dial(place, { signal, force: true })
      })
      return remotePeer.toString()
    } catch (error) {
      throw dialFailure(error)
    }
  }

  async hangUp(peer: PeerKey): Promise<void> {
    await this.options.host.hangUp(peerIdFromString(peer), { signal: AbortSignal.timeout(5_000) })
  }

  /** Ends all connections with a peer at once, without a word. */
  cut(peer: PeerKey, reason: string): void {
    for (const connection of this.options.host.getConnections(peerIdFromString(peer)))
      connection.abort(new Error(reason))
  }

  async remembered(): Promise<PeerKey[]> {
    return (await recentPeers(this.options.host, MAX_REMEMBERED)).map(({ id }) => id.toString())
  }

  async remember(peer: PeerKey, addresses: string[]): Promise<void> {
    const multiaddrs = addresses.map(text => multiaddr(text))
    for (const address of multiaddrs) this.options.policy.name(address)
    await this.options.host.peerStore.merge(peerIdFromString(peer), { multiaddrs })
  }

  async learn(peer: PeerKey, addresses: string[], from: PeerKey | 'lan'): Promise<boolean> {
    return await storeReportedAddresses(this.options.host, { peer, addresses }, from)
  }

  async forget(peer: PeerKey): Promise<void> {
    await forgetIfNeverConnected(this.options.host, peerIdFromString(peer))
  }

  /**
   * Up to `count` addresses of others for `asker` to try, with PeerId. Public relays come first, in turn, so that newcomers
   * spread over them. Addresses of our LAN go only to a peer on it.
   */
  referrals(count: number, asker: PeerKey): string[] {
    const reaches = scopesFor(this.options.host, asker)
    const relays = [...this.#relays].filter(([peer]) => peer !== asker).slice(0, count)
    for (const [peer, address] of relays) setMostRecent(this.#relays, peer, address, Number.POSITIVE_INFINITY)
    const dialled = this.list()
      .filter(({ peer, direction }) => peer !== asker && direction === 'outbound' && !this.#relays.has(peer))
      .map(({ address }) => address)
    return [...relays.map(([, address]) => address), ...dialled]
      .filter(address => mayTell(multiaddr(address), reaches))
      .slice(0, count)
  }

  /**
   * Where `asker` may find a peer: addresses that it told us, those of a LAN or of this machine only to one who is there,
   * too.
   */
  async addressesFor(asker: PeerKey, peer: PeerKey): Promise<string[]> {
    const reaches = scopesFor(this.options.host, asker)
    try {
      const { addresses } = await this.options.host.peerStore.get(peerIdFromString(peer))
      return addresses
        .map(({ multiaddr: address }) => address)
        .filter(address => mayTell(address, reaches))
        .slice(0, MAX_SOURCE_ADDRESSES)
        .map(address => withPeer(address, peer))
    } catch {
      // Nothing is known of it.
      return []
    }
  }

  #view(peer: PeerKey, connection: Connection): ContactView {
    const { remoteAddr } = connection
    const place = this.#places.get(connection) ?? {
      address: withPeer(remoteAddr, peer),
      path: isCircuit(remoteAddr) ? 'relayed' : isNear(remoteAddr) ? 'lan' : 'direct'
    }
    this.#places.set(connection, place)
    return {
      peer,
      direction: connection.direction,
      since: connection.timeline.open,
      speaks: this.#speakers.has(peer),
      ...place,
      rttMs: connection.rtt ?? null
    }
  }

  /** What cannot be written down is no loss while we are connected. */
  #met(id: PeerId, addresses?: Multiaddr[]): void {
    recordConnection(this.options.host, id, addresses).catch(() => undefined)
  }

  readonly #onConnect = ({ detail }: CustomEvent<PeerId>): void => {
    const connection = this.options.host.getConnections(detail)[0]
    const address = connection === undefined ? '' : withPeer(connection.remoteAddr, detail.toString())
    this.options.events.onConnected(detail.toString(), address)
  }

  readonly #onDisconnect = ({ detail }: CustomEvent<PeerId>): void => {
    this.#speakers.delete(detail.toString())
    this.#relays.delete(detail.toString())
    this.options.events.onDisconnected(detail.toString())
  }

  readonly #onIdentify = ({ detail }: CustomEvent<IdentifyResult>): void => {
    const { peerId, connection } = detail
    // What a peer said at last is sometimes read after it has gone.
    if (this.options.host.getConnections(peerId).length === 0) return
    const peer = peerId.toString()
    // Of itself, too, it is believed only so far; where we reached it is beyond doubt.
    const said = (detail.signedPeerRecord?.addresses ?? detail.listenAddrs).map(String)
    const isPlace = connection.direction === 'outbound' && !isPunchedPath(connection.remoteAddr)
    const reached = isPlace ? [connection.remoteAddr] : []
    const addresses = [...reached, ...acceptedAddresses(this.options.host, { peer, addresses: said }, peer)]
    this.#met(peerId, addresses)
    // Only at the IP that it connects from: otherwise a peer could send every newcomer to a third machine.
    const relay = addresses.find(
      each => isPublicDirectAddress(each) && ipOf(each) === ipOf(connection.remoteAddr)
    )
    if (relay !== undefined && detail.protocols.some(each => each === this.options.relayProtocol))
      this.#relays.set(peer, withPeer(relay, peer))
    else if (!isCircuit(connection.remoteAddr)) this.#relays.delete(peer)
    if (!detail.protocols.includes(this.options.protocol)) return
    this.#speakers.add(peer)
    this.options.events.onIdentified(peer)
  }
}

function isBefore(a: Connection, b: Connection): boolean {
  const [isRelayed, isOtherRelayed] = [isCircuit(a.remoteAddr), isCircuit(b.remoteAddr)]
  return isRelayed === isOtherRelayed ? a.timeline.open < b.timeline.open : isOtherRelayed
}

/** Zones are names of this machine's interfaces. */
function mayTell(address: Multiaddr, reaches: readonly AddressScope[]): boolean {
  return !hasZone(address) && !isPunchedPath(address) && reaches.includes(scopeOf(address))
}

function withPeer(address: Multiaddr, peer: PeerKey): string {
  return peerAtEnd(address) === undefined ? `${address}/p2p/${peer}` : address.toString()
}
