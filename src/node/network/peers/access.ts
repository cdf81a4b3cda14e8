/**
 * The access policy: which peers may connect, fetch, store and relay. Quotas and the roles of accounts are
 * decided elsewhere.
 */

import type { PeerKey } from '../../../base/ports.ts'
import type { Audience, Block } from '../../api/api.ts'
import type { Membership } from '../group/membership.ts'
import type { Blocklist } from './blocklist.ts'
import type { LanTrust, LocalNetwork } from './lan-trust.ts'
import { StrikeList } from './strike-list.ts'

/** Where one connection comes from. */
export interface ConnectionOrigin {
  /** The remote IP address. Undefined for a relayed connection. */
  ip: string | undefined
  /**
   * The local networks that `ip` belongs to: none if it is not a local address, and several if it is
   * ambiguous.
   */
  networks: 'this-machine' | LocalNetwork[]
}

export interface PeerTrust {
  peer: PeerKey
  isBlocked: boolean
  /** Undefined for a peer that is not on a local network. */
  lan: 'trusted' | 'untrusted' | undefined
}

export function allows(audience: Audience, { peer, isBlocked, lan }: PeerTrust): boolean {
  if (isBlocked) return false
  return audience === 'all' || (audience === 'lan' ? lan === 'trusted' : audience.includes(peer))
}

export interface AccessPorts {
  blocks: Blocklist
  lan: LanTrust
  /** The group membership. Undefined in the open network. */
  group?: Pick<Membership, 'isMember' | 'isRemoved' | 'onChange'> | undefined
  /** Returns the origins of the peer's open connections. */
  originsOf(peer: PeerKey): ConnectionOrigin[]
  runsP2pnode(peer: PeerKey): boolean
  /** Returns the time on the clock used to expire strikes (protocol violations), in ms. */
  now(): number
}

export class AccessPolicy {
  readonly blocks: Blocklist
  readonly lan: LanTrust
  readonly strikes = new StrikeList()
  /** Peers that the owner named with `--bootstrap`, `connect` or an invitation. */
  readonly named = new Set<PeerKey>()
  /** The peers in `--pledge-for`. */
  readonly pledgedFor = new Set<PeerKey>()
  /** Peers that the owner has disconnected and has not reconnected since. */
  readonly disconnected = new Set<PeerKey>()
  readonly #ports: AccessPorts

  constructor(ports: AccessPorts) {
    this.#ports = ports
    this.blocks = ports.blocks
    this.lan = ports.lan
  }

  trustOf(peer: PeerKey): PeerTrust {
    const local = this.#ports
      .originsOf(peer)
      .filter(({ networks }) => networks === 'this-machine' || networks.length > 0)
    const isTrusted = local.some(
      ({ ip, networks }) =>
        networks === 'this-machine' || networks.every(network => this.lan.isTrusted(network, ip))
    )
    return {
      peer,
      isBlocked: this.isBlocked(peer) || !this.isAdmitted(peer),
      lan: isTrusted ? 'trusted' : local.length > 0 ? 'untrusted' : undefined
    }
  }

  allows(audience: Audience, peer: PeerKey): boolean {
    return allows(audience, this.trustOf(peer))
  }

  /** @param id - a PeerId or a cid */
  isBlocked(id: string): boolean {
    return this.blocks.has(id)
  }

  /** Whether a provider entry is omitted from searches and lists, regardless of which peer reported it. */
  isHidden({ provider, cid }: { provider: PeerKey; cid: string }): boolean {
    return this.#ports.group?.isRemoved(provider) === true || this.isBlocked(provider) || this.isBlocked(cid)
  }

  mayConnect(peer: PeerKey, ip?: string): boolean {
    if (ip !== undefined && this.blocks.hasIp(ip)) return false
    return !this.isBlocked(peer) && !this.strikes.isBanned(peer, this.#ports.now())
  }

  /**
   * Whether a peer is admitted to the network. A group admits only its members; the open network admits every
   * peer.
   */
  isAdmitted(peer: PeerKey): boolean {
    return this.#ports.group?.isMember(peer) ?? true
  }

  /**
   * Whether a peer may use `--pledge` storage without being listed in `--pledge-for`: a member of the group
   * or, in the open network, a peer on a trusted LAN.
   */
  mayUseStorage(peer: PeerKey): boolean {
    return this.allows(this.#ports.group === undefined ? 'lan' : 'all', peer)
  }

  /** Whether a peer may be chosen to hold replicas. */
  mayHoldReplicas(peer: PeerKey): boolean {
    const { isBlocked, lan } = this.trustOf(peer)
    const isChosen = this.named.has(peer) || this.pledgedFor.has(peer)
    return !isBlocked && (lan !== 'untrusted' || this.#ports.group !== undefined || isChosen)
  }

  /** Whether a peer's report is enough for this node to dial a private address in another subnet. */
  mayVouchForAddresses(peer: PeerKey): boolean {
    return this.#ports.group?.isMember(peer) ?? this.named.has(peer)
  }

  /**
   * Whether a send to or from this peer may disclose its receivers to each other: in a group, or on any local
   * network.
   */
  allowsIntroductions(peer: PeerKey): boolean {
    const { isBlocked, lan } = this.trustOf(peer)
    return !isBlocked && (lan !== undefined || this.#ports.group !== undefined)
  }

  mayRelay(peer: PeerKey): boolean {
    return this.mayConnect(peer) && this.isAdmitted(peer) && this.#ports.runsP2pnode(peer)
  }

  /**
   * Registers a listener for changes to the blocklist, LAN trust or group removals, so that running work can
   * be rechecked.
   */
  onChange(listener: (block?: Block) => void): void {
    this.blocks.onChange(listener)
    this.lan.onChange(listener)
    this.#ports.group?.onChange(change => change === 'removals' && listener())
  }
}
