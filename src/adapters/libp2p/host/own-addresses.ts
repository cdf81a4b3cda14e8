/**
 * Follows the addresses of this machine, which change with Wi-Fi, cables, leases and VPNs while a node runs.
 *
 * Nobody tells a TCP connection that its own address has gone: it repeats itself for half a minute and more before it
 * gives up. So such connections are cut, and peers hear of the addresses that came.
 */

import { Socket } from 'node:net'
import type { Connection } from '@libp2p/interface'
import { HostService } from '../host-service.ts'
import { interfaces } from './addresses.ts'
import type { Host } from './host.ts'
import { withoutPeer } from './reported-addresses.ts'

/** How often to look, ms: no system tells Node of a change. */
const LOOK_INTERVAL_MS = 1_000

export interface OwnAddressesOptions {
  host: Host
  /** There is an address that was not there before: peers may be in reach that were not. */
  onNew: () => void
  onError: (error: Error) => void
  /** Default: the addresses of the system's interfaces. */
  current?: () => ReadonlySet<string>
}

export class OwnAddresses extends HostService<OwnAddressesOptions> {
  #known: ReadonlySet<string> = new Set()

  /** After the host has started. */
  async start(): Promise<void> {
    this.#known = (this.options.current ?? currentAddresses)()
    await this.#tellPeers()
    this.every(LOOK_INTERVAL_MS, () => this.#look().catch(this.options.onError))
  }

  async #look(): Promise<void> {
    const before = this.#known
    const now = (this.options.current ?? currentAddresses)()
    const gone = before.difference(now)
    const isNew = !now.isSubsetOf(before)
    if (gone.size === 0 && !isNew) return
    this.#known = now
    for (const connection of this.options.host.getConnections()) {
      const address = socketOf(connection)?.localAddress?.split('%')[0]
      if (address !== undefined && gone.has(address))
        connection.abort(new Error(`this machine is no longer ${address}`))
    }
    await this.#tellPeers()
    if (isNew) this.options.onNew()
  }

  async #tellPeers(): Promise<void> {
    const { host } = this.options
    const { addressManager } = host.services
    for (const { multiaddr, type, verified } of addressManager.getAddressesWithMetadata()) {
      // A public address on an interface of ours needs nobody else's word.
      if (type === 'transport' && !verified)
        addressManager.confirmObservedAddr(multiaddr, { type: 'transport' })
    }
    await announceAddresses(host)
  }
}

/** Tells peers our addresses: the library does so whenever the peer store has others of ourselves. */
export async function announceAddresses(host: Host): Promise<void> {
  await host.peerStore.patch(host.peerId, { multiaddrs: host.getMultiaddrs().map(withoutPeer) })
}

function currentAddresses(): ReadonlySet<string> {
  return new Set(interfaces().map(({ address }) => address))
}

/** The TCP socket under a connection; undefined for other transports. */
export function socketOf(connection: Connection): Socket | undefined {
  const { socket } = (connection as { maConn?: { socket?: unknown } }).maConn ?? {}
  return socket instanceof Socket ? socket : undefined
}
