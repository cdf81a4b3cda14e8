/**
 * Identifies the networks that this machine is on, and the one that a connection comes from.
 */
import type { Connection } from '@libp2p/interface'
import { backoffMs } from '../../../base/backoff.ts'
import type { ConnectionOrigin } from '../../../node/peers/access.ts'
import type { LocalNetwork } from '../../../node/peers/lan-trust.ts'
import { inSubnets, parseSubnet } from '../../../node/peers/subnet.ts'
import {
  type Interface,
  interfaces,
  ipOf,
  isInNetworkOf,
  isLan,
  isLinkLocal,
  isNeverLocal,
  scopeOf,
  scopeOfIp
} from '../host/addresses.ts'
import { defaultGateway } from '../host/default-route.ts'
import { socketOf } from '../host/own-addresses.ts'
import { type ArpTable, readArpTable, solicitArp } from './arp-table.ts'

/** After a longer gap between two checks, the machine may have slept and moved, ms. */
const MAX_GAP_MS = 30_000
/** A connection is judged only by a reading that began at most this long before it was opened, ms. */
const MAX_READING_AGE_MS = 5_000
/** After a change, readings follow at growing intervals: a route or a hardware address may appear late, ms. */
const FIRST_INTERVAL_MS = 5_000
const LAST_INTERVAL_MS = 600_000

export interface LocalNetworksOptions {
  connections(): Connection[]
  /** A packet may be sent to the gateway to learn its hardware address. */
  mayProbe: boolean
  onError(error: unknown): void
}

/** One uninterrupted stay of an address of this machine on a network. */
interface Attachment {
  id: number
  gatewayIp?: string
  /** Undefined until the tables have been read. */
  network?: LocalNetwork
}

export class LocalNetworks {
  readonly #options: LocalNetworksOptions
  /** By `keyOf`. */
  #attachments = new Map<string, Attachment>()
  #lastId = 0
  #checkedAt = Date.now()
  /** When the last finished reading began. */
  #readAt = Number.NEGATIVE_INFINITY
  #unchangedReadings = 0
  #hasChanged = false

  constructor(options: LocalNetworksOptions) {
    this.#options = options
  }

  /** Notices changed interfaces and sleep, without starting a process. Call it every few seconds. */
  check(): void {
    const before = this.#hasSlept() ? new Map<string, Attachment>() : this.#attachments
    const keys = lanInterfaces().map(keyOf)
    if (keys.length !== before.size || keys.some(key => !before.has(key))) this.#hasChanged = true
    this.#attachments = new Map(keys.map(key => [key, before.get(key) ?? { id: ++this.#lastId }]))
    this.#checkedAt = Date.now()
  }

  /** Whether to read the tables now. Except on Linux, that starts two processes. */
  isDue(): boolean {
    const intervalMs = backoffMs(this.#unchangedReadings, FIRST_INTERVAL_MS, LAST_INTERVAL_MS)
    if (isReadingCheap() || this.#hasChanged || Math.abs(Date.now() - this.#readAt) >= intervalMs) return true
    return this.#options
      .connections()
      .some(connection => !this.covers(connection.timeline.open) && this.subnetsOf(connection).length > 0)
  }

  /** Whether the last reading is recent enough for a connection that was opened at this time. */
  covers(openedAt: number): boolean {
    const maxAge = isReadingCheap() ? MAX_GAP_MS : MAX_READING_AGE_MS
    return openedAt - this.#readAt <= maxAge && this.#readAt <= Date.now()
  }

  /** Whether a peer at `ip` that connects now could not be judged without a new reading. */
  needsReadingFor(ip: string): boolean {
    this.check()
    if (!isInNetworkOf(ip, lanInterfaces())) return false
    const isUnread = this.#attachments.values().some(({ network }) => network === undefined)
    // The rest of the handshake takes some time, too.
    return isUnread || !this.covers(Date.now() + MAX_READING_AGE_MS / 2)
  }

  async refresh(): Promise<void> {
    this.check()
    const startedAt = Date.now()
    const [own, attachments] = [lanInterfaces(), this.#attachments]
    this.#unchangedReadings = this.#hasChanged ? 0 : this.#unchangedReadings + 1
    this.#hasChanged = false
    const { gateway, table } = await this.#readTables(own)
    for (const each of own) {
      const attachment = attachments.get(keyOf(each))
      if (attachment === undefined) continue
      const network = bareNetwork(each)
      const isInside = inSubnets([network.subnet])
      const gatewayIp = gateway !== undefined && isInside(gateway) ? gateway : undefined
      if (gatewayIp !== undefined) {
        if ((attachment.gatewayIp ?? gatewayIp) !== gatewayIp) attachment.id = ++this.#lastId
        attachment.gatewayIp = gatewayIp
      }
      attachment.network = {
        ...network,
        attachment: attachment.id,
        gateway: table.get(gatewayIp ?? '') ?? null,
        isGatewayUnknown: gateway === undefined || (gatewayIp !== undefined && !table.has(gatewayIp)),
        neighbours: [...table].flatMap(([ip, mac]) => (isInside(ip) ? mac : []))
      }
    }
    this.#readAt = startedAt
  }

  /** `gateway` is empty if there is none, and undefined if the routes cannot be read. */
  async #readTables(own: Interface[]): Promise<{ gateway: string | undefined; table: ArpTable }> {
    const { mayProbe, onError } = this.#options
    const gateway = await defaultGateway().then(
      ip => ip ?? '',
      error => void onError(error)
    )
    let table: ArpTable = new Map()
    try {
      table = await readArpTable()
      if (mayProbe && gateway && !table.has(gateway) && isInNetworkOf(gateway, own))
        table = await solicitArp(gateway)
    } catch (error) {
      onError(error)
    }
    return { gateway, table }
  }

  #hasSlept(): boolean {
    return Math.abs(Date.now() - this.#checkedAt) >= MAX_GAP_MS
  }

  list(): LocalNetwork[] {
    return this.#networksOf(lanInterfaces())
  }

  subnets(): string[] {
    return lanInterfaces().map(own => bareNetwork(own).subnet)
  }

  hasPeers({ subnet }: LocalNetwork): boolean {
    return this.#options.connections().some(connection => this.subnetsOf(connection).includes(subnet))
  }

  /** Empty unless the connection comes from another machine on a LAN. */
  subnetsOf(connection: Connection): string[] {
    const { networks } = this.originOf(connection)
    return networks === 'this-machine' ? [] : networks.map(({ subnet }) => subnet)
  }

  originOf(connection: Connection): ConnectionOrigin {
    const ip = ipOf(connection.remoteAddr)
    if (ip === undefined)
      return { ip, networks: scopeOf(connection.remoteAddr) === 'memory' ? 'this-machine' : [] }
    if (isNeverLocal(connection.remoteAddr)) return { ip, networks: [] }
    // Not 0.0.0.0, which stands for the unknown address of a WebRTC peer.
    if (ip.startsWith('127.') || interfaces().some(({ address }) => address === ip))
      return { ip, networks: 'this-machine' }
    const fitting = lanInterfaces().filter(own => isInNetworkOf(ip, [own]))
    // Every interface fits an IPv6 link-local address.
    const localIp = socketOf(connection)?.localAddress?.split('%')[0]
    const used = fitting.filter(({ address }) => address === localIp)
    return {
      ip,
      networks: this.#networksOf(used.length > 0 ? used : fitting, this.covers(connection.timeline.open))
    }
  }

  #networksOf(own: readonly Interface[], isCovered = true): LocalNetwork[] {
    const isFresh = isCovered && !this.#hasSlept()
    const all = own
      .flatMap(identifying)
      .map(each => (isFresh && this.#attachments.get(keyOf(each))?.network) || bareNetwork(each))
    return [...new Map(all.map(network => [network.subnet, network])).values()]
  }
}

/** Linux has both tables in /proc. */
function isReadingCheap(): boolean {
  return process.platform === 'linux'
}

function keyOf({ name, mac, cidr }: Interface): string {
  return `${name} ${mac} ${cidr}`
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
  const isPublic = family === 'IPv4' && scopeOfIp(address) === 'public'
  return {
    subnet: parseSubnet(cidr ?? address) ?? address,
    scope: isLinkLocal(address) ? 'link-local' : isPublic ? 'public' : 'private',
    attachment: null,
    gateway: null,
    isGatewayUnknown: false,
    neighbours: []
  }
}
