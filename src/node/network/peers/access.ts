/**
 * The access policy: which peers may connect, fetch, store and relay. Quotas and the roles of accounts are
 * decided elsewhere.
 *
 * It is checked for each new connection, new stream and requested cid. The connection check covers gossip,
 * the DHT and the relay, whose protocols libp2p registers itself.
 */

import type { PeerKey } from '../../../base/ports.ts'
import { PROTOCOL_IDS } from '../../../wire/protocol-ids.ts'
import type { Audience, Block } from '../../api/api.ts'
import type { Membership } from '../group/membership.ts'
import type { Blocklist } from './blocklist.ts'
import type { JoinedNetworks } from './joined-networks.ts'
import type { LanTrust, LocalNetwork } from './lan-trust.ts'
import type { OutdatedPeers } from './outdated-peers.ts'
import { StrikeList } from './strike-list.ts'

/** Where one connection comes from. */
export interface ConnectionLocation {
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
  isStranger: boolean
  /** Undefined for a peer that is not on a local network. */
  lan: 'trusted' | 'untrusted' | undefined
}

export function allows(audience: Audience, { peer, isBlocked, isStranger, lan }: PeerTrust): boolean {
  if (isBlocked) return false
  if (audience === 'all') return !isStranger
  return audience === 'lan' ? lan === 'trusted' : audience.includes(peer)
}

const { send, file, have, library, restricted, follow, replicas, replicasWithList } = PROTOCOL_IDS
/** The servers of these protocols check the audience of whatever they return. */
const SERVED_TO_STRANGERS = [send, file, have, library, restricted, follow, replicas, replicasWithList]
/** These protocols reach one peer through its relay, and then find a direct path to it. */
const ROUTING = [
  '/libp2p/circuit/relay/0.2.0/hop',
  PROTOCOL_IDS.call,
  PROTOCOL_IDS.punch,
  PROTOCOL_IDS.direct
]
const OPEN_TO_STRANGERS = {
  inbound: new Set<string>(SERVED_TO_STRANGERS),
  outbound: new Set<string>([...SERVED_TO_STRANGERS, ...ROUTING])
}

/** Every protocol that is not listed here is closed to strangers, including those of an embedding program. */
export function isOpenToStrangers(protocol: string, direction: 'inbound' | 'outbound'): boolean {
  return OPEN_TO_STRANGERS[direction].has(protocol)
}

export interface AccessPorts {
  blocks: Blocklist
  lan: LanTrust
  joined: JoinedNetworks
  outdated: OutdatedPeers
  /** False in a group and for a temporary node. */
  hasStrangers: boolean
  /** The group membership. Undefined in the open network. */
  group?: Pick<Membership, 'isMember' | 'isRemoved' | 'onChange'> | undefined
  /** Returns the origins of the peer's open connections. */
  locationsOf(peer: PeerKey): ConnectionLocation[]
  runsP2pnode(peer: PeerKey): boolean
  /** Returns the time on the clock used to expire strikes (protocol violations), in ms. */
  now(): number
}

export class AccessPolicy {
  readonly blocks: Blocklist
  readonly lan: LanTrust
  readonly strikes = new StrikeList()
  readonly joined: JoinedNetworks
  readonly outdated: OutdatedPeers
  readonly hasStrangers: boolean
  /** The connected peers that do not belong to this node's network, or have not been judged yet. */
  readonly strangers = new Set<PeerKey>()
  /** The peers in `--pledge-for`. */
  readonly pledgedFor = new Set<PeerKey>()
  /** Peers that the owner has disconnected and has not reconnected since. */
  readonly disconnected = new Set<PeerKey>()
  readonly #ports: AccessPorts
  readonly #verdictListeners: Array<() => void> = []

  constructor(ports: AccessPorts) {
    this.#ports = ports
    this.blocks = ports.blocks
    this.lan = ports.lan
    this.joined = ports.joined
    this.outdated = ports.outdated
    this.hasStrangers = ports.hasStrangers
  }

  /** Whether public peers can belong to this node's network. */
  get admitsPublicPeers(): boolean {
    return !this.hasStrangers || this.joined.isOnInternet
  }

  /** Whether the owner named a peer with `--bootstrap`, `connect` or an invitation. */
  isNamed(peer: PeerKey): boolean {
    return this.joined.isNamed(peer)
  }

  readonly isStranger = (peer: PeerKey): boolean => this.strangers.has(peer)

  trustOf(peer: PeerKey): PeerTrust {
    const local = this.#ports
      .locationsOf(peer)
      .filter(({ networks }) => networks === 'this-machine' || networks.length > 0)
    const isTrusted = local.some(
      ({ ip, networks }) =>
        networks === 'this-machine' || networks.every(network => this.lan.isTrusted(network, ip))
    )
    return {
      peer,
      isBlocked: this.isBlocked(peer) || !this.isAdmitted(peer),
      isStranger: this.isStranger(peer),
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
    const { isBlocked, isStranger, lan } = this.trustOf(peer)
    const isChosen = this.isNamed(peer) || this.pledgedFor.has(peer)
    return (
      !isBlocked && (isChosen || (!isStranger && (lan !== 'untrusted' || this.#ports.group !== undefined)))
    )
  }

  /** Whether a peer's report is enough for this node to dial a private address in another subnet. */
  mayVouchForAddresses(peer: PeerKey): boolean {
    return this.#ports.group?.isMember(peer) ?? this.isNamed(peer)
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
    return (
      this.mayConnect(peer) &&
      this.isAdmitted(peer) &&
      !this.isStranger(peer) &&
      this.#ports.runsP2pnode(peer)
    )
  }

  /**
   * Registers a listener for changes to the blocklist, LAN trust, strangers or group removals, so that running work can
   * be rechecked.
   */
  onChange(listener: (block?: Block) => void): void {
    this.blocks.onChange(listener)
    this.lan.onChange(listener)
    this.#ports.group?.onChange(change => change === 'removals' && listener())
    this.#verdictListeners.push(listener)
  }

  /** Called when a connected peer has become a stranger, or is no longer one. */
  onVerdictReversed(): void {
    for (const listener of this.#verdictListeners) listener()
  }
}
