/**
 * Finding nodes on the LAN by multicast DNS (RFC 6762), on every interface by itself, over IPv4 and IPv6.
 *
 * Message format: libp2p specs, `discovery/mdns.md`, with a service name of our own. The library's module sends by the
 * routed interface only, so that a VPN hides the LAN and a LAN without a default route hears nothing.
 */
import { createHash, randomBytes } from 'node:crypto'
import { createSocket, type RemoteInfo, type Socket, type SocketOptions } from 'node:dgram'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import makeMdns, {
  type MulticastDNS,
  type QueryPacket,
  type ResponseOutgoingPacket,
  type ResponsePacket
} from 'multicast-dns'
import type { PeerKey, Random } from '../../../base/ports.ts'
import { TokenBucket } from '../../../base/token-bucket.ts'
import {
  hasZone,
  type Interface,
  interfaces,
  ipOf,
  isInNetworkOf,
  isLan,
  isLinkLocal,
  scopeOf,
  zoneOf
} from './addresses.ts'
import { LOCAL_NETWORK_HINT } from './dial-failure.ts'
import { peerAtEnd } from './dial-policy.ts'
import { MdnsCache } from './mdns-cache.ts'
import { MdnsSchedule } from './mdns-schedule.ts'
import { withoutPeer } from './reported-addresses.ts'

export const LAN_SERVICE = '_p2pnode._udp.local'

/** A group has its own service name, so that its members and other nodes do not dial each other. */
export function lanService(group: string | undefined): string {
  if (group === undefined) return LAN_SERVICE
  return `_p2p-${createHash('sha256').update(`p2pnode-group-mdns ${group}`).digest('hex').slice(0, 11)}._udp.local`
}
const MDNS_PORT = 5353
/** RFC 6762, section 3. */
const GROUP = { IPv4: '224.0.0.251', IPv6: 'ff02::fb' }
/** How long an answer holds, s: 75 minutes, as for all that names no machine (section 10). */
const TTL_S = 75 * 60
/** Nodes named in one packet, each with 85 bytes: an Ethernet frame takes 1,440 over IPv6 (section 17). */
const KNOWN_PER_PACKET = 16
/** A flag of DNS: more of this follows in the next packet (section 18.5). */
const UNFINISHED = 1 << 9
/** New nodes that are believed, on all links together: a class room that starts at once, then one a second. */
const NEWS_RATE = { burst: 100, perSecond: 1 }
/** Looking for addresses that came or went, ms. */
const INTERFACE_INTERVAL_MS = 1_000
/** Addresses believed of one answer. */
const MAX_ADDRESSES = 16
/** Longest string in a TXT record (RFC 1035, section 3.3). */
const MAX_TXT_BYTES = 255

export interface LanDiscoveryOptions {
  self: PeerKey
  /** The service is named after the network, so that private networks do not meet. */
  service: string
  random: Random
  /** Where this node listens; link-local IPv6 addresses with their zone. */
  addresses: () => Multiaddr[]
  onPeer: (peer: PeerKey, addresses: Multiaddr[]) => void
  onDebug: (error: unknown, what: string) => void
  /** Default: this machine. */
  system?: LanSystem
}

export interface LanSystem {
  platform: NodeJS.Platform
  interfaces(): Interface[]
  createSocket(options: SocketOptions): Socket
}

/** An address of ours, and the socket that speaks from it. */
interface Link {
  own: Interface
  socket: MulticastDNS
  turns: MdnsSchedule
  heard: MdnsCache
  timer?: NodeJS.Timeout
  /** Why the last packet was not sent. */
  failure?: NodeJS.ErrnoException | undefined
}

export class LanDiscovery {
  readonly #options: LanDiscoveryOptions
  readonly #system: LanSystem
  /** The specification asks for a name that does not give the PeerId away. */
  readonly #name: string
  readonly #links = new Map<string, Link>()
  /** Why the socket of an interface has failed, until a new one is ready. Keyed as `#links`. */
  readonly #socketFailures = new Map<string, string>()
  readonly #news = new TokenBucket(NEWS_RATE, performance.now())
  #ownIps = ''
  #timer: NodeJS.Timeout | undefined

  constructor(options: LanDiscoveryOptions) {
    this.#options = options
    this.#system = options.system ?? { platform: process.platform, interfaces, createSocket }
    this.#name = `${randomBytes(16).toString('hex')}.${options.service}`
  }

  start(): void {
    this.#followInterfaces()
    this.#timer = setInterval(() => this.#followInterfaces(), INTERFACE_INTERVAL_MS)
    this.#timer.unref()
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(
      [...this.#links].map(async ([key, link]) => {
        // Section 10.1: others forget us at once.
        await this.#answer(link, 0)
        await this.#close(key)
      })
    )
  }

  /** None of those that were found is left: all are asked again, soon. */
  startOver(): void {
    for (const link of this.#links.values()) {
      if (!link.turns.startOver(performance.now())) continue
      link.heard.clear()
      this.#plan(link)
    }
  }

  /**
   * One for each LAN address that cannot send, until it can. Tunnels rarely carry multicast, and systems have IPv6-only
   * interfaces for their own use, so IPv6 is reported only if nothing works and there is no IPv4 failure to report.
   */
  warnings(): string[] {
    const lan = [...this.#links.values()].filter(({ own }) => isLan(own))
    const failed = lan.filter(({ failure }) => failure !== undefined)
    const ipv4 = failed.filter(({ own }) => own.family === 'IPv4')
    const unsent = (ipv4.length === 0 && failed.length === lan.length ? failed : ipv4).map(
      ({ own, failure }) => {
        const isDenied = this.#system.platform === 'darwin' && failure?.code === 'EHOSTUNREACH'
        const advice = isDenied
          ? LOCAL_NETWORK_HINT
          : 'check that no firewall or VPN blocks outgoing UDP to port 5353'
        return `LAN discovery cannot send from ${own.address} (${failure?.code ?? failure?.message}); ${advice}`
      }
    )
    return [...this.#socketFailures.values(), ...unsent]
  }

  #followInterfaces(): void {
    const all = this.#system.interfaces()
    const wanted = new Map(multicastInterfaces(all).map(own => [`${own.name} ${own.address}`, own]))
    for (const key of this.#links.keys()) if (!wanted.has(key)) void this.#close(key)
    for (const key of this.#socketFailures.keys()) if (!wanted.has(key)) this.#socketFailures.delete(key)
    for (const [key, own] of wanted) if (!this.#links.has(key)) this.#open(key, own)
    const ownIps = all.map(({ address }) => address).join()
    if (ownIps === this.#ownIps) return
    this.#ownIps = ownIps
    // We answer our own question, too, and so tell where we are now.
    for (const link of this.#links.values()) {
      link.turns.restart(performance.now())
      this.#plan(link)
    }
  }

  #open(key: string, own: Interface): void {
    const isV6 = own.family === 'IPv6'
    const socket = makeMdns({
      socket: this.#system.createSocket({ type: isV6 ? 'udp6' : 'udp4', reuseAddr: true, ipv6Only: isV6 }),
      ip: GROUP[own.family],
      interface: isV6 ? `::%${zoneOf(own)}` : own.address,
      bind: isV6 ? '::' : '0.0.0.0',
      port: MDNS_PORT
    })
    const turns = new MdnsSchedule(this.#options.random, performance.now())
    const link: Link = { own, socket, turns, heard: new MdnsCache(this.#news) }
    this.#links.set(key, link)
    socket.on('error', err => {
      if (this.#links.get(key) !== link) return this.#options.onDebug(err, `multicast DNS on ${own.address}`)
      this.#socketFailures.set(key, `LAN discovery failed on ${own.address} (${err.message}); retrying`)
      void this.#close(key)
    })
    socket.on('warning', err => this.#options.onDebug(err, `multicast DNS on ${own.address}`))
    socket.on('query', (packet, sender) => this.#onQuestion(link, packet, sender))
    socket.on('response', (packet, sender) => this.#onAnswer(link, packet, sender))
    socket.on('ready', () => {
      this.#socketFailures.delete(key)
      this.#plan(link)
    })
  }

  async #close(key: string): Promise<void> {
    const link = this.#links.get(key)
    if (link === undefined) return
    this.#links.delete(key)
    clearTimeout(link.timer)
    await new Promise<void>(resolve => link.socket.destroy(() => resolve()))
  }

  /** Sends what is due, and comes back when more is. */
  #plan(link: Link): void {
    const now = performance.now()
    const { asks, answers } = link.turns.take(now)
    if (asks) this.#ask(link, now)
    if (answers) void this.#answer(link, TTL_S)
    clearTimeout(link.timer)
    link.timer = setTimeout(() => this.#plan(link), Math.max(1, link.turns.nextAt - now))
    link.timer.unref()
  }

  /** With all whom we know, so that they keep silent (section 7.1); in several packets if need be (7.2). */
  #ask(link: Link, now: number): void {
    const { socket, heard } = link
    const name = this.#options.service
    const known = heard.known(now)
    for (let i = 0; i === 0 || i < known.length; i += KNOWN_PER_PACKET) {
      const part = known.slice(i, i + KNOWN_PER_PACKET)
      socket.query(
        {
          questions: i === 0 ? [{ name, type: 'PTR' }] : [],
          answers: part.map(({ name: data, ttl }) => ({ name, type: 'PTR', class: 'IN', ttl, data })),
          flags: i + KNOWN_PER_PACKET < known.length ? UNFINISHED : 0
        },
        error => this.#onSent(link, error)
      )
    }
  }

  /** Resolves when it is sent. */
  async #answer(link: Link, ttl: number): Promise<void> {
    const { own, socket } = link
    const ofLink = this.#system.interfaces().filter(({ name }) => name === own.name)
    const isOfLink = (address: Multiaddr): boolean => ofLink.some(it => it.address === ipOf(address))
    const data = this.#options
      .addresses()
      .filter(address => isFor(address, own))
      // A machine with many networks, say of containers, has more addresses than an answer may name.
      .sort((a, b) => Number(isOfLink(b)) - Number(isOfLink(a)))
      .map(address => `dnsaddr=${withoutZone(withoutPeer(address))}/p2p/${this.#options.self}`)
      .filter(text => text.length <= MAX_TXT_BYTES)
      .slice(0, MAX_ADDRESSES)
    if (data.length === 0) return
    const packet: ResponseOutgoingPacket = {
      answers: [{ name: this.#options.service, type: 'PTR', class: 'IN', ttl, data: this.#name }],
      additionals: [{ name: this.#name, type: 'TXT', class: 'IN', ttl, data }]
    }
    this.#onSent(link, await new Promise(resolve => socket.respond(packet, undefined, resolve)))
  }

  #onSent(link: Link, error: Error | null | undefined): void {
    link.failure = error ?? undefined
    if (link.failure === undefined) return
    this.#options.onDebug(error, `multicast DNS from ${link.own.address}`)
    // Pauses between questions grow to an hour, but a lifted block should be noticed within about a minute.
    const isOpen = [...this.#links.values()].includes(link)
    if (isOpen && isLan(link.own) && link.turns.startOver(performance.now())) this.#plan(link)
  }

  #onQuestion(link: Link, { questions, answers, flags }: QueryPacket, sender: RemoteInfo): void {
    if (!isOnLink(sender, link.own)) return
    const { service } = this.#options
    const knowsUs = answers.some(
      known => known.type === 'PTR' && known.data === this.#name && (known.ttl ?? 0) >= TTL_S / 2
    )
    const isQuestion = questions.some(({ name, type }) => name === service && type === 'PTR')
    const isUnfinished = ((flags ?? 0) & UNFINISHED) !== 0
    link.turns.onQuestion({ from: sender.address, isQuestion, isUnfinished, knowsUs }, performance.now())
    this.#plan(link)
  }

  #onAnswer({ own, heard }: Link, { answers, additionals }: ResponsePacket, sender: RemoteInfo): void {
    if (!isOnLink(sender, own)) return
    for (const pointer of answers) {
      if (pointer.type !== 'PTR' || pointer.name !== this.#options.service) continue
      const name = pointer.data
      if (name === this.#name) continue
      const about = [...additionals, ...answers].find(record => record.type === 'TXT' && record.name === name)
      const data = about?.type === 'TXT' && Array.isArray(about.data) ? about.data : []
      const told = data.slice(0, MAX_ADDRESSES).map(String)
      if (!heard.onAnswer({ name, ttl: pointer.ttl ?? 0, text: told.join() }, performance.now())) continue
      const addresses = told.flatMap(text => parseDnsaddr(text, own))
      const peer = addresses[0] && peerAtEnd(addresses[0])
      if (peer === undefined || peer === this.#options.self) continue
      this.#options.onPeer(
        peer,
        addresses.filter(address => peerAtEnd(address) === peer)
      )
    }
  }
}

/**
 * Addresses to speak from: every one of IPv4, and the link-local one of IPv6, which an interface always has. Loopback where
 * there is no other, so that two nodes on one machine meet off line.
 */
function multicastInterfaces(known: Interface[]): Interface[] {
  const all = known.filter(own => own.family === 'IPv4' || (isLinkLocal(own.address) && isLan(own)))
  const lan = all.filter(({ internal }) => !internal)
  return lan.length > 0 ? lan : all
}

/** Whether it leads to us from the link of `own`. */
function isFor(address: Multiaddr, own: Interface): boolean {
  if (hasZone(address)) return own.family === 'IPv6' && address.getComponents()[0]?.value === zoneOf(own)
  // Another machine would dial itself.
  return own.internal || scopeOf(address) !== 'loopback'
}

/** The name of our interface says nothing to others. */
function withoutZone(address: Multiaddr): string {
  return address.toString().replace(/^\/ip6zone\/[^/]+/, '')
}

/**
 * Whether a packet counts on the link of `own`: it comes from port 5353 (section 6) of a machine there (section 11). Each socket
 * hears what comes in by any interface.
 */
export function isOnLink({ address, port }: Pick<RemoteInfo, 'address' | 'port'>, own: Interface): boolean {
  const [ip = '', zone] = address.split('%')
  return port === MDNS_PORT && (zone === undefined || zone === zoneOf(own)) && isInNetworkOf(ip, [own])
}

/** What somebody on the link of `own` says of an address, if it can be there: else it could send us to any machine. */
function parseDnsaddr(text: string, own: Interface): Multiaddr[] {
  if (!text.startsWith('dnsaddr=')) return []
  try {
    const address = multiaddr(text.slice('dnsaddr='.length))
    const ip = ipOf(address)
    if (ip === undefined || hasZone(address)) return []
    const ofLink = interfaces().filter(({ name }) => name === own.name)
    if (scopeOf(address) !== 'public' && !isInNetworkOf(ip, ofLink)) return []
    if (!ip.includes(':') || !isLinkLocal(ip)) return [address]
    return own.family === 'IPv6' ? [multiaddr(`/ip6zone/${zoneOf(own)}${address}`)] : []
  } catch {
    // Whatever else speaks on this port is none of our business.
    return []
  }
}
