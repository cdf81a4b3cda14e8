/**
 * Tracks this machine's IP addresses, which change with Wi-Fi, cables, DHCP leases and VPNs while a node runs.
 *
 * A TCP connection is not notified when its local address is removed, and retransmits for half a minute or more before it fails.
 * This service therefore aborts such connections, and announces the new addresses to peers.
 */

import { Socket } from 'node:net'
import type { Connection } from '@libp2p/interface'
import { HostService } from '../host-service.ts'
import { interfaceAddresses } from './addresses.ts'
import type { Host } from './host.ts'
import { withoutPeerId } from './reported-addresses.ts'

/** The polling interval, in ms. Node.js has no event for address changes. */
const POLL_INTERVAL_MS = 1_000

export interface OwnAddressMonitorOptions {
  host: Host
  /** Called when a new address appears, because more peers may now be reachable. */
  onAddressAdded: () => void
  onError: (error: Error) => void
  /** Default: the addresses of the system's interfaces. */
  current?: () => ReadonlySet<string>
}

export class OwnAddressMonitor extends HostService<OwnAddressMonitorOptions> {
  #known: ReadonlySet<string> = new Set()

  /** Must be called after the host has started. */
  async start(): Promise<void> {
    this.#known = (this.options.current ?? currentAddresses)()
    await this.#announce()
    this.runEvery(POLL_INTERVAL_MS, () => this.#poll().catch(this.options.onError))
  }

  async #poll(): Promise<void> {
    const before = this.#known
    const current = (this.options.current ?? currentAddresses)()
    const removed = before.difference(current)
    const isNew = !current.isSubsetOf(before)
    if (removed.size === 0 && !isNew) return
    this.#known = current
    for (const connection of this.options.host.getConnections()) {
      const address = socketOf(connection)?.localAddress?.split('%')[0]
      if (address !== undefined && removed.has(address))
        connection.abort(new Error(`this machine is no longer ${address}`))
    }
    await this.#announce()
    if (isNew) this.options.onAddressAdded()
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

/** Announces this node's addresses by updating its own peer store record, which makes libp2p push them to peers. */
export async function announceAddresses(host: Host): Promise<void> {
  await host.peerStore.patch(host.peerId, { multiaddrs: host.getMultiaddrs().map(withoutPeerId) })
}

function currentAddresses(): ReadonlySet<string> {
  return new Set(interfaceAddresses().map(({ address }) => address))
}

/** Returns the TCP socket of a connection, or undefined for other transports. */
export function socketOf(connection: Connection): Socket | undefined {
  const { socket } = (connection as { maConn?: { socket?: unknown } }).maConn ?? {}
  return socket instanceof Socket ? socket : undefined
}
