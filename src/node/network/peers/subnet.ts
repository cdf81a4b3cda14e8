/**
 * IP subnets in CIDR notation.
 */
import { BlockList, isIP, isIPv4, SocketAddress } from 'node:net'

/**
 * Returns the canonical form of a subnet, without host bits. A single address counts as a subnet. Undefined
 * for any other text.
 */
export function parseSubnet(text: string): string | undefined {
  const [, ip = '', length] = /^([\d.]+|[\da-f:]+)(?:\/(\d{1,3}))?$/i.exec(text) ?? []
  if (isIP(ip) === 0) return undefined
  const [parts, width] = isIPv4(ip) ? [ip.split('.').map(Number), 8] : [groupsOf(ip), 16]
  const prefix = Number(length ?? parts.length * width)
  if (prefix > parts.length * width) return undefined
  const masked = parts.map((part, i) => part - (part % 2 ** Math.max(0, (i + 1) * width - prefix)))
  if (isIPv4(ip)) return `${masked.join('.')}/${prefix}`
  const address = masked.map(part => part.toString(16)).join(':')
  return `${new SocketAddress({ address, family: 'ipv6' }).address}/${prefix}`
}

/**
 * Returns a predicate that checks whether an address is in any of the subnets.
 *
 * @param subnets - in the form that `parseSubnet` returns
 */
export function inSubnets(subnets: readonly string[]): (ip: string) => boolean {
  // A single list for both families would also match IPv4 addresses against ::/0.
  const lists = { ipv4: new BlockList(), ipv6: new BlockList() }
  for (const subnet of subnets) {
    const [ip = '', prefix] = subnet.split('/')
    lists[familyOf(ip)].addSubnet(ip, Number(prefix), familyOf(ip))
  }
  return ip =>
    subnets.length > 0 &&
    (lists.ipv4.check(ip, familyOf(ip)) || (!isIPv4(ip) && lists.ipv6.check(ip, 'ipv6')))
}

export function containsSubnet(outer: string, inner: string): boolean {
  const [ip, innerPrefix] = inner.split('/')
  const prefix = outer.split('/')[1]
  return Number(prefix) <= Number(innerPrefix) && parseSubnet(`${ip}/${prefix}`) === outer
}

function familyOf(ip: string): 'ipv4' | 'ipv6' {
  return isIPv4(ip) ? 'ipv4' : 'ipv6'
}

function groupsOf(ipv6: string): number[] {
  const [head = [], tail = []] = ipv6.split('::').map(side => (side === '' ? [] : side.split(':')))
  const zeros = Array<string>(8 - head.length - tail.length).fill('0')
  return [...head, ...zeros, ...tail].map(group => Number.parseInt(group, 16))
}
