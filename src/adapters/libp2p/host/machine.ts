/**
 * The network hardware that a node uses: this computer's, or that of a test network, and possibly only some
 * of its adapters.
 */
import { createSocket } from 'node:dgram'
import { Socket } from 'node:net'
import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { TCP } from '@multiformats/multiaddr-matcher'
import type { Hardware } from '../../os/hardware.ts'
import { type InterfaceAddress, interfaceAddresses, ipOf, isInNetworkOf, scopeOfIp } from './addresses.ts'
import { readArpTable, solicitArp } from './arp-table.ts'
import { defaultGateways } from './default-route.ts'

const THIS_COMPUTER: Hardware = {
  get platform() {
    return process.platform
  },
  interfaces: interfaceAddresses,
  defaultGateways,
  readArpTable,
  solicitArp,
  createSocket
}

export class Machine {
  readonly hardware: Hardware
  /** The names of the chosen adapters. Empty if all are permitted. */
  readonly chosen: readonly string[]

  constructor(chosen: readonly string[] = [], hardware: Hardware = THIS_COMPUTER) {
    this.chosen = chosen
    this.hardware = hardware
  }

  /** Returns the current addresses of the permitted adapters, which always include loopback. */
  interfaces(): InterfaceAddress[] {
    const all = this.hardware.interfaces()
    return this.chosen.length === 0 ? all : all.filter(own => this.#isPermitted(own))
  }

  /** Returns every adapter that has an address. */
  adapters(): Array<{ name: string; addresses: string[]; isUsed: boolean }> {
    return Array.from(
      Map.groupBy(this.hardware.interfaces(), ({ name }) => name),
      ([name, all]) => ({
        name,
        addresses: all.map(({ address }) => address),
        isUsed: all.some(own => this.#isPermitted(own))
      })
    )
  }

  /**
   * Whether the address names an IP that no adapter has at present. Loopback and wildcard addresses always
   * exist.
   */
  lacks(address: Multiaddr): boolean {
    const ip = ipOf(address)
    if (ip === undefined || this.hardware.interfaces().some(own => own.address === ip)) return false
    return scopeOfIp(ip) !== 'loopback'
  }

  /** Whether the address is an excluded adapter's own, or only in the subnet of such an adapter. */
  isExcluded(address: Multiaddr): boolean {
    const ip = ipOf(address)
    if (ip === undefined || this.chosen.length === 0) return false

    const excluded = this.hardware.interfaces().filter(own => !this.#isPermitted(own))
    if (this.#isPermittedIp(ip)) return false
    if (excluded.some(own => own.address === ip)) return true
    return isInNetworkOf(ip, excluded) && !isInNetworkOf(ip, this.interfaces())
  }

  /**
   * Whether a direct connection uses an excluded adapter. An unknown local address may be such an adapter's
   * new one. A TCP connection that does not reveal its local address is refused too.
   */
  refuses(connection: MultiaddrConnection): boolean {
    if (this.chosen.length === 0) return false

    const localIp = localIpOf(connection)
    const isPermitted =
      localIp === undefined ? !TCP.exactMatch(connection.remoteAddr) : this.#isPermittedIp(localIp)
    return !isPermitted || this.isExcluded(connection.remoteAddr)
  }

  gater(): ConnectionGater {
    if (this.chosen.length === 0) return {}

    const isRefused = (_peer: unknown, connection: MultiaddrConnection): boolean => this.refuses(connection)
    return {
      denyDialMultiaddr: address => this.isExcluded(address),
      denyInboundConnection: connection => this.refuses(connection),
      denyOutboundConnection: isRefused,
      // libp2p skips the check above if the dialled address has no PeerId.
      denyOutboundEncryptedConnection: isRefused,
      denyOutboundUpgradedConnection: isRefused
    }
  }

  #isPermitted({ name, internal }: InterfaceAddress): boolean {
    return this.chosen.length === 0 || internal || this.chosen.includes(name)
  }

  #isPermittedIp(ip: string): boolean {
    return scopeOfIp(ip) === 'loopback' || this.interfaces().some(({ address }) => address === ip)
  }
}

/**
 * Returns the local address of a connection that has a socket of its own, or that states the address as
 * `localIp`.
 */
export function localIpOf(connection: MultiaddrConnection): string | undefined {
  const { socket, localIp } = connection as { socket?: unknown; localIp?: string | undefined }
  const address = socket instanceof Socket ? socket.localAddress : localIp
  return address?.replace(/^::ffff:(?=\d+\.)|%.*/g, '')
}
