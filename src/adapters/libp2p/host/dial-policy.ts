/**
 * Decides which addresses the host may dial, and which peers it refuses.
 */

import type { ConnectionGater, MultiaddrResolver, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { dnsaddrResolver } from 'libp2p'
import type { PeerKey } from '../../../base/ports.ts'
import type { AccessPolicy } from '../../../node/peers/access.ts'
import { dialledIp, ipOf, isCircuit, isDialable } from './addresses.ts'

/** The maximum number of explicitly allowed addresses; more than a user would enter. */
const MAX_EXPLICIT = 1_000

export class DialPolicy {
  readonly #dial: boolean
  readonly #access: AccessPolicy | undefined
  readonly #explicit = new Set<string>()
  readonly #relayed = new Set<{ peer: PeerKey }>()

  /** @param options.dial - if false, every libp2p module may dial only explicitly allowed addresses */
  constructor(options: { dial: boolean; access?: AccessPolicy }) {
    this.#dial = options.dial
    this.#access = options.access
  }

  /** Allows dials to an address that the user specified, regardless of its range. */
  allowUserSpecified(address: Multiaddr): void {
    if (this.#explicit.size < MAX_EXPLICIT) this.#explicit.add(endpointOf(address))
  }

  /**
   * Allows relayed dials to one peer until the result is disposed. A relay has few circuits, and the DHT and neighbour discovery
   * would otherwise use them all.
   */
  allowRelay(peer: PeerKey): Disposable {
    const permit = { peer }
    this.#relayed.add(permit)
    return { [Symbol.dispose]: () => void this.#relayed.delete(permit) }
  }

  /** Returns the `/dnsaddr` resolver. If a `/dnsaddr` is explicitly allowed, so are the addresses that it resolves to. */
  resolver(): MultiaddrResolver {
    return {
      canResolve: address => dnsaddrResolver.canResolve(address),
      resolve: async (address, options) => {
        const found = await dnsaddrResolver.resolve(address, options)
        if (this.#isExplicit(address)) for (const each of found) this.allowUserSpecified(each)
        return found
      }
    }
  }

  /** Returns the gater that libp2p consults before a dial, and again once the remote peer is authenticated. */
  gater(): ConnectionGater {
    const access = this.#access
    const isDenied = (id: PeerId, connection?: { remoteAddr: Multiaddr }): boolean =>
      access?.mayConnect(id.toString(), connection && ipOf(connection.remoteAddr)) === false
    const isUnwanted: typeof isDenied = (id, connection) =>
      isDenied(id, connection) || access?.disconnected.has(id.toString()) === true
    const isRefused: typeof isDenied = (id, connection) =>
      isDenied(id, connection) || access?.isAdmitted(id.toString()) === false
    return {
      denyDialMultiaddr: address => {
        if (this.isBlocked(address)) return true
        if (this.#isExplicit(address)) return false
        if (
          isCircuit(address) &&
          !this.#relayed.values().some(({ peer }) => peer === trailingPeerId(address))
        )
          return true
        return !this.#dial || !isDialable(address)
      },
      denyDialPeer: isUnwanted,
      denyInboundEncryptedConnection: isUnwanted,
      // The peer at an address without a PeerId is identified only after the handshake. Only the user supplies such addresses, so
      // a peer that the user has disconnected is allowed.
      denyOutboundEncryptedConnection: isDenied,
      // WebRTC connections skip the encrypters, so they are checked after the upgrade.
      denyInboundUpgradedConnection: isRefused,
      denyOutboundUpgradedConnection: isRefused
    }
  }

  /** Whether the host of `address` also appears in an address that the user specified. */
  hasUserSpecifiedHost(address: Multiaddr): boolean {
    const host = address.getComponents()[0]?.value
    return this.#explicit.values().some(allowed => allowed.split('/')[2] === host)
  }

  isBlocked(address: Multiaddr): boolean {
    const blocks = this.#access?.blocks
    return (
      blocks !== undefined &&
      (blocks.hasIp(dialledIp(address) ?? '') || blocks.has(trailingPeerId(address) ?? ''))
    )
  }

  #isExplicit(address: Multiaddr): boolean {
    return this.#explicit.has(endpointOf(address))
  }
}

/** Strips the PeerId from an address. A relayed address keeps it, because many peers share the address of a relay. */
function endpointOf(address: Multiaddr): string {
  if (isCircuit(address)) return address.toString()
  return address.toString().replace(/\/p2p\/[^/]+$/, '')
}

/** Returns the PeerId at the end of a multiaddr. */
export function trailingPeerId(address: Multiaddr): PeerKey | undefined {
  const last = address.getComponents().at(-1)
  return last?.name === 'p2p' ? last.value : undefined
}
