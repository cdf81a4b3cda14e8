import { isIPv4 } from 'node:net'
import type { Multiaddr } from '@multiformats/multiaddr'
import { ipOf, subnetPrefixOf } from './addresses.ts'

/**
 * Returns the key for per-network limits, which a peer cannot cheaply vary: its IPv4 address or its IPv6 /48.
 * Empty for relayed and in-memory addresses.
 */
export function networkOfAddress(address: Multiaddr): string {
  const ip = ipOf(address)
  return ip === undefined ? '' : isIPv4(ip) ? ip : subnetPrefixOf(ip)
}
