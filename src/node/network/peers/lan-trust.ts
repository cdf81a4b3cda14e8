/**
 * The local networks that the owner trusts. This prevents accidents; it is not authentication.
 */
import type { Clock } from '../../../base/ports.ts'
import type { Problem } from '../../../base/reasons.ts'
import type { Lan } from '../../api/access-shapes.ts'
import { badInputError, conflictError, notFoundError } from '../../api/errors.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { containsSubnet, parseSubnet } from './subnet.ts'

const UNKNOWN_GATEWAY = "its router's MAC address cannot be read"

/** A network that this machine is on. */
export interface LocalNetwork {
  subnet: string
  /**
   * The network's scope. `public` applies to IPv4 only, because home networks also have public IPv6
   * addresses.
   */
  scope: 'private' | 'public' | 'link-local'
  /**
   * Identifies this machine's current connection to the network. It changes when the machine leaves the
   * network or sleeps. Null while there is no current information about the network.
   */
  attachment: number | null
  /** The hardware address of the default gateway, if it is on this network and known. */
  gateway: string | null
  /** Whether the network has, or may have, a gateway whose hardware address cannot be read. */
  isGatewayUnknown: boolean
  /**
   * All known hardware addresses on the network. They identify the router even when a VPN takes the default
   * route.
   */
  neighbours: readonly string[]
}

export interface SavedTrust {
  /**
   * Whether the trusted networks have been chosen, either by the owner or because the node has found its
   * home.
   */
  isDecided: boolean
  /**
   * Set by a migration. During the next start, a feature that depends on the LAN makes the current networks
   * trusted.
   */
  isPending?: true | undefined
  networks: Array<{
    subnet: string
    gateway: string | null
    since: number
    isInherited?: boolean | undefined
  }>
}

/**
 * A trusted network. A grant with `attachment` lasts only until the machine leaves the network or sleeps, and
 * is not saved, because the network could not be distinguished from another with the same subnet.
 */
type Grant = SavedTrust['networks'][number] & { attachment?: number | null }

export interface LanTrustPorts {
  /** `load` returns undefined if nothing was ever saved. */
  store: { load(): Promise<SavedTrust | undefined>; save(trust: SavedTrust): Promise<void> }
  networks: {
    list(): LocalNetwork[]
    /** Returns the subnets of all local interfaces, including the IPv6 prefixes that `list` omits. */
    subnets(): string[]
    /** Refreshes the hardware addresses. Never rejects. */
    refresh(): Promise<void>
    hasPeers(network: LocalNetwork): boolean
  }
  /** The `--trust-lan` values: subnets, or `any`. They are not saved. */
  configured: readonly string[]
  /** Decides whether a network with a router may become home. Undefined for a node that seeks no home. */
  mayBeHome: ((network: LocalNetwork) => boolean) | undefined
  clock: Clock
  onGranted(subnet: string): void
  onError(error: unknown): void
}

export class LanTrust {
  readonly #ports: LanTrustPorts
  readonly #configured: string[]
  readonly #changes = new KeyedTaskQueue<'trust'>(1)
  readonly #listeners: Array<() => void> = []
  readonly #refreshListeners: Array<() => void> = []
  #refreshing: Promise<void> | undefined
  #saved: { isDecided: boolean; networks: Grant[] } = { isDecided: false, networks: [] }
  /** See `SavedTrust.isPending`. */
  #isPending = false
  #isUsed = false
  #lastTrusted = ''

  /** @throws NodeError `bad-input` */
  constructor(ports: LanTrustPorts) {
    this.#ports = ports
    this.#configured = ports.configured.flatMap(text =>
      text === 'any' ? ['0.0.0.0/0', '::/0'] : checked(text)
    )
  }

  async start(): Promise<void> {
    const { store, onError } = this.#ports
    const saved = await store.load()
    this.#saved = saved ?? this.#saved
    this.#isPending = saved?.isPending === true
    if (saved === undefined) await store.save(this.#saved).catch(onError)
  }

  /** Call it when all features have loaded their state. Never rejects. */
  async endPendingTrust(): Promise<void> {
    if (this.#isPending) await this.#save(this.#saved).catch(this.#ports.onError)
    this.#isPending = false
  }

  async stop(): Promise<void> {
    await this.#changes.whenIdle()
  }

  /**
   * @param ip - the address of a peer on the network, because `--trust-lan` may cover only part of the
   * network
   */
  isTrusted(network: LocalNetwork, ip?: string): boolean {
    const inner = (ip && parseSubnet(ip)) ?? network.subnet
    return (
      this.#configured.some(
        subnet => containsSubnet(subnet, network.subnet) || containsSubnet(subnet, inner)
      ) || this.isGranted(network)
    )
  }

  /** Whether a network is trusted without `--trust-lan`. Until the node has a home, one without a router is. */
  isGranted(network: LocalNetwork): boolean {
    const { isDecided, networks } = this.#saved
    const isIsolated = network.attachment !== null && network.scope !== 'public' && !hasRouter(network)
    return (
      (!isDecided && this.#configured.length === 0 && isIsolated) ||
      networks.some(saved => matchesNetwork(saved, network))
    )
  }

  /** Registers a listener for every reading of the local networks. */
  onRefreshed(listener: () => void): void {
    this.#refreshListeners.push(listener)
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }

  /**
   * Records that a feature depends on the LAN, so that an untrusted one gets a warning. While trust is
   * pending, it also trusts the current networks. Never rejects.
   */
  async markLanInUse(): Promise<void> {
    this.#isUsed = true
    if (!this.#isPending || this.#saved.isDecided) return

    await this.#changeGrants(present =>
      this.#saved.isDecided ? undefined : this.#firstGrants(preferRouted(present))
    ).catch(this.#ports.onError)
  }

  /**
   * Finds the node's home, detects a move to another network, and binds trusted networks to gateways that were
   * previously unknown. Never rejects.
   */
  async refresh(): Promise<void> {
    const { mayBeHome, onError } = this.#ports
    if (this.#saved.networks.length === 0 && mayBeHome === undefined) return

    this.#refreshing ??= this.#changeGrants(present => {
      if (this.#saved.isDecided) return this.#currentGrants(present)

      const home = present.filter(each => each.scope === 'private' && hasRouter(each) && mayBeHome?.(each))
      return home.length === 0 || this.#isPending ? undefined : this.#firstGrants(home)
    })
      .catch(onError)
      .finally(() => {
        this.#refreshing = undefined
      })
    await this.#refreshing
  }

  /** `--trust-lan` replaces the automatic trust. */
  #firstGrants(networks: readonly LocalNetwork[]): Grant[] {
    if (this.#configured.length > 0) return []

    for (const { subnet } of networks) this.#ports.onGranted(subnet)
    return networks.map(network => ({ ...this.#newGrant(network), isInherited: network.scope === 'public' }))
  }

  /** Returns undefined if no grant has ended or learned its gateway. */
  #currentGrants(present: readonly LocalNetwork[]): Grant[] | undefined {
    const before = this.#saved.networks
    const after = before.flatMap((saved): Grant | Grant[] => {
      const network = present.find(each => matchesNetwork(saved, each))
      const { attachment, ...lasting } = saved
      if (network === undefined) return attachment === undefined ? saved : []
      return saved.gateway === null && network.gateway ? { ...lasting, gateway: network.gateway } : saved
    })
    return after.length === before.length && after.every(each => before.includes(each)) ? undefined : after
  }

  async trust(text?: string): Promise<void> {
    await this.#changeGrants(present => {
      const chosen =
        text === undefined
          ? preferRouted(present).filter(({ scope }) => scope !== 'public')
          : present.filter(({ subnet }) => containsSubnet(checked(text), subnet))
      if (chosen.length === 0) {
        const which = text === undefined ? 'a private network' : checked(text)
        throw badInputError('subnet', `this machine is not on ${which}; choose a subnet from: p2pnode lan ls`)
      }

      // A grant that names the router is never replaced by one that cannot, as behind a VPN.
      const renewed = chosen.filter(
        network =>
          network.gateway !== null ||
          !this.#saved.networks.some(saved => saved.gateway !== null && matchesNetwork(saved, network))
      )
      const others = this.#saved.networks.filter(
        saved => !renewed.some(network => matchesNetwork(saved, network))
      )
      return [...others, ...renewed.map(network => this.#newGrant(network))]
    })
  }

  /** @param forgetNeighbours - resolves with whether any neighbour was remembered on these subnets */
  async forget(
    text: string | undefined,
    forgetNeighbours: (subnets: string[]) => Promise<boolean>
  ): Promise<void> {
    await this.#changeGrants(async present => {
      const subnets = text === undefined ? present.map(({ subnet }) => subnet) : [checked(text)]
      const fixed = subnets.find(subnet => this.#configured.some(each => overlaps(each, subnet)))
      if (fixed !== undefined)
        throw conflictError(
          `${fixed} is trusted because of the --trust-lan option; to stop trusting the network, restart the node without that option`
        )
      const kept = this.#saved.networks.filter(saved =>
        text === undefined
          ? !present.some(
              network =>
                matchesNetwork(saved, network) ||
                (network.isGatewayUnknown && network.subnet === saved.subnet)
            )
          : !containsSubnet(checked(text), saved.subnet)
      )
      const hadNeighbours = await forgetNeighbours(subnets)
      const wasTrusted =
        kept.length < this.#saved.networks.length ||
        present.some(network => subnets.includes(network.subnet) && this.isGranted(network))
      if (text !== undefined && !wasTrusted && !hadNeighbours)
        throw notFoundError(`${text} is not a trusted network; see: p2pnode lan ls`)
      return kept
    })
  }

  async view(): Promise<Lan> {
    await this.#ports.networks.refresh()
    const present = this.#ports.networks.list()
    const absent = this.#saved.networks.filter(
      saved => saved.attachment === undefined && !present.some(network => matchesNetwork(saved, network))
    )
    return {
      networks: [
        ...present.map(network => ({
          subnet: network.subnet,
          gateway: network.gateway,
          since: this.#saved.networks.find(saved => matchesNetwork(saved, network))?.since,
          isPresent: true,
          isTrusted: this.isTrusted(network)
        })),
        ...absent.map(({ subnet, gateway, since }) => ({
          subnet,
          gateway,
          since,
          isPresent: false,
          isTrusted: true
        }))
      ],
      warnings: this.warnings().map(({ message }) => message)
    }
  }

  warnings(): Problem[] {
    const { networks, configured } = this.#ports
    if (!this.#isUsed && configured.length === 0) return []
    const present = networks.list()
    const local = [...present.map(({ subnet }) => subnet), ...networks.subnets()]
    const unmatched = configured
      .filter(text => text !== 'any' && !local.some(subnet => overlaps(subnet, checked(text))))
      .map(
        (text): Problem => ({
          reason: 'untrusted-network',
          message: `--trust-lan ${text} has no effect, because this node is not on that network; in a container, use --network host, and do not trust the container's own subnet or "any", which can give every peer LAN access; to list the local networks: p2pnode lan ls`
        })
      )
    if (!this.#isUsed) return unmatched
    const untrusted = present.filter(network => !this.isTrusted(network))
    // Container bridges are transient, so they get no warning while they have no peers.
    const withheld = untrusted.filter(
      network => untrusted.length === present.length || hasRouter(network) || networks.hasPeers(network)
    )
    const temporary = present.filter(network =>
      this.#saved.networks.some(saved => saved.attachment !== undefined && matchesNetwork(saved, network))
    )
    return [
      ...unmatched,
      ...withheld.map(({ subnet, isGatewayUnknown }): Problem => {
        const why = isGatewayUnknown ? ` (${UNKNOWN_GATEWAY}, so the network cannot be recognised)` : ''
        // If a `--trust-lan` subnet matches no current network, this network may be a container bridge, so do
        // not suggest trusting it.
        const advice = unmatched.length > 0 ? '' : `; to trust the network: p2pnode lan trust ${subnet}`
        return {
          reason: 'untrusted-network',
          message: `the network ${subnet} is not trusted${why}: its peers get no LAN shares, no space pledged to the LAN, and no copies${advice}`
        }
      }),
      ...temporary.map(
        ({ subnet }): Problem => ({
          reason: 'temporary-trust',
          message: `the network ${subnet} is trusted only until this machine leaves it or sleeps, or the node restarts, because ${UNKNOWN_GATEWAY}; to trust every network with this subnet, start the node with --trust-lan ${subnet}`
        })
      ),
      ...this.#saved.networks
        .filter(({ isInherited }) => isInherited)
        .map(
          ({ subnet }): Problem => ({
            reason: 'public-network-trusted',
            message: `the public network ${subnet} is trusted as a LAN and may include unknown devices; to stop trusting it: p2pnode lan forget ${subnet}; to keep trusting it: p2pnode lan trust ${subnet}`
          })
        )
    ]
  }

  #newGrant({ subnet, gateway, attachment, isGatewayUnknown }: LocalNetwork): Grant {
    // If a router has been seen on this subnet, a VPN may be hiding it.
    const mayHideRouter =
      gateway === null &&
      this.#saved.networks.some(saved => saved.subnet === subnet && saved.gateway !== null)
    const isTemporary = isGatewayUnknown || mayHideRouter || attachment === null
    return { subnet, gateway, since: this.#ports.clock.now(), ...(isTemporary && { attachment }) }
  }

  async #save({ isDecided, networks }: { isDecided: boolean; networks: Grant[] }): Promise<void> {
    await this.#ports.store.save({
      isDecided,
      networks: networks.filter(({ attachment }) => attachment === undefined)
    })
  }

  /** @param decide - returns the new list of trusted networks, or undefined for no change */
  #changeGrants(decide: (present: LocalNetwork[]) => Promise<Grant[]> | Grant[] | undefined): Promise<void> {
    return this.#changes.run('trust', async () => {
      await this.#ports.networks.refresh()
      const present = this.#ports.networks.list()
      const networks = await decide(present)
      if (networks !== undefined) {
        await this.#save({ isDecided: true, networks })
        this.#saved = { isDecided: true, networks }
      }
      const trusted = present.flatMap(network => (this.isTrusted(network) ? network.subnet : [])).join()
      if (trusted !== this.#lastTrusted || networks !== undefined)
        for (const listener of this.#listeners) listener()
      this.#lastTrusted = trusted
      for (const listener of this.#refreshListeners) listener()
    })
  }
}

/** Whether a network has the default gateway, or may have it. */
export function hasRouter({ gateway, isGatewayUnknown }: LocalNetwork): boolean {
  return gateway !== null || isGatewayUnknown
}

function matchesNetwork({ subnet, gateway, attachment }: Grant, network: LocalNetwork): boolean {
  if (subnet !== network.subnet || network.attachment === null) return false
  if (attachment !== undefined) return attachment === network.attachment
  return gateway === null ? !network.isGatewayUnknown : network.neighbours.includes(gateway)
}

function overlaps(one: string, other: string): boolean {
  return containsSubnet(one, other) || containsSubnet(other, one)
}

/**
 * Removes link-local networks unless there are no others, because they are indistinguishable from each other.
 */
function preferRouted(networks: LocalNetwork[]): LocalNetwork[] {
  const routed = networks.filter(({ scope }) => scope !== 'link-local')
  return routed.length > 0 ? routed : networks
}

function checked(text: string): string {
  const subnet = parseSubnet(text)
  if (subnet === undefined)
    throw badInputError('subnet', `${text} is not a subnet; use a value such as 192.168.1.0/24`)
  return subnet
}
