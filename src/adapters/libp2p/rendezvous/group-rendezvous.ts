/**
 * Keeps this node connected to group members in other networks, while the group's Internet option is on.
 */
import type { Connection, Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { PeerKey } from '../../../base/ports.ts'
import { type Problem, reasonOf } from '../../../base/reasons.ts'
import { MIN_NEIGHBOURS } from '../../../node/network/discovery/overlay-plan.ts'
import type { Roster } from '../../../node/network/group/roster.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { isCircuit, isFromRendezvous, isHolePunched, isLocalAddress } from '../host/addresses.ts'
import type { DhtKey } from './dht-node.ts'
import { Rendezvous, type RendezvousOptions } from './rendezvous.ts'

/**
 * Maximum dial backoff for a member that is presumed offline, and for a member that is needed and online, in
 * ms.
 */
const OFFLINE_BACKOFF_MS = 5 * 60_000
const ONLINE_BACKOFF_MS = 5_000
const MAX_DIALS = 16
const LAN_DIAL_MS = 5_000

export interface GroupRendezvousOptions extends RendezvousOptions {
  host: Libp2p
  topic: Uint8Array
  roster: Pick<Roster, 'peerWithDhtKey' | 'dhtKeyOf' | 'isOnline'>
  /**
   * Returns false for a peer that the user has removed, blocked or disconnected.
   *
   * @param peer - undefined for an unknown key
   */
  mayDial(peer: PeerKey | undefined): boolean
}

export class GroupRendezvous implements AsyncDisposable {
  readonly #options: GroupRendezvousOptions
  readonly #rendezvous: Rendezvous
  readonly #triedOnLan = new WeakSet<Connection>()
  readonly #running: Promise<void>

  /**
   * Starts announcing immediately.
   *
   * @throws the errors of the `Rendezvous` constructor
   */
  constructor(options: GroupRendezvousOptions) {
    this.#options = options
    this.#rendezvous = new Rendezvous(options)
    const { closeSignal: signal } = this.#rendezvous
    options.host.addEventListener('connection:open', ({ detail }) => this.#preferTcp(detail), { signal })
    options.host.addEventListener('peer:disconnect', () => this.#rendezvous.scheduleAnnounce(), { signal })
    this.#running = this.#rendezvous.keepAnnounced(options.topic, {
      onKeyDiscovered: key => this.#onKey(key)
    })
  }

  /** Why the last DHT announcement failed. */
  get problem(): Problem | undefined {
    return this.#rendezvous.problem
  }

  get key(): DhtKey {
    return this.#rendezvous.dht.key
  }

  /** Dials a member through the DHT. Returns undefined if the peer has no known key or may not be dialled. */
  dial(peer: PeerKey): Promise<Connection> | undefined {
    const { roster, mayDial } = this.#options
    const key = roster.dhtKeyOf(peer)
    if (key === undefined || !mayDial(peer)) return undefined
    const isPromising = roster.isOnline(peer) && !this.#hasRandomPorts(key)
    return this.#rendezvous.dial(key, {
      peer,
      maxBackoffMs: isPromising ? ONLINE_BACKOFF_MS : OFFLINE_BACKOFF_MS
    })
  }

  /**
   * Returns the unconnected members whose last dial failed because both sides are behind symmetric NAT. An
   * element is undefined if the dialled DHT key belongs to no known member.
   */
  unreachableMembers(): Array<PeerKey | undefined> {
    const { host, roster } = this.#options
    return this.#rendezvous.failedKeys
      .filter(key => this.#hasRandomPorts(key))
      .map(key => roster.peerWithDhtKey(key))
      .filter(peer => peer === undefined || host.getConnections(peerIdFromString(peer)).length === 0)
  }

  /**
   * Forgets dial failures and announces again. Called when this node has a new address, which makes earlier
   * failures irrelevant.
   */
  retry(): void {
    this.#rendezvous.retry()
  }

  /**
   * Dials a member discovered on the LAN that is connected only through the DHT, because only a TCP
   * connection makes it a local peer. Never rejects.
   */
  async onLanPeer(peer: PeerKey, addresses: Multiaddr[]): Promise<void> {
    const { host, onDebug } = this.#options
    const [first, ...others] = host.getConnections(peerIdFromString(peer))
    if (first === undefined || this.#triedOnLan.has(first)) return
    if (![first, ...others].every(({ remoteAddr }) => isFromRendezvous(remoteAddr))) return
    this.#triedOnLan.add(first)
    using limit = timeLimit(systemClock, LAN_DIAL_MS, this.#rendezvous.closeSignal)
    await host
      .dial(addresses, { force: true, signal: limit.signal })
      .catch(error => onDebug(error, `dialing ${peer} on the LAN`))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#rendezvous[Symbol.asyncDispose]()
    await this.#running
  }

  /** @returns whether a connection to the peer with this DHT key is still wanted */
  #onKey(key: DhtKey): boolean {
    const { host, roster, mayDial } = this.#options
    const busy = this.#rendezvous.connectedOrDiallingKeys
    const peer = roster.peerWithDhtKey(key)
    const direct = host.getConnections().filter(({ remoteAddr }) => !isCircuit(remoteAddr))
    if (!mayDial(peer) || direct.some(({ remotePeer }) => String(remotePeer) === peer)) return false
    // Neighbours on the LAN do not count towards `MIN_NEIGHBOURS`, because two large LANs must still connect
    // to each other.
    if (direct.filter(({ remoteAddr }) => !isLocalAddress(remoteAddr)).length >= MIN_NEIGHBOURS) return false
    if (busy.has(key) || busy.size >= MAX_DIALS) return true
    // `dial` logs its failure.
    this.#rendezvous.dial(key, { maxBackoffMs: OFFLINE_BACKOFF_MS }).catch(() => undefined)
    return true
  }

  #hasRandomPorts(key: DhtKey): boolean {
    return reasonOf(this.#rendezvous.failureOf(key)) === 'random-ports'
  }

  /** Closes a peer's DHT connections once it has a connection that is neither hole-punched nor relayed. */
  #preferTcp({ remotePeer }: Connection): void {
    const { host, onDebug } = this.#options
    const open = host.getConnections(remotePeer).filter(({ status }) => status === 'open')
    if (open.every(({ remoteAddr }) => isHolePunched(remoteAddr) || isCircuit(remoteAddr))) return
    for (const connection of open.filter(({ remoteAddr }) => isFromRendezvous(remoteAddr)))
      connection.close().catch(error => onDebug(error, 'closing a connection through the DHT'))
  }
}
