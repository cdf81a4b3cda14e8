/**
 * What a node has joined besides its trusted LANs: named peers and their networks, former neighbours, and the
 * Internet. These are the facts for `verdictOn`.
 */
import { isDeepStrictEqual } from 'node:util'
import type { PeerKey } from '../../../base/ports.ts'
import { conflictError } from '../../api/errors.ts'
import type { Arrival, ConnectionFacts, OwnFacts } from './boundary.ts'
import { hasRouter, type LanTrust, type LocalNetwork } from './lan-trust.ts'
import { containsSubnet } from './subnet.ts'

export const MAX_REMEMBERED_NEIGHBOURS = 1_000
/** Ends the count of nodes that name one another after their way to the Internet has gone, as in RIP. */
export const MAX_INTERNET_HOPS = 15
/** The limit on peers that `connect` has named; far more than a user enters. */
const MAX_NAMED_PEERS = 1_000

export interface NamedPeer {
  /** The multiaddr that the user gave. */
  address: string
  /** Undefined until an address without a PeerId has been reached. */
  peer?: PeerKey | undefined
  /** The peer's last nickname, by which `disconnect` takes it while it is offline. */
  nickname?: string | undefined
  /** The IP address that `address` leads to. */
  ip?: string | undefined
  isPublic: boolean
  /** The hardware address of the router behind which a private bootstrap address led to this peer. */
  router?: string | undefined
  /** `connect` lasts until `disconnect`, and `bootstrap` while its setting has the address. */
  by: 'bootstrap' | 'connect'
}

export interface SavedBoundary {
  named: NamedPeer[]
  /** Oldest first. For an inherited neighbour, `subnet` is only its own address. */
  neighbours: Array<{ peer: PeerKey; subnet: string; isInherited?: boolean | undefined }>
  /** Whether the node has ever been on a private network with a router. */
  hasMetRouter: boolean
  /** The local ports for which the node has ever requested a mapping. Null if that record was lost. */
  mappedPorts: number[] | null
}

export interface JoinedNetworksPorts {
  store: { load(): Promise<SavedBoundary>; save(saved: SavedBoundary): Promise<void> }
  lan: Pick<LanTrust, 'isTrusted' | 'isGranted'>
  networks(): LocalNetwork[]
  /** False in a group and for a temporary node, which neither use nor change the saved peers. */
  hasStrangers: boolean
  /** Whether the options put the node on the Internet. */
  isPublished: boolean
  joinsEveryLan: boolean
  mayBeServer: boolean
  hasPublicIPv4(): boolean
  onError(error: unknown): void
}

export class JoinedNetworks implements OwnFacts {
  /** Whether the node acts as one on the Internet. It follows `internetHops` once peers can see that. */
  isOnInternet = false
  readonly #ports: JoinedNetworksPorts
  #saved: SavedBoundary = { named: [], neighbours: [], hasMetRouter: true, mappedPorts: null }
  #named: NamedPeer[] = []
  #saving: Promise<void> = Promise.resolve()
  /** The distance from the Internet that each named peer last stated. */
  readonly #hopsOfNamed = new Map<PeerKey, number | undefined>()
  /** The stays on networks over which a named peer was reached, each with those peers. */
  readonly #reached = new Map<string, Set<PeerKey>>()
  /** The stay on the network through whose router a public peer has arrived. */
  #forwardedAt: string | undefined
  #router: LocalNetwork | undefined
  readonly #listeners: Array<() => void> = []

  constructor(ports: JoinedNetworksPorts) {
    this.#ports = ports
  }

  async start(): Promise<void> {
    this.#saved = await this.#ports.store.load()
    if (this.#ports.hasStrangers) this.#named = this.#saved.named
  }

  async stop(): Promise<void> {
    await this.#saving
  }

  /** Registers a listener for changes that the user has made. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  get named(): readonly NamedPeer[] {
    return this.#named
  }

  isNamed(peer: PeerKey): boolean {
    return this.#named.some(each => each.peer === peer)
  }

  hasJoined(network: LocalNetwork, ip?: string): boolean {
    const isReached = this.#reached
      .get(stayOf(network))
      ?.values()
      .some(peer => this.isNamed(peer))
    return this.#ports.joinsEveryLan || isReached === true || this.#ports.lan.isTrusted(network, ip)
  }

  remembers(peer: PeerKey, { subnet }: LocalNetwork): boolean {
    return this.#saved.neighbours.some(each => each.peer === peer && containsSubnet(subnet, each.subnet))
  }

  /** A data folder that already has neighbours must not take a cafe for its home. */
  mayBeHome({ subnet }: LocalNetwork): boolean {
    const inherited = this.#saved.neighbours.filter(({ isInherited }) => isInherited)
    return inherited.length === 0 || inherited.some(each => containsSubnet(subnet, each.subnet))
  }

  /**
   * Returns 0 if this node is on the Internet for a reason of its own, or else the length of its shortest chain
   * of named peers to such a node. Undefined if it is not on the Internet.
   */
  internetHops(): number | undefined {
    if (this.#ports.isPublished || this.#named.some(({ isPublic }) => isPublic) || this.#isServer()) return 0

    const hops = 1 + Math.min(...this.#named.flatMap(({ peer = '' }) => this.#hopsOfNamed.get(peer) ?? []))
    return hops <= MAX_INTERNET_HOPS ? hops : undefined
  }

  #isServer(): boolean {
    const { mayBeServer, hasPublicIPv4, networks } = this.#ports
    const isForwarded = this.#forwardedAt !== undefined && networks().map(stayOf).includes(this.#forwardedAt)
    return mayBeServer && (isForwarded || (!this.#saved.hasMetRouter && hasPublicIPv4()))
  }

  /** Replaces the bootstrap addresses. Those that stay keep the peers that they have led to. */
  setBootstrap(given: readonly NamedPeer[]): void {
    const isGiven = ({ address }: NamedPeer): boolean => given.some(each => each.address === address)
    const kept = this.#named.filter(each => each.by === 'connect' || isGiven(each))
    const added = given.filter(({ address }) => !kept.some(each => isSameName(each, address, 'bootstrap')))

    void this.#setNamed([...kept, ...added]).catch(this.#ports.onError)
  }

  /**
   * Names a peer at once, and resolves when that is saved. A host name may lead to several peers.
   * @throws NodeError `conflict` or `disk`
   */
  async name(named: NamedPeer): Promise<void> {
    if (this.#isLookalike(named)) return

    const isReplaced = (each: NamedPeer): boolean =>
      named.by === 'connect'
        ? each.by === 'connect' && each.peer === named.peer
        : isSameName(each, named.address, named.by) &&
          (each.peer === named.peer || (each.ip ?? named.ip) === named.ip)
    const others = this.#named.filter(each => !isReplaced(each))
    if (others.length >= MAX_NAMED_PEERS)
      throw conflictError(`this node has named ${MAX_NAMED_PEERS} peers; disconnect one first`)

    const nickname = this.#named.find(each => each.peer === named.peer)?.nickname
    await this.#setNamed([...others, { ...named, nickname, router: this.#routerOf(named) }])
  }

  /** Homes and cafes reuse private addresses, so behind another router an address may lead to anyone. */
  #isLookalike(named: NamedPeer): boolean {
    const { networks, lan, joinsEveryLan } = this.#ports
    const here = networks().find(hasRouter)
    const earlier = this.#named.filter(each => each.router && isSameName(each, named.address, named.by))
    if (earlier.length === 0 || here === undefined || joinsEveryLan || lan.isTrusted(here)) return false

    return !earlier.some(({ peer, router }) => peer === named.peer || router === here.gateway)
  }

  #routerOf({ by, isPublic, ip = '' }: NamedPeer): string | undefined {
    const isLoopback = ip.startsWith('127.') || ip === '::1'
    if (by === 'connect' || isPublic || isLoopback || ip === '') return undefined
    return this.#ports.networks().find(hasRouter)?.gateway ?? undefined
  }

  /** @throws NodeError `disk` */
  async unname(peer: PeerKey): Promise<void> {
    this.#hopsOfNamed.delete(peer)
    await this.#setNamed(this.#named.filter(each => each.peer !== peer))
  }

  /** @param ips - the addresses that the peer connects from, or claims on the same LAN */
  onIdentified({ peer, place, networks, internetHops }: ConnectionFacts, ips: readonly string[]): void {
    const names = this.#named.filter(each => each.peer === peer)
    if (names.length === 0) return

    this.#hopsOfNamed.set(peer, internetHops)

    const isAtGivenAddress = names.some(({ ip = '' }) => ips.includes(ip))
    if (place !== 'private' || !isAtGivenAddress) return
    for (const stay of networks.filter(({ attachment }) => attachment !== null).map(stayOf))
      this.#reached.set(stay, (this.#reached.get(stay) ?? new Set()).add(peer))
  }

  /**
   * Handles a public peer that has reached a port at a private IPv4 address. On an untrusted LAN, someone
   * other than the owner may have routed it there.
   */
  onForwarded([network]: readonly LocalNetwork[], port: number): void {
    const { lan, joinsEveryLan } = this.#ports
    const isMapped = this.#saved.mappedPorts?.includes(port) ?? true
    if (network !== undefined && !isMapped && (joinsEveryLan || lan.isTrusted(network)))
      this.#forwardedAt = stayOf(network)
  }

  /** Handles a new reading of the local networks. @returns whether the router is a new one */
  onNetworksRead(): boolean {
    const routed = this.#ports.networks().find(hasRouter)
    if (routed === undefined) return false
    if (routed.scope === 'private') this.#update({ hasMetRouter: true }).catch(this.#ports.onError)

    const before = this.#router
    const isSame =
      routed.gateway !== null && before?.gateway != null
        ? routed.gateway === before.gateway
        : routed.attachment === before?.attachment
    this.#router = isSame ? { ...routed, gateway: routed.gateway ?? before?.gateway ?? null } : routed
    return !isSame
  }

  onNickname(peer: PeerKey, nickname: string): void {
    const named = this.#named.map(each => (each.peer === peer ? { ...each, nickname } : each))
    this.#setNamed(named).catch(this.#ports.onError)
  }

  onNeighbour(peer: PeerKey, { place, networks }: Arrival): void {
    const { lan, hasStrangers, onError } = this.#ports
    const [network] = networks
    if (!hasStrangers || place !== 'private' || network === undefined) return
    if (!networks.every(each => lan.isGranted(each)) || this.remembers(peer, network)) return

    const neighbours = [...this.#saved.neighbours, { peer, subnet: network.subnet }]
    this.#update({ neighbours: neighbours.slice(-MAX_REMEMBERED_NEIGHBOURS) }).catch(onError)
  }

  /** @returns whether any neighbour was remembered on these subnets. @throws NodeError `disk` */
  async forgetNeighbours(subnets: readonly string[]): Promise<boolean> {
    const before = this.#saved.neighbours
    const neighbours = before.filter(each => !subnets.some(subnet => containsSubnet(subnet, each.subnet)))

    const saving = this.#update({ neighbours })
    for (const listener of this.#listeners) listener()
    await saving
    return neighbours.length < before.length
  }

  /** Must resolve before a mapping is requested, because a mapping can outlive the process. */
  async recordMappedPort(port: number): Promise<void> {
    const { mappedPorts } = this.#saved
    if (mappedPorts?.includes(port) === false)
      await this.#update({ mappedPorts: [...mappedPorts, port] }).catch(error => {
        this.#saved = { ...this.#saved, mappedPorts }
        throw error
      })
  }

  async #setNamed(named: NamedPeer[]): Promise<void> {
    if (isDeepStrictEqual(named, this.#named)) return
    this.#named = named

    // A bootstrap address is given again at each start, so only what it has led to needs a record.
    const lasting = named.filter(({ by, isPublic, router }) => by === 'connect' || isPublic || router)
    const saving = this.#ports.hasStrangers ? this.#update({ named: lasting }) : undefined
    for (const listener of this.#listeners) listener()
    await saving
  }

  async #update(change: Partial<SavedBoundary>): Promise<void> {
    const next = { ...this.#saved, ...change }
    if (isDeepStrictEqual(next, this.#saved)) return
    this.#saved = next

    const saving = this.#ports.store.save(next)
    // The caller reports a failure.
    this.#saving = saving.catch(() => {})
    await saving
  }
}

/** Identifies one uninterrupted stay of this machine on a network. A move may show only in the router. */
function stayOf({ subnet, attachment, gateway }: LocalNetwork): string {
  return `${subnet} ${attachment} ${gateway}`
}

function isSameName(named: NamedPeer, address: string, by: NamedPeer['by']): boolean {
  return named.address === address && named.by === by
}
