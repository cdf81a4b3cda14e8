/**
 * Tracks this machine's IP addresses, which change with Wi-Fi, cables, DHCP leases and VPNs while a node
 * runs.
 *
 * A TCP connection is not notified when its local address is removed, and retransmits for half a minute or
 * more before it fails. This service therefore aborts such connections, and announces the new addresses to
 * peers.
 */

import { Socket } from 'node:net'
import type { Connection, MultiaddrConnection } from '@libp2p/interface'
import { internalsOf } from '../connection-internals.ts'
import { HostService } from '../host-service.ts'
import type { Host } from './host.ts'
import { localIpOf } from './machine.ts'
import { withoutPeerId } from './reported-addresses.ts'

/** The polling interval, in ms. Node.js has no event for address changes. */
const POLL_INTERVAL_MS = 1_000

export interface OwnAddressMonitorOptions {
  host: Host
  /** Called when a new address appears, because more peers may now be reachable. */
  onAddressAdded: () => void
  onError: (error: Error) => void
  /** Default: the addresses of the permitted adapters. */
  current?: () => ReadonlySet<string>
}

export class OwnAddressMonitor extends HostService<OwnAddressMonitorOptions> {
  #known: ReadonlySet<string> = new Set()

  /** Must be called after the host has started. */
  async start(): Promise<void> {
    this.#known = this.#currentAddresses()
    await this.#announce()
    this.runEvery(POLL_INTERVAL_MS, () => this.#poll().catch(this.options.onError))
  }

  async #poll(): Promise<void> {
    const before = this.#known
    const current = this.#currentAddresses()
    const removed = before.difference(current)
    const isNew = !current.isSubsetOf(before)
    this.#known = current

    this.#abortRefusedConnections()
    if (removed.size === 0 && !isNew) return

    for (const connection of this.options.host.getConnections()) {
      const address = localAddressOf(connection)
      if (address !== undefined && removed.has(address))
        connection.abort(new Error(`this machine is no longer ${address}`))
    }
    await this.#announce()
    if (isNew) this.options.onAddressAdded()
  }

  /** An excluded adapter may have joined the subnet of a peer that is already connected. */
  #abortRefusedConnections(): void {
    const { host } = this.options
    const machine = host.services.p2pnodeMachine
    if (machine.chosen.length === 0) return

    for (const connection of host.getConnections())
      if (machine.refuses(transportOf(connection)))
        connection.abort(new Error('the adapter is not permitted'))
  }

  #currentAddresses(): ReadonlySet<string> {
    const { current, host } = this.options
    return current?.() ?? new Set(host.services.p2pnodeMachine.interfaces().map(({ address }) => address))
  }

  async #announce(): Promise<void> {
    const { host } = this.options
    const { addressManager } = host.services
    for (const { multiaddr, type, verified } of addressManager.getAddressesWithMetadata()) {
      // A public address on a local interface needs no confirmation from peers.
      if (type === 'transport' && !verified)
        addressManager.confirmObservedAddr(multiaddr, { type: 'transport' })
    }
    await announceAddresses(host)
  }
}

/**
 * Announces this node's addresses by updating its own peer store record, which makes libp2p push them to
 * peers.
 */
export async function announceAddresses(host: Host): Promise<void> {
  await host.peerStore.patch(host.peerId, { multiaddrs: host.getMultiaddrs().map(withoutPeerId) })
}

function transportOf(connection: Connection): MultiaddrConnection {
  return internalsOf(connection).maConn ?? (connection as unknown as MultiaddrConnection)
}

/** Returns the local IP address of a direct connection, without an IPv6 zone. */
export function localAddressOf(connection: Connection): string | undefined {
  return localIpOf(transportOf(connection))
}

/** Returns the TCP socket of a connection, or undefined for other transports. */
export function socketOf(connection: Connection): Socket | undefined {
  const socket = internalsOf(connection).maConn?.socket
  return socket instanceof Socket ? socket : undefined
}
