import { isIPv4 } from 'node:net'
import type { Multiaddr } from '@multiformats/multiaddr'
import { ipOf, subnetPrefixOf } from './addresses.ts'

/** What a peer cannot multiply for free: its IPv4 address, or its IPv6 /48. Empty for a circuit, and in memory. */
export function networkOfAddress(address: Multiaddr): string {
  const ip = ipOf(address)
  return ip === undefined ? '' : isIPv4(ip) ? ip : subnetPrefixOf(ip)
}
