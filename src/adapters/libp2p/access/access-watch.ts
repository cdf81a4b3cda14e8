/**
 * Applies the access policy to open connections, and tells it when the network may have changed.
 */
import type { Connection, IdentifyResult, Libp2p } from '@libp2p/interface'
import type { Access } from '../../../node/peers/access.ts'
import { inSubnets } from '../../../node/peers/subnet.ts'
import { ipOf } from '../host/addresses.ts'
import type { LocalNetworks } from './local-networks.ts'

/** How often the gateway is looked up, ms. */
const REFRESH_MS = 5_000

export interface AccessWatchOptions {
  host(): Libp2p
  access: Access
  networks: LocalNetworks
}

export class AccessWatch {
  readonly #options: AccessWatchOptions
  /** Other addresses that a peer claims on the same LAN. Without them, IPv6 would bypass the block of an IPv4 address. */
  readonly #aliases = new WeakMap<Connection, string[]>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: AccessWatchOptions) {
    this.#options = options
  }

  start(): void {
    const { host, access } = this.#options
    access.blocks.onChange(() => {
      for (const connection of host().getConnections()) this.#enforce(connection)
    })
    this.#timer = setInterval(() => void access.lan.refresh(), REFRESH_MS).unref()
    host().addEventListener('connection:open', this.#onOpen)
    host().addEventListener('peer:identify', this.#onIdentify)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#options.host().removeEventListener('connection:open', this.#onOpen)
    this.#options.host().removeEventListener('peer:identify', this.#onIdentify)
  }

  admits({ remotePeer, remoteAddr }: Connection): boolean {
    const { access } = this.#options
    return (
      access.mayConnect(remotePeer.toString(), ipOf(remoteAddr)) && access.isAdmitted(remotePeer.toString())
    )
  }

  #enforce(connection: Connection): void {
    for (const ip of this.#aliases.get(connection) ?? [])
      this.#options.access.blocks.locate(connection.remotePeer.toString(), ip)
    if (connection.status === 'open' && !this.admits(connection))
      connection.abort(new Error('the peer is blocked'))
  }

  readonly #onOpen = ({ detail }: CustomEvent<Connection>): void => {
    if (this.#options.networks.subnetsOf(detail).length > 0) void this.#options.access.lan.refresh()
  }

  readonly #onIdentify = ({ detail: { connection, listenAddrs } }: CustomEvent<IdentifyResult>): void => {
    const subnets = this.#options.networks.subnetsOf(connection)
    if (subnets.length === 0) return
    this.#aliases.set(
      connection,
      listenAddrs.flatMap(address => ipOf(address) ?? []).filter(inSubnets(subnets))
    )
    this.#enforce(connection)
  }
}
