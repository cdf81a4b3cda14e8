/**
 * Which addresses the host may dial, and which peers are kept out.
 */

import type { ConnectionGater, MultiaddrResolver, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import { dnsaddrResolver } from 'libp2p'
import type { PeerKey } from '../../../base/ports.ts'
import type { Access } from '../../../node/peers/access.ts'
import { dialledIp, ipOf, isCircuit, isDialable } from './addresses.ts'

/** Addresses named by the user; more than anybody types. */
const MAX_NAMED = 1_000

export class DialPolicy {
  readonly #dial: boolean
  readonly #access: Access | undefined
  readonly #named = new Set<string>()
  readonly #relayed = new Set<{ peer: PeerKey }>()

  /**
   * @param options.dial - false allows only named addresses, whatever module of the library wants to dial
   */
  constructor(options: { dial: boolean; access?: Access }) {
    this.#dial = options.dial
    this.#access = options.access
  }

  /** The user typed this address: it is dialled whatever its range. */
  name(address: Multiaddr): void {
    if (this.#named.size < MAX_NAMED) this.#named.add(placeOf(address))
  }

  /**
   * Allows dials of one peer over relays until it is disposed of. A relay has few circuits, and the DHT and the search for
   * neighbours would take them all.
   */
  allowRelay(peer: PeerKey): Disposable {
    const permit = { peer }
    this.#relayed.add(permit)
    return { [Symbol.dispose]: () => void this.#relayed.delete(permit) }
  }

  /** What libp2p asks for the addresses behind a `/dnsaddr`: who names that names them. */
  resolver(): MultiaddrResolver {
    return {
      canResolve: address => dnsaddrResolver.canResolve(address),
      resolve: async (address, options) => {
        const found = await dnsaddrResolver.resolve(address, options)
        if (this.#isNamed(address)) for (const each of found) this.name(each)
        return found
      }
    }
  }

  /** What libp2p asks before it dials, and when it knows who is at the other end. */
  gater(): ConnectionGater {
    const access = this.#access
    const isOut = (id: PeerId, connection?: { remoteAddr: Multiaddr }): boolean =>
      access?.mayConnect(id.toString(), connection && ipOf(connection.remoteAddr)) === false
    const isUnwanted: typeof isOut = (id, connection) =>
      isOut(id, connection) || access?.shunned.has(id.toString()) === true
    const isRefused: typeof isOut = (id, connection) =>
      isOut(id, connection) || access?.isAdmitted(id.toString()) === false
    return {
      denyDialMultiaddr: address => {
        if (this.isBlocked(address)) return true
        if (this.#isNamed(address)) return false
        if (isCircuit(address) && !this.#relayed.values().some(({ peer }) => peer === peerAtEnd(address)))
          return true
        return !this.#dial || !isDialable(address)
      },
      denyDialPeer: isUnwanted,
      denyInboundEncryptedConnection: isUnwanted,
      // Who is at an address without a PeerId shows only now, and nobody but the user names such.
      denyOutboundEncryptedConnection: isOut,
      // WebRTC skips the encrypters.
      denyInboundUpgradedConnection: isRefused,
      denyOutboundUpgradedConnection: isRefused
    }
  }

  /** Whether the user has typed an address with the same host. */
  hasNamedHost(address: Multiaddr): boolean {
    const host = address.getComponents()[0]?.value
    return this.#named.values().some(named => named.split('/')[2] === host)
  }

  isBlocked(address: Multiaddr): boolean {
    const blocks = this.#access?.blocks
    return (
      blocks !== undefined && (blocks.hasIp(dialledIp(address) ?? '') || blocks.has(peerAtEnd(address) ?? ''))
    )
  }

  #isNamed(address: Multiaddr): boolean {
    return this.#named.has(placeOf(address))
  }
}

/** Many peers share the address of a relay, so there the PeerId stays. */
function placeOf(address: Multiaddr): string {
  if (isCircuit(address)) return address.toString()
  return address.toString().replace(/\/p2p\/[^/]+$/, '')
}

/** PeerId at the end of a multiaddr. */
export function peerAtEnd(address: Multiaddr): PeerKey | undefined {
  const last = address.getComponents().at(-1)
  return last?.name === 'p2p' ? last.value : undefined
}
