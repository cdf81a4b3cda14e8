/**
 * Maps the port of this node at the home router, by NAT-PMP or UPnP, and advertises the resulting public address.
 */

import { isIPv4 } from 'node:net'
import type { AddressManager } from '@libp2p/interface-internal'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { RouterObstacle } from '../../../node/reach/reach-view.ts'
import {
  interfaces,
  ipOf,
  isInNetworkOf,
  isLan,
  isPublicDirectAddress,
  isWebSocket
} from '../host/addresses.ts'
import { defaultGateway } from '../host/default-route.ts'
import { type Host, listenAddresses } from '../host/host.ts'
import { type Gateway, isHomeRouter } from './router/gateway.ts'
import { MappingKeeper } from './router/mapping-keeper.ts'

/** The library takes back an address that nobody has confirmed for so long. */
const FOREVER_MS = 365 * 24 * 60 * 60_000

interface Mapped {
  home: Gateway
  ip: string
  port: number
}

export class PortMapping {
  readonly #stopped = new AbortController()
  readonly #keeper: MappingKeeper
  #asked = { at: Number.NEGATIVE_INFINITY, own: '' }
  #asking: Promise<void> | undefined
  #mapped: Mapped | undefined
  #addresses: AddressManager | undefined
  readonly #onDebug: (error: unknown, what: string) => void

  constructor(onDebug: (error: unknown, what: string) => void) {
    this.#onDebug = onDebug
    this.#keeper = new MappingKeeper(onDebug)
  }

  /** Sends a request when one is due, our addresses have changed or the clock was set back. Call it every few seconds. */
  follow(host: Host, now: number): void {
    const own = listenAddresses(host)
    const key = own.join()
    const isDue = now >= this.#keeper.dueAt || now < this.#asked.at || key !== this.#asked.own
    if (this.#asking !== undefined || !isDue || this.#stopped.signal.aborted) return
    this.#asked = { at: now, own: key }
    this.#addresses = host.services.addressManager
    this.#asking = this.#ask(own, now)
      .catch(error => this.#onDebug(error, 'port mapping'))
      .finally(() => {
        this.#asking = undefined
      })
  }

  /** The public end of the mapping. */
  mapped(): { ip: string; port: number } | undefined {
    return this.#mapped && { ip: this.#mapped.ip, port: this.#mapped.port }
  }

  /** Why a router that answers provides no complete mapping. */
  obstacle(): RouterObstacle | undefined {
    return this.#keeper.obstacle
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#asking
    await this.#keeper.release()
    this.#mapped = undefined
  }

  async #ask(own: readonly Multiaddr[], now: number): Promise<void> {
    const { signal } = this.#stopped
    // An IPv6 address of our own does not help those who have none.
    const isPublic = own.some(address => isPublicDirectAddress(address) && isIPv4(ipOf(address) ?? ''))
    const home = isPublic
      ? undefined
      : await homeOf(own, signal).catch((error: unknown) => {
          this.#onDebug(error, 'default gateway')
          return this.#keeper.held?.home
        })
    await this.#keeper.refresh(home, now, signal)
    const { held } = this.#keeper
    this.#tell(held && { home: held.home, ip: held.router.ip, port: held.port })
  }

  #tell(mapped: Mapped | undefined): void {
    const before = this.#mapped
    this.#mapped = mapped
    if (placesOf(before) === placesOf(mapped)) return
    const addresses = this.#addresses
    if (before !== undefined)
      addresses?.removePublicAddressMapping(before.home.own, before.home.port, before.ip, before.port)
    if (mapped === undefined) return
    addresses?.addPublicAddressMapping(mapped.home.own, mapped.home.port, mapped.ip, mapped.port)
    // Whether it leads here is found out by somebody who tries.
    addresses?.confirmObservedAddr(multiaddr(`/ip4/${mapped.ip}/tcp/${mapped.port}`), { ttl: FOREVER_MS })
  }
}

function placesOf(mapped: Mapped | undefined): string {
  return mapped === undefined ? '' : [mapped.home.own, mapped.home.port, mapped.ip, mapped.port].join()
}

/** Where this node listens on the LAN of its router; undefined when there is none. */
async function homeOf(own: readonly Multiaddr[], signal: AbortSignal): Promise<Gateway | undefined> {
  const gateway = await defaultGateway(signal)
  if (gateway === undefined || !isHomeRouter(gateway)) return undefined
  const near = interfaces().filter(it => isLan(it) && isInNetworkOf(gateway, [it]))
  for (const address of own) {
    const ip = ipOf(address)
    const [, { name, value } = { name: '' }] = address.getComponents()
    if (name === 'tcp' && !isWebSocket(address) && near.some(it => it.address === ip))
      return { gateway, own: ip as string, port: Number(value) }
  }
  return undefined
}
