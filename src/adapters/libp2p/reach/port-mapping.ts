/**
 * Has the router of a home hand on a port to this node, by NAT-PMP or UPnP, and gives it back at the end.
 */
import { isIPv4 } from 'node:net'
import type { AddressManager } from '@libp2p/interface-internal'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { interfaces, ipOf, isInNetworkOf, isLan, isPublicPlace, reachOfIp } from '../host/addresses.ts'
import { type Host, listenAddresses } from '../host/host.ts'
import { defaultGateway, type Home, isHomeRouter, type Mapping } from './router/home.ts'
import { mapByNatPmp } from './router/nat-pmp.ts'
import { mapByUpnp } from './router/upnp.ts'

/** A router forgets its ports when it starts again, and gets another address: so it is asked this often. */
const AGAIN_MS = 10 * 60_000
/** The port is free again so long after a node that was killed. */
const LEASE_S = 60 * 60
const ASK_MS = 15_000
const RELEASE_MS = 1_000
/** The library takes back an address that nobody has confirmed for so long. */
const FOREVER_MS = 365 * 24 * 60 * 60_000

interface Mapped extends Mapping {
  home: Home
}

export class PortMapping {
  readonly #stopped = new AbortController()
  #asked = { at: Number.NEGATIVE_INFINITY, own: '' }
  #asking: Promise<void> | undefined
  #mapped: Mapped | undefined
  #addresses: AddressManager | undefined
  readonly #onDebug: (error: unknown, what: string) => void

  constructor(onDebug: (error: unknown, what: string) => void) {
    this.#onDebug = onDebug
  }

  /** Asks when it is time, or when our addresses have changed; to be called now and then. */
  follow(host: Host, now: number): void {
    const own = listenAddresses(host)
    const key = own.join()
    if (this.#asking !== undefined || (now - this.#asked.at < AGAIN_MS && key === this.#asked.own)) return
    this.#asked = { at: now, own: key }
    this.#addresses = host.services.addressManager
    this.#asking = this.#ask(own).finally(() => {
      this.#asking = undefined
    })
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#asking
    using limit = timeLimit(RELEASE_MS)
    // It ends by itself, too.
    await this.#mapped?.release(limit.signal).catch(error => this.#onDebug(error, 'releasing a port mapping'))
    this.#mapped = undefined
  }

  async #ask(own: readonly Multiaddr[]): Promise<void> {
    // An IPv6 address of our own does not help those who have none.
    const isPublic = own.some(address => isPublicPlace(address) && isIPv4(ipOf(address) ?? ''))
    const home = isPublic ? undefined : await homeOf(own)
    using limit = timeLimit(ASK_MS, this.#stopped.signal)
    const mapping =
      home &&
      (await mapByNatPmp(home, LEASE_S, limit.signal)
        .catch(error => {
          this.#onDebug(error, 'NAT-PMP')
          return mapByUpnp(home, LEASE_S, limit.signal)
        })
        // Most routers do not, and nobody can do anything about it here.
        .catch(error => void this.#onDebug(error, 'UPnP')))
    // Behind a second router, or that of a provider, nobody can call the address of the first.
    const isOpen = mapping !== undefined && isIPv4(mapping.ip) && reachOfIp(mapping.ip) === 'public'
    this.#tell(isOpen ? { ...mapping, home: home as Home } : undefined)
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
async function homeOf(own: readonly Multiaddr[]): Promise<Home | undefined> {
  const gateway = await defaultGateway()
  if (gateway === undefined || !isHomeRouter(gateway)) return undefined
  const near = interfaces().filter(it => isLan(it) && isInNetworkOf(gateway, [it]))
  for (const address of own) {
    const ip = ipOf(address)
    const [, { name, value } = { name: '' }] = address.getComponents()
    if (name === 'tcp' && near.some(it => it.address === ip))
      return { gateway, own: ip as string, port: Number(value) }
  }
  return undefined
}
