/**
 * Tests the reachability of this node's public IPv4 and IPv6 addresses, each through peers that are connected
 * over the same family.
 */

import { isIPv4 } from 'node:net'
import type { Connection, IdentifyResult } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Clock } from '../../../base/ports.ts'
import { type DialBackPeer, Reachability } from '../../../reach/reachability.ts'
import { ipOf, isHolePunched, isLocalAddress, isPublicDirectAddress, isWebSocket } from '../host/addresses.ts'
import type { Host } from '../host/host.ts'
import { networkOf } from './circuits.ts'
import { DIAL_BACK_PROTOCOL, type DialBacks, dialableAddressGroups } from './dial-backs.ts'

/** The TCP addresses of one public IP. */
export interface OwnAddress {
  addresses: Multiaddr[]
  isIPv4: boolean
  reachability: Reachability
}

export interface ReachabilityProberOptions {
  host: Host
  dialBacks: Pick<DialBacks, 'requestDialBack'>
  clock: Pick<Clock, 'now'>
  onDebug(error: unknown, what: string): void
}

export class ReachabilityProber {
  readonly #options: ReachabilityProberOptions
  /** Connections of peers that support dial-backs. */
  readonly #supportsDialBack = new WeakSet<Connection>()
  #known = new Map<string, Reachability>()

  constructor(options: ReachabilityProberOptions) {
    this.#options = options
  }

  /** Returns this node's public addresses, IPv4 first. An address that has changed starts as untested. */
  ownAddresses(): OwnAddress[] {
    const own = dialableAddressGroups(this.#options.host.getMultiaddrs()).map(addresses => ({
      addresses,
      isIPv4: hasIPv4(addresses[0] as Multiaddr),
      reachability: this.#known.get(addresses.join()) ?? new Reachability()
    }))
    this.#known = new Map(own.map(({ addresses, reachability }) => [addresses.join(), reachability]))
    return own
  }

  onIdentify({ connection, protocols, observedAddr }: IdentifyResult): void {
    // A WebSocket peer is not used for reachability tests, because it may be unable to dial any TCP port.
    if (isWebSocket(connection.remoteAddr)) return
    if (protocols.includes(DIAL_BACK_PROTOCOL)) this.#supportsDialBack.add(connection)
    if (observedAddr !== undefined) this.#onDialled(connection, observedAddr)
  }

  /**
   * Records an inbound connection from the Internet as proof that this node's address is reachable.
   *
   * @param dialled - the address that the peer dialled. Checking it keeps a mistyped announced address from
   *   counting as reachable behind NAT
   */
  #onDialled({ direction, remoteAddr, remotePeer }: Connection, dialled: Multiaddr): void {
    if (
      direction !== 'inbound' ||
      !isPublicDirectAddress(remoteAddr) ||
      isHolePunched(remoteAddr) ||
      isLocalAddress(remoteAddr)
    )
      return
    const own = this.ownAddresses().find(({ isIPv4 }) => isIPv4 === hasIPv4(remoteAddr))
    if (own === undefined) return
    const ip = ipOf(own.addresses[0] as Multiaddr)
    // A connection from this node's own IP address is only hairpinned by the router, and proves nothing.
    if (ip === ipOf(dialled) && ip !== ipOf(remoteAddr))
      own.reachability.onInboundDial(remotePeer.toString(), this.#options.clock.now())
  }

  /** Runs the reachability tests that are due. */
  async run(signal: AbortSignal): Promise<void> {
    const { dialBacks, clock, onDebug } = this.#options
    for (const own of this.ownAddresses()) {
      const testers = this.#dialBackPeersFor(own)
      const requestedAt = clock.now()
      const tester = own.reachability.nextDialBackPeer(testers, requestedAt)
      if (tester === undefined) continue
      const result = await dialBacks
        .requestDialBack(tester.connection, own.addresses, signal)
        .catch(error => onDebug(error, `dial-back by ${tester.peer}`))
      if (result === 'called') own.reachability.onInboundDial(tester.peer, clock.now())
      else if (result === 'unreachable') own.reachability.onDialBackFailed(tester.peer, requestedAt)
    }
  }

  #dialBackPeersFor(own: OwnAddress): (DialBackPeer & { connection: Connection })[] {
    const { host } = this.#options
    const testers = []
    for (const connection of host.getConnections()) {
      const { remoteAddr, remotePeer } = connection
      if (!isPublicDirectAddress(remoteAddr) || hasIPv4(remoteAddr) !== own.isIPv4) continue
      // Skips peers on the same LAN: they have public IPv6 addresses too, but no firewall separates them from
      // this node.
      if (!own.isIPv4 && isLocalAddress(remoteAddr)) continue
      if (!this.#supportsDialBack.has(connection)) continue
      testers.push({
        peer: remotePeer.toString(),
        network: networkOf(host, remotePeer.toString()),
        connection
      })
    }
    return testers
  }
}

function hasIPv4(address: Multiaddr): boolean {
  return isIPv4(ipOf(address) ?? '')
}
