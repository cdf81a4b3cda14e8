/**
 * Reports this node's network status: its addresses, its connected peers and its DHT role.
 */

import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import type { Clock } from '../../../base/ports.ts'
import type { Problem, Reason } from '../../../base/reasons.ts'
import type { ContactView, HostView } from '../../../node/network/node-ports.ts'
import type { AccessPolicy } from '../../../node/network/peers/access.ts'
import type { HostStatus } from '../../../node/network/reach/reachability-view.ts'
import {
  type DhtRole,
  DhtRoleRule,
  ROLE_CHECK_INTERVAL_MS
} from '../../../node/network/word-index/dht-role.ts'
import { HostService } from '../host-service.ts'
import {
  hidesPeerLocation,
  ipOf,
  isCircuit,
  isHolePunched,
  isLinkLocal,
  isLocalAddress,
  isPublicDirectAddress,
  scopeOf
} from './addresses.ts'
import type { HostContacts } from './contacts.ts'
import { sortDefaultRouteFirst } from './default-route.ts'
import { ActionableDialError, isNetworkMismatch } from './dial-failure.ts'
import { trailingPeerId } from './dial-policy.ts'
import { type Host, listenAddresses } from './host.ts'
import type { Machine } from './machine.ts'
import { recentPeers } from './recent-peers.ts'

/** The number of peers from earlier runs that are checked to predict whether this node is on the Internet. */
const MAX_RECENT_PEERS = 20
const MAX_WARNINGS = 20
const PROXY_VARIABLES = ['HTTPS_PROXY', 'HTTP_PROXY', 'ALL_PROXY'].flatMap(name => [name, name.toLowerCase()])

interface HostViewOptions {
  host: Host
  contacts: HostContacts
  access: Pick<AccessPolicy, 'isStranger' | 'admitsPublicPeers'>
  /** Whether the node must keep no DHT records for others. */
  isTemporary?: boolean | undefined
  clock: Pick<Clock, 'now'>
  /** The addresses that are dialled at startup. */
  bootstrap: readonly string[]
  /** Whether LAN discovery is on. */
  discovers?: boolean
  onDebug?: (error: unknown, what: string) => void
}

export class Libp2pHostView extends HostService<HostViewOptions> implements HostView {
  #onRole: (role: DhtRole) => Promise<void> = async () => {}
  readonly #rule = new DhtRoleRule()
  /** The current warnings, by message. */
  readonly #warnings = new Map<string, Problem & { isOver?: (() => boolean) | undefined }>()
  #roleFailure: string | undefined
  #gateways: readonly string[] = []

  get #machine(): Machine {
    return this.options.host.services.p2pnodeMachine
  }

  /** Registers a listener that receives the DHT role every minute, whether or not it changed. */
  onDhtRole(listener: (role: DhtRole) => Promise<void>): void {
    this.#onRole = listener
  }

  /** Must be called after the host has started. */
  async start(): Promise<void> {
    await this.#decideRole(await this.#expectsPublicPeers())
    await this.readDefaultRoute()
    this.runEvery(ROLE_CHECK_INTERVAL_MS, () => {
      void this.readDefaultRoute()
      this.#decideRole().catch(err => {
        this.#roleFailure = `cannot change this node's role in the DHT and the distributed search index (${(err as Error).message}); retrying`
      })
    })
  }

  /** Reads the default route, which determines the order of `addresses`. Never rejects. */
  async readDefaultRoute(): Promise<void> {
    if (!listenAddresses(this.options.host).some(address => scopeOf(address) === 'private')) return
    this.#gateways = await this.#machine.hardware.defaultGateways().catch(error => {
      this.options.onDebug?.(error, 'default gateway')
      return []
    })
  }

  /** Returns this node's addresses, in the order of `sortDefaultRouteFirst`. */
  addresses(): string[] {
    return sortDefaultRouteFirst(
      this.options.host.getMultiaddrs(),
      this.#gateways,
      this.#machine.interfaces()
    ).map(String)
  }

  adapters(): ReturnType<HostView['adapters']> {
    return this.#machine.adapters()
  }

  /** @param failures - the dial error of each bootstrap or group member address that could not be reached */
  status(failures: ReadonlyMap<string, Error> = new Map()): HostStatus {
    const own = listenAddresses(this.options.host)
    const external = this.#machine
      .interfaces()
      .filter(({ internal, address }) => !internal && !isLinkLocal(address))
    return {
      isIPv6Only: external.length > 0 && external.every(({ family }) => family === 'IPv6'),
      isLoopbackOnly: own.length > 0 && own.every(address => scopeOf(address) === 'loopback'),
      lacksChosenAdapter: this.#adapterWarnings().length > 0,
      hasRoutedPeers: this.options.host.getConnections().some(({ remoteAddr }) => this.#isRouted(remoteAddr)),
      unlistenedAdapters: this.#unlistenedAdapters(own),
      bootstrap: this.options.bootstrap
        .filter(address => !address.endsWith(this.options.host.peerId.toString()))
        .map(address => {
          const failure = failures.get(address)?.message ?? ''
          return {
            address,
            isConnected: this.#isConnected(address, failure !== ''),
            ...(isNetworkMismatch(failure) ? { refusal: failure } : failure && { failure })
          }
        }),
      obstacle: failures
        .values()
        .map(({ cause }) => cause)
        .find(cause => cause instanceof ActionableDialError),
      proxyVariable: PROXY_VARIABLES.find(name => process.env[name])
    }
  }

  contacts(): ContactView[] {
    return this.options.contacts.list().filter(({ peer }) => !this.options.access.isStranger(peer))
  }

  dht(): 'off' | 'client' | 'server' {
    return this.options.host.services.dht?.getMode() ?? 'off'
  }

  isPublic(): boolean {
    const { host, access } = this.options
    return access.admitsPublicPeers && host.getMultiaddrs().some(isPublicDirectAddress)
  }

  warnings(): Problem[] {
    for (const [message, { isOver }] of this.#warnings) if (isOver?.()) this.#warnings.delete(message)
    const more = this.#warnings.size - MAX_WARNINGS
    return [
      ...this.#adapterWarnings(),
      ...this.#goneAddressWarnings(),
      ...(this.#roleFailure === undefined ? [] : [{ message: this.#roleFailure }]),
      ...this.#warnings
        .values()
        .take(MAX_WARNINGS)
        .map(({ message, reason }) => ({ message, reason })),
      ...(more > 0
        ? [
            {
              message: `${more} more ${more === 1 ? 'warning is' : 'warnings are'} not shown; see the node's log`
            }
          ]
        : [])
    ]
  }

  /**
   * @param isOver - checks whether the cause has ended. Without it, the warning reports past damage and is
   * never removed.
   */
  warn(message: string, reason?: Reason, isOver?: () => boolean): void {
    this.#warnings.set(message, { message, reason, isOver })
  }

  stats(): Record<string, Record<string, number>> {
    const { pubsub } = this.options.host.services
    const topics = pubsub.getTopics()
    const subscribers = topics.reduce((sum, topic) => sum + pubsub.getSubscribers(topic).length, 0)
    return { gossip: { topics: topics.length, subscribers } }
  }

  /** Returns the adapters on which LAN discovery runs although the node listens only on another. */
  #unlistenedAdapters(listening: readonly Multiaddr[]): HostStatus['unlistenedAdapters'] {
    if (!this.options.discovers) return undefined

    const external = this.#machine.interfaces().filter(({ internal }) => !internal)
    const ips = new Set(listening.map(ipOf))
    const listened = new Set(external.flatMap(({ name, address }) => (ips.has(address) ? name : [])))
    const others = new Set(
      external.flatMap(({ name, family }) => (family === 'IPv4' ? name : []))
    ).difference(listened)
    return listened.size > 0 && others.size > 0 ? { listened: [...listened], others: [...others] } : undefined
  }

  #adapterWarnings(): Problem[] {
    const { chosen } = this.#machine
    if (chosen.length === 0) return []

    const present = this.adapters().map(({ name }) => name)
    if (chosen.some(name => present.includes(name))) return []
    const message = `no connected network adapter is named ${chosen.join(' or ')}, so this node uses only loopback; for --interface, choose from: ${present.join(', ')}`
    return [{ message }]
  }

  #goneAddressWarnings(): Problem[] {
    // Decoding an address gives IPv6 the spelling that the system uses.
    const listened = this.options.host.services.addressManager
      .getListenAddrs()
      .map(({ bytes }) => multiaddr(bytes))
    const gone = new Set(listened.filter(address => this.#machine.lacks(address)).map(ipOf))

    return Array.from(gone, ip => ({
      reason: 'address-gone',
      message: `this machine no longer has the listen address ${ip}, so peers cannot connect there; reconnect that network, or start the node with --interface NAME instead of this address, to follow an adapter's changes`
    }))
  }

  /**
   * Whether the address is a direct connection's, in a private network that this machine reaches through a
   * router or VPN.
   */
  #isRouted(address: Multiaddr): boolean {
    if (isCircuit(address) || isHolePunched(address) || hidesPeerLocation(address)) return false
    return scopeOf(address) === 'private' && !isLocalAddress(address, this.#machine.interfaces())
  }

  #isConnected(text: string, hasFailed: boolean): boolean {
    const address = multiaddr(text)
    const peer = trailingPeerId(address)
    return this.options.host.getConnections().some(({ remotePeer, remoteAddr, direction }) => {
      if (peer !== undefined) return remotePeer.toString() === peer
      // Without a PeerId the connection may be inbound, from another port. A host name is not resolved here.
      return ipOf(address) === undefined
        ? direction === 'outbound' && !hasFailed
        : ipOf(remoteAddr) === ipOf(address)
    })
  }

  /**
   * Predicts from the bootstrap and recent peer addresses whether public peers will be connected, because
   * there are no connections yet. Host names are ignored, because they are resolved only when dialled.
   */
  async #expectsPublicPeers(): Promise<boolean> {
    if (!this.options.access.admitsPublicPeers) return false

    const recent = await recentPeers(this.options.host, MAX_RECENT_PEERS)
    const known = recent.flatMap(({ addresses }) => addresses.map(({ multiaddr: address }) => address))
    return [...this.options.bootstrap.map(text => multiaddr(text)), ...known].some(
      address => ipOf(address) !== undefined && scopeOf(address) === 'public'
    )
  }

  async #decideRole(expectsPublicPeers = false): Promise<void> {
    const { dht } = this.options.host.services
    const hasPublicAddress = this.isPublic()
    const knowsPublicPeer =
      expectsPublicPeers || this.contacts().some(({ address }) => scopeOf(multiaddr(address)) === 'public')
    const { isTemporary, clock } = this.options
    const role = this.#rule.decide({ hasPublicAddress, knowsPublicPeer }, clock.now())
    const mode = isTemporary ? 'client' : role
    if (dht !== undefined && dht.getMode() !== mode) await dht.setMode(mode)
    await this.#onRole(role)
    this.#roleFailure = undefined
  }
}
