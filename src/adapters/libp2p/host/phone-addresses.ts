/** Chooses the addresses at which a phone may reach this computer. Pure. */
import { type InterfaceAddress, ipOf, isLanInterface, parseAddress } from './addresses.ts'

/**
 * The usual names of adapters for VPNs, virtual machines and containers. They have hardware addresses, as
 * physical ones do.
 */
const VIRTUAL_NAME =
  /^(tap|tun|zt|ham\d|feth|docker|br-|virbr|veth|lx[cd]|podman|cni|bridge1\d\d)|vpn|virtual|vmnet|vbox|zerotier|hamachi/i
/**
 * The hardware address prefixes of the TAP and Cisco adapters on Windows, where they are named like physical
 * ones.
 */
const VIRTUAL_MAC = /^(00:ff|00:05:9a):/i

/**
 * Returns the IPv4 LAN addresses that the node listens on, with those of physical adapters first, or else the
 * loopback address.
 *
 * @param listening - the node's multiaddrs, in order of preference
 * @param permitted - the addresses of the permitted adapters
 */
export function phoneAddresses(
  listening: readonly string[],
  permitted: readonly InterfaceAddress[]
): string[] {
  const lan = permitted.filter(own => own.family === 'IPv4' && !own.internal && isLanInterface(own))
  const found = listening
    .map(text => ipOf(parseAddress(text)))
    .flatMap(ip => lan.find(({ address }) => address === ip) ?? [])
    .sort((a, b) => Number(isVirtual(a)) - Number(isVirtual(b)))

  return found.length === 0 ? ['127.0.0.1'] : [...new Set(found.map(({ address }) => address))]
}

function isVirtual({ name, mac }: InterfaceAddress): boolean {
  return VIRTUAL_NAME.test(name) || VIRTUAL_MAC.test(mac)
}
