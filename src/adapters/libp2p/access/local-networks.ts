/**
 * Identifies the networks that this machine is on, and the one that a connection comes from.
 */
import type { Connection } from '@libp2p/interface'
import type { Origin } from '../../../node/peers/access.ts'
import type { LocalNetwork } from '../../../node/peers/lan-trust.ts'
import { inSubnets, parseSubnet } from '../../../node/peers/subnet.ts'
import {
  type Interface,
  interfaces,
  ipOf,
  isInNetworkOf,
  isLan,
  isLinkLocal,
  reachOf,
  reachOfIp
} from '../host/addresses.ts'
import { defaultGateway } from '../host/default-route.ts'
import { socketOf } from '../host/own-addresses.ts'
import { readArpTable, solicitArp } from './arp-table.ts'

/** An older reading may be from before the machine slept and moved, ms. */
const MAX_READING_AGE_MS = 30_000

export interface LocalNetworksOptions {
  connections(): Connection[]
  /** A packet may be sent to the gateway to learn its hardware address. */
  mayProbe: boolean
  onError(error: unknown): void
}

interface Reading {
  at: number
  /** By the address of this machine on each network. */
  networks: Map<string, LocalNetwork>
}

export class LocalNetworks {
  readonly #options: LocalNetworksOptions
  #reading: Reading = { at: 0, networks: new Map() }

  constructor(options: LocalNetworksOptions) {
    this.#options = options
  }

  async refresh(): Promise<void> {
    const own = lanInterfaces()
    const networks: Reading['networks'] = new Map()
    try {
      const gateway = (await defaultGateway().catch(error => void this.#options.onError(error))) ?? ''
      let table = await readArpTable()
      if (this.#options.mayProbe && !table.has(gateway) && isInNetworkOf(gateway, own))
        table = await solicitArp(gateway)
      for (const each of own) {
        const network = bareNetwork(each)
        const isInside = inSubnets([network.subnet])
        networks.set(each.address, {
          ...network,
          gateway: (isInside(gateway) && table.get(gateway)) || null,
          neighbours: [...table].flatMap(([ip, mac]) => (isInside(ip) ? mac : []))
        })
      }
    } catch (error) {
      this.#options.onError(error)
    }
    this.#reading = { at: Date.now(), networks }
  }

  list(): LocalNetwork[] {
    return this.#networksOf(lanInterfaces())
  }

  hasPeers({ subnet }: LocalNetwork): boolean {
    return this.#options.connections().some(connection => this.subnetsOf(connection).includes(subnet))
  }

  /** Empty unless the connection comes from another machine on a LAN. */
  subnetsOf(connection: Connection): string[] {
    const { networks } = this.originOf(connection)
    return networks === 'this-machine' ? [] : networks.map(({ subnet }) => subnet)
  }

  originOf(connection: Connection): Origin {
    const ip = ipOf(connection.remoteAddr)
    if (ip === undefined)
      return { ip, networks: reachOf(connection.remoteAddr) === 'memory' ? 'this-machine' : [] }
    // Not 0.0.0.0, which stands for the unknown address of a WebRTC peer.
    if (ip.startsWith('127.') || interfaces().some(({ address }) => address === ip))
      return { ip, networks: 'this-machine' }
    const fitting = lanInterfaces().filter(own => isInNetworkOf(ip, [own]))
    // Every interface fits an IPv6 link-local address.
    const localIp = socketOf(connection)?.localAddress?.split('%')[0]
    const used = fitting.filter(({ address }) => address === localIp)
    return { ip, networks: this.#networksOf(used.length > 0 ? used : fitting) }
  }

  #networksOf(own: readonly Interface[]): LocalNetwork[] {
    const { at, networks } = this.#reading
    const isFresh = Math.abs(Date.now() - at) < MAX_READING_AGE_MS
    const all = own
      .flatMap(identifying)
      .map(each => (isFresh && networks.get(each.address)) || bareNetwork(each))
    return [...new Map(all.map(network => [network.subnet, network])).values()]
  }
}

function lanInterfaces(): Interface[] {
  return interfaces().filter(own => !own.internal && own.cidr !== null && isLan(own))
}

/** IPv6 prefixes change and link-local ones are the same everywhere, so they take the identity of their link's IPv4 subnet. */
function identifying(own: Interface): Interface[] {
  const rank = ({ address, family }: Interface): number =>
    2 * Number(isLinkLocal(address)) + Number(family === 'IPv6')
  const link = interfaces().filter(({ name, cidr }) => name === own.name && cidr !== null)
  const best = Math.min(rank(own), ...link.map(rank))
  return rank(own) === best ? [own] : link.filter(each => rank(each) === best)
}

function bareNetwork({ address, family, cidr }: Interface): LocalNetwork {
  const isPublic = family === 'IPv4' && reachOfIp(address) === 'public'
  return {
    subnet: parseSubnet(cidr ?? address) ?? address,
    scope: isLinkLocal(address) ? 'link-local' : isPublic ? 'public' : 'private',
    gateway: null,
    neighbours: []
  }
}
