/**
 * Which addresses lie where: our own machine, a LAN that we are on, or the Internet.
 */

import { BlockList, isIPv4 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { type Multiaddr, multiaddr, registry } from '@multiformats/multiaddr'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { AddressScope } from '../../../node/peers/address-scope.ts'
import { brieflyCached } from '../../../node/timing/briefly-cached.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'

// Suffixes of our own, from the private range of the multicodec table. They mark the remote end of an open connection, and
// are sent only to that peer, as the address at which it is observed.
registry.addProtocol({ code: 0x304801, name: 'punched' })
registry.addProtocol({ code: 0x304802, name: 'hyperdht' })
const PATH_SUFFIXES = ['webrtc', 'punched', 'hyperdht']

// Linux connects 0.0.0.0 and :: to this machine, too.
const LOOPBACK = blockList(['127.0.0.0/8', '::1/128', '0.0.0.0/8', '::/128'])
// What the IANA registries of special-purpose addresses (RFC 6890) do not call globally reachable, and multicast. Exceptions
// within 192.0.0.0/24 and 2001::/23 are for protocols that have no nodes of ours.
const PRIVATE = blockList([
  '10.0.0.0/8',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.0.2.0/24',
  '192.88.99.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '224.0.0.0/4',
  '240.0.0.0/4',
  '64:ff9b:1::/48',
  '100::/64',
  '100:0:0:1::/64',
  '2001::/23',
  '2001:db8::/32',
  '3fff::/20',
  '5f00::/16',
  'fc00::/7',
  'fe80::/10',
  'ff00::/8'
])
const LINK_LOCAL = blockList(['169.254.0.0/16', 'fe80::/10'])
/** RFC 6598: the other side is another customer of our provider, not a machine on our LAN. */
const CARRIER = blockList(['100.64.0.0/10'])
/** Of an interface without a hardware address, such as a tunnel to a VPN. */
const NO_HARDWARE = '00:00:00:00:00:00'
/** Bits of an address that its owner cannot choose freely: of a /24, of a /48. */
const IPV4_GROUP_PARTS = 3
const IPV6_GROUP_PARTS = 3
/** How long a list of interfaces is believed, ms: reading it takes longer than an answer may. */
const INTERFACES_AGE_MS = 500

function blockList(subnets: string[]): BlockList {
  const list = new BlockList()
  for (const subnet of subnets) {
    const [address, prefix] = subnet.split('/') as [string, string]
    list.addSubnet(address, Number(prefix), isIPv4(address) ? 'ipv4' : 'ipv6')
  }
  return list
}

/** @throws Error when `text` is no multiaddr, or a part of it has no sense, such as a PeerId that is none */
export function parseAddress(text: string): Multiaddr {
  const address = multiaddr(text)
  // The library looks at some parts only when it encodes them.
  void address.bytes
  return address
}

/** IP address of a multiaddr, or undefined for names, memory and relays. */
export function ipOf(address: Multiaddr): string | undefined {
  const parts = address.getComponents()
  if (parts.some(part => part.name === 'p2p-circuit')) return undefined
  return parts.find(part => part.name === 'ip4' || part.name === 'ip6')?.value
}

/** IP address of the machine that is dialled: of a relayed address that of the relay. */
export function dialledIp(address: Multiaddr): string | undefined {
  return address.getComponents().find(({ name }) => name === 'ip4' || name === 'ip6')?.value
}

/** Whether it leads over a relay. */
export function isCircuit(address: Multiaddr): boolean {
  return address.getComponents().some(({ name }) => name === 'p2p-circuit')
}

/** Whether it is one end of a path between two routers, which nobody can dial. */
export function isPunchedPath(address: Multiaddr): boolean {
  return address.getComponents().some(({ name }) => PATH_SUFFIXES.includes(name))
}

/** Whether the connection was made through HyperDHT. */
export function isFromRendezvous(address: Multiaddr): boolean {
  return address.getComponents().some(({ name }) => name === 'hyperdht')
}

/** Also for a circuit whose relay is reached that way. */
export function isWebSocket(address: Multiaddr): boolean {
  return address.getComponents().some(({ name }) => name === 'ws' || name === 'wss')
}

export function isSecureWebSocket(address: Multiaddr): boolean {
  return /\/tcp\/\d+\/(wss|tls\/ws)(\/|$)/.test(address.toString())
}

/** Whether the IP address of a connection says nothing about where its peer is: behind a reverse proxy, every peer is 127.0.0.1. */
export function isNeverLocal(address: Multiaddr): boolean {
  return isFromRendezvous(address) || isWebSocket(address)
}

/** Whether anybody can dial it without a relay. */
export function isPublicDirectAddress(address: Multiaddr): boolean {
  return scopeOf(address) === 'public' && !isCircuit(address)
}

/** Whether it begins with the name of an interface, and so has sense on one machine only. */
export function hasZone(address: Multiaddr): boolean {
  return address.getComponents()[0]?.name === 'ip6zone'
}

export function scopeOf(address: Multiaddr): AddressScope {
  if (address.getComponents()[0]?.name === 'memory') return 'memory'
  const ip = dialledIp(address)
  return ip === undefined ? 'public' : scopeOfIp(ip)
}

export function scopeOfIp(ip: string): Exclude<AddressScope, 'memory'> {
  const family = isIPv4(ip) ? 'ipv4' : 'ipv6'
  if (LOOPBACK.check(ip, family)) return 'loopback'
  return PRIVATE.check(ip, family) ? 'private' : 'public'
}

/** `203.0.113` of an IPv4 address, `2001:db8:1` of an IPv6 address. */
export function subnetPrefixOf(ip: string): string {
  if (!ip.includes(':')) return ip.split('.').slice(0, IPV4_GROUP_PARTS).join('.')
  const [head = '', tail] = ip.toLowerCase().split('::')
  const parts = head === '' ? [] : head.split(':')
  const missing = tail === undefined ? 0 : 8 - parts.length - (tail === '' ? 0 : tail.split(':').length)
  const all = [...parts, ...Array<string>(Math.max(0, missing)).fill('0'), ...(tail ?? '').split(':')]
  return all
    .slice(0, IPV6_GROUP_PARTS)
    .map(part => part.replace(/^0+(?=.)/, ''))
    .join(':')
}

export type Interface = NetworkInterfaceInfo & { name: string }

/**
 * Whether what is behind an interface is a LAN of ours. What comes through a tunnel is elsewhere, whatever its network is
 * called.
 */
export function isLan({ address, internal, mac }: Interface): boolean {
  return internal || (mac !== NO_HARDWARE && !CARRIER.check(address))
}

/** What an IPv6 link-local address needs after its `%` on this machine: systems other than Windows take the name. */
export function zoneOf(own: Interface): string {
  return process.platform === 'win32' ? `${own.scopeid}` : own.name
}

export function isLinkLocal(ip: string): boolean {
  return LINK_LOCAL.check(ip, isIPv4(ip) ? 'ipv4' : 'ipv6')
}

/** Addresses of this machine, at most INTERFACES_AGE_MS old. */
export const interfaces = brieflyCached(systemClock, INTERFACES_AGE_MS, (): Interface[] =>
  Object.entries(networkInterfaces()).flatMap(([name, list = []]) => list.map(i => ({ ...i, name })))
)

/** Of this machine's interfaces: building one costs more than checking a hundred addresses. */
const SUBNETS = new Map<string, BlockList>()
const MAX_SUBNETS = 256

/** Interfaces in whose network `ip` is. */
function interfacesTo(ip: string, own: readonly Interface[]): Interface[] {
  const family = isIPv4(ip) ? 'ipv4' : 'ipv6'
  return own.filter(({ cidr, family: its }) => {
    if (cidr === null || its.toLowerCase() !== family) return false
    const subnet = SUBNETS.get(cidr) ?? blockList([cidr])
    setMostRecent(SUBNETS, cidr, subnet, MAX_SUBNETS)
    return subnet.check(ip, family)
  })
}

/**
 * Whether `ip` is on this machine or on a LAN that it is on. A private address alone does not say so: 10.x may lie behind a
 * VPN or a router.
 */
export function isOnOurLan(ip: string, own: readonly Interface[] = interfaces()): boolean {
  return interfacesTo(ip, own).some(it => it.address === ip || isLan(it))
}

/** Whether `ip` is in a network of one of these interfaces. */
export function isInNetworkOf(ip: string, own: readonly Interface[]): boolean {
  return interfacesTo(ip, own).length > 0
}

/** On this machine, or on a LAN that it is on. */
export function isNear(address: Multiaddr): boolean {
  if (scopeOf(address) === 'memory') return true
  const ip = ipOf(address)
  return ip !== undefined && !isNeverLocal(address) && isOnOurLan(ip)
}

/** Public addresses dial from anywhere; private and loopback ones only where an interface of ours is in their range. */
export function isDialable(address: Multiaddr): boolean {
  const reach = scopeOf(address)
  if (reach === 'public' || reach === 'memory') return true
  return isInNetworkOf(dialledIp(address) as string, interfaces())
}
