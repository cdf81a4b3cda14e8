/**
 * Finds the default gateways, and sorts this node's addresses so that those on a gateway's network come
 * first.
 */

import { readFile } from 'node:fs/promises'
import { isIPv4 } from 'node:net'
import type { Multiaddr } from '@multiformats/multiaddr'
import { run } from '../../os/programs.ts'
import { type InterfaceAddress, ipOf, isInNetworkOf, isTunnel, scopeOf } from './addresses.ts'

const NETSTAT_TIMEOUT_MS = 3_000
/** Gateway and metric of a default route in /proc/net/route. */
const LINUX_ROUTE = /^\S+\t00000000\t(?!00000000)([0-9A-F]{8})\t\w+\t\d+\t\d+\t(\d+)\t00000000/gm
/**
 * Gateway and metric of a default route in the output of netstat. macOS prints no metric, and lists the
 * preferred route first.
 */
const NETSTAT_ROUTE = /^\s*(?:default|0\.0\.0\.0\s+0\.0\.0\.0)\s+(\d+\.\d+\.\d+\.\d+)\s+(?:[\d.]+ +(\d+))?/gm

/**
 * Returns the IPv4 addresses of the default gateways, lowest metric first.
 *
 * @throws if the routing table cannot be read
 */
export async function defaultGateways(signal?: AbortSignal): Promise<string[]> {
  if (process.platform === 'linux')
    return parseDefaultGateways(await readFile('/proc/net/route', { encoding: 'utf8', signal }))
  const options = { timeout: NETSTAT_TIMEOUT_MS, windowsHide: true, signal }
  return parseDefaultGateways((await run('netstat', ['-rn'], options)).stdout)
}

/** @param table - /proc/net/route, or the output of `netstat -rn` on macOS and Windows */
export function parseDefaultGateways(table: string): string[] {
  const routes = [...table.matchAll(LINUX_ROUTE), ...table.matchAll(NETSTAT_ROUTE)]
  const metricOf = (route: RegExpExecArray): number => Number(route[2] ?? Number.MAX_SAFE_INTEGER)
  const gateways = routes.sort((a, b) => metricOf(a) - metricOf(b)).flatMap(route => route[1] ?? [])
  // Linux prints the address in host byte order, which is little-endian on the supported platforms.
  return gateways.map(each => (isIPv4(each) ? each : Buffer.from(each, 'hex').reverse().join('.')))
}

/**
 * Sorts addresses for display: the network of the first default gateway that is not a VPN's, then public and
 * relayed addresses, then other private ones such as bridges for virtual machines, then loopback.
 */
export function sortDefaultRouteFirst(
  addresses: readonly Multiaddr[],
  gateways: readonly string[],
  own: readonly InterfaceAddress[]
): Multiaddr[] {
  const direct = own.filter(it => !isTunnel(it))
  const gateway = gateways.find(ip => isInNetworkOf(ip, direct)) ?? gateways[0]
  const routed = own.filter(it => gateway !== undefined && isInNetworkOf(gateway, [it]))
  const rankOf = (address: Multiaddr): number =>
    routed.some(it => it.address === ipOf(address))
      ? 0
      : { public: 1, private: 2, loopback: 3, memory: 3 }[scopeOf(address)]
  return addresses.toSorted((a, b) => rankOf(a) - rankOf(b))
}
