/**
 * Describes how peers can reach this node, which peer last tested its address, and how to make it easier to
 * reach. Pure.
 */

import { formatBytes } from '../../../base/format-bytes.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { describeDht } from '../../../base/rendezvous-nodes.ts'
import type { QuotaUse } from '../../../reach/relay-quota.ts'
import type { ReachView } from '../../api/api.ts'

/** The reason why a router that responds to port mapping requests provides no complete mapping. */
export type PortMappingProblem =
  | { kind: 'refused'; reason: string }
  /** `ip` is the router's private external address, if it reports one. */
  | { kind: 'double-nat'; ip: string | undefined }
  | { kind: 'tcp-only' }

/**
 * A peer whose connection is relayed because a router assigns a different port to each connection (symmetric
 * NAT).
 */
export interface SymmetricNatPeer {
  router: 'own' | 'peer'
  peer: PeerKey
}

export interface HostStatus {
  isLoopbackOnly?: boolean
  /** Whether `--interface` names only adapters that are absent. */
  lacksChosenAdapter?: boolean
  /** Whether a peer in another private network is connected, through a router or VPN. */
  hasRoutedPeers?: boolean
  /** Set if the node listens on some adapters, while LAN discovery also uses others. */
  unlistenedAdapters?: { listened: string[]; others: string[] } | undefined
  /** Whether the machine is on a network, but has no IPv4 address. */
  isIPv6Only?: boolean
  /**
   * The bootstrap addresses. `refusal` is set if the node at an address responded, but belongs to another
   * network.
   */
  bootstrap?: readonly { address: string; isConnected: boolean; refusal?: string; failure?: string }[]
  /**
   * A proxy, certificate or web server problem that blocks a WebSocket connection to a bootstrap node or a
   * member.
   */
  obstacle?: { message: string; advice: string } | undefined
  /**
   * The name of a proxy environment variable that is set. Its value is omitted, because it may contain a
   * password.
   */
  proxyVariable?: string | undefined
}

/**
 * Whether this node connects to its group over the Internet. `unanswered` means that the group has enabled
 * Internet connections, but this node's user has not agreed.
 */
export type InternetStatus =
  { state: 'off' | 'unanswered' | 'failing' | 'removed' } | { state: 'on'; nodes: readonly string[] }

export interface ReachabilityStatus extends HostStatus {
  /** Undefined in the open network. */
  internet?: InternetStatus | undefined
  router?: PortMappingProblem | undefined
  mappedPort?: ReachView['mappedPort']
  isMappingOff?: boolean
  /** Whether the node admits no public peer, because it has not joined the Internet. */
  isOffInternet?: boolean
  /** Whether this node announces a public address. */
  hasAddress: boolean
  /**
   * Whether all of this node's public addresses (or, if it has none, its Internet connections) use
   * WebSockets.
   */
  isWebSocketOnly?: boolean
  /** The latest attempt by a peer to dial this node's public address. */
  test?: { by: PeerKey; at: number; succeeded: boolean } | undefined
  /** The relays through which peers reach this node. */
  relays: readonly PeerKey[]
  /** Whether WebRTC is available, for direct connections that TCP hole punching cannot open. */
  findsPaths: boolean
  randomPorts?: SymmetricNatPeer | undefined
  /** Whether this node is connected to any peer on the Internet. */
  isOnline: boolean
  /** Whether a peer on the Internet has dialled this node and is still connected. */
  hasInbound?: boolean
  isRelayOff?: boolean
  /** The TCP port on which this node listens. */
  port?: number | undefined
}

const INSTALL_ADVICE =
  'install the package node-datachannel with its binary for this system: it is needed for direct connections when hole punching with TCP fails'
const RELAY_ON_ADVICE = 'start without --relay off'
const MAP_UDP_ADVICE =
  'allow UDP port mappings in your router: it mapped only TCP, so some peers that use this node as a relay cannot switch to a direct connection'
const ADAPTER_ADVICE =
  'connect the adapter that --interface names, or correct that name: this node listens only on loopback'
const LISTEN_ADVICE =
  'connect to a network, and start the node without --listen or with --listen /ip4/0.0.0.0/tcp/4801: this node listens only on loopback'
/** 100.64.0.0/10 (RFC 6598). */
const CARRIER_GRADE = /^100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./

export function reachabilityView(
  status: ReachabilityStatus,
  nameOf: (peer: PeerKey) => string,
  now: number
): ReachView {
  const { hasAddress, test, relays, randomPorts, isLoopbackOnly } = status
  const tried = test && { peerId: test.by, at: test.at, succeeded: test.succeeded }
  const dht = status.internet?.state === 'on' ? describeDht(status.internet.nodes) : undefined
  const indirectly = relays.length > 0 ? 'relay' : dht === undefined ? 'lan' : 'rendezvous'
  const by = hasAddress && test?.succeeded !== false ? 'address' : indirectly
  const [tester, when] = test === undefined ? ['', ''] : [nameOf(test.by), ago(now - test.at)]
  const failed =
    hasAddress && test?.succeeded === false
      ? `; ${tester} could not connect to this node's public address ${when}`
      : ''
  const relayOff = isReachableWithRelayOff(status)
    ? '; relaying is off, so peers behind routers cannot connect to each other through this node'
    : ''
  const isRouted = by === 'lan' && status.hasRoutedPeers === true && !isLoopbackOnly
  const nearby = isRouted
    ? 'from this LAN; also connected to peers in other private networks'
    : `from this ${isLoopbackOnly ? 'machine' : 'LAN'} only`
  const details = {
    address:
      (test === undefined
        ? 'possibly from anywhere (not tested yet)'
        : `from anywhere (confirmed by ${tester} ${when})`) + relayOff,
    relay: `from anywhere, directly or through the ${relays.length === 1 ? 'relay' : 'relays'} ${relays.map(nameOf).join(' and ')}, within a daily quota${failed}${randomPortsNote(randomPorts, nameOf)}`,
    rendezvous: `from anywhere, by members, through ${dht}`,
    lan: nearby + failed
  }
  const missing = unconnectedBootstrapAddresses(status)
  return {
    by,
    detail: details[by],
    test: tried ?? null,
    advice: adviceFor(status, by),
    ...(isRouted && { hasRoutedPeers: true }),
    ...(status.mappedPort && { mappedPort: status.mappedPort }),
    ...(missing.length > 0 && { unreachedBootstrap: missing })
  }
}

/** Returns the warnings about used-up quotas for the operator of a relay. */
export function quotaWarnings({
  totalBytes,
  networkBytes,
  isTotalUsedUp,
  networksUsedUp
}: QuotaUse): string[] {
  const effect =
    'so relayed downloads may fail; to raise the quota, stop the node and start it with a larger --relay SIZE'
  if (isTotalUsedUp)
    return [`the relay has nearly or fully used its daily quota of ${formatBytes(totalBytes)}, ${effect}`]
  if (networksUsedUp === 0) return []
  const subject = networksUsedUp === 1 ? '1 network has' : `${networksUsedUp} networks have`
  return [
    `${subject} nearly or fully used the daily relay quota of ${formatBytes(networkBytes)} per network, ${effect} (each network gets a sixteenth of SIZE)`
  ]
}

export function unconnectedBootstrapAddresses({ bootstrap = [] }: HostStatus): string[] {
  return bootstrap.filter(({ isConnected }) => !isConnected).map(({ address }) => address)
}

/** Whether only receivers on this node's local network can look up its transfer codes. */
export function isLocalOnly({ isOnline, bootstrap = [], internet }: ReachabilityStatus): boolean {
  return !isOnline && bootstrap.length === 0 && internet?.state !== 'on'
}

/**
 * Whether this node has a public address other than a WebSocket address, but no evidence that peers can dial
 * it.
 */
export function mayBeFirewalled({
  hasAddress,
  test,
  hasInbound,
  isWebSocketOnly
}: ReachabilityStatus): boolean {
  return hasAddress && !isWebSocketOnly && test?.succeeded !== true && hasInbound !== true
}

export function firewallAdvice({ port = 4801 }: ReachabilityStatus): string {
  return `make sure that the firewalls of this machine and its router or hosting provider allow inbound TCP and UDP on port ${port}`
}

function isReachableWithRelayOff({ isRelayOff, hasInbound }: ReachabilityStatus): boolean {
  return isRelayOff === true && hasInbound === true
}

/** Returns advice on bootstrap addresses that are not connected, or undefined if there is none to give. */
export function bootstrapAdvice(status: ReachabilityStatus): string | undefined {
  const { bootstrap = [], proxyVariable, isOnline, isIPv6Only, obstacle } = status
  const missing = unconnectedBootstrapAddresses(status)
  if (missing.length === 0)
    return obstacle && !isOnline ? `${obstacle.advice}: ${obstacle.message}` : undefined
  const refused = bootstrap.find(({ isConnected, refusal }) => !isConnected && refusal !== undefined)
  if (refused !== undefined)
    return `join the same network as the bootstrap node ${refused.address}, or make it join yours with an invitation (p2pnode group invite, p2pnode group join): ${refused.refusal}`
  const problem = `cannot reach the bootstrap ${missing.length === 1 ? 'address' : 'addresses'} ${missing.join(', ')}`
  if (isIPv6Only && missing.every(address => /^\/ip4\/(?!127\.)/.test(address)))
    return `start the node with an IPv6 bootstrap address: this machine has no IPv4 address, so it ${problem}`
  if (obstacle !== undefined) return `${obstacle.advice}: this node ${problem}, because ${obstacle.message}`
  const failure = bootstrap.find(({ address }) => address === missing[0])?.failure
  const check = `check the address and the firewalls on both sides, and make sure the bootstrap node is running: this node ${problem}${failure ? ` (${failure})` : ''}`
  const isWebSocket = missing.some(address => /\/wss?(\/|$)/.test(address))
  if (isOnline || isWebSocket || missing.length < bootstrap.length) return check
  if (proxyVariable !== undefined)
    return `use a wss:// address: this node ${problem}, and ${proxyVariable} is set; only WebSockets can use a proxy`
  return `${check}; if the port is blocked on this network, use a wss:// address`
}

export function loopbackAdvice({ lacksChosenAdapter }: HostStatus): string {
  return lacksChosenAdapter ? ADAPTER_ADVICE : LISTEN_ADVICE
}

function adviceFor(status: ReachabilityStatus, by: ReachView['by']): string | null {
  const { hasAddress, router, findsPaths, isOnline, isLoopbackOnly, bootstrap = [] } = status
  const unreached = isOnline ? undefined : bootstrapAdvice(status)
  if (by === 'rendezvous') return bootstrapAdvice(status) ?? null
  if (by === 'address') {
    if (unreached !== undefined) return unreached
    if (isReachableWithRelayOff(status)) return RELAY_ON_ADVICE
    if (router?.kind === 'tcp-only') return MAP_UDP_ADVICE
    return mayBeFirewalled(status) ? firewallAdvice(status) : null
  }
  if (hasAddress && (router === undefined || router.kind === 'tcp-only')) return firewallAdvice(status)
  if (by === 'relay' && status.isWebSocketOnly) return null
  if (isLoopbackOnly || status.lacksChosenAdapter) return loopbackAdvice(status)
  if (by === 'lan' && !isOnline) {
    if (unreached !== undefined) return unreached
    const join = status.internet === undefined ? JOIN_ADVICE : GROUP_ADVICE[status.internet.state]
    const hasAlternative = router !== undefined || status.isOffInternet
    if (bootstrap.length === 0) return hasAlternative ? `${join}; or ${routerAdvice(status)}` : join
  }
  return findsPaths ? routerAdvice(status) : `${routerAdvice(status)}; also ${INSTALL_ADVICE}`
}

function randomPortsNote(found: SymmetricNatPeer | undefined, nameOf: (peer: PeerKey) => string): string {
  if (found === undefined) return ''
  const router = found.router === 'own' ? 'your router' : 'its router'
  return `; the connection to ${nameOf(found.peer)} is relayed because ${router} picks a random port for each connection (symmetric NAT)`
}

function routerAdvice({ router, isMappingOff, isOffInternet, port = 4801 }: ReachabilityStatus): string {
  if (isOffInternet) return PUBLISH_ADVICE

  const forward = `forward TCP and UDP port ${port} to this machine, and start the node with --announce YOUR-PUBLIC-IP:${port}`
  if (isMappingOff) return forward
  if (router?.kind === 'refused')
    return `allow port mapping for this device in your router, which refused it (${router.reason}); or ${forward}`
  if (router?.kind !== 'double-nat') return `turn on UPnP in your router; or ${forward}`
  if (router.ip === undefined)
    return "check your router's Internet connection: the router reports no public address, so it is offline or behind another NAT (double NAT)"
  return CARRIER_GRADE.test(router.ip)
    ? `ask your Internet provider for a public IPv4 address: your router is behind carrier-grade NAT (${router.ip}), where port forwarding has no effect`
    : `put one of your two routers in bridge mode (double NAT: the inner one has the private address ${router.ip}); or, on both routers, ${forward}`
}

const PUBLISH_ADVICE =
  'let anyone on the Internet connect and read your public shares, with the setting "port-mapping on"'
const JOIN_ADVICE = 'start the node with --bootstrap and the address of a publicly reachable node'
export const GROUP_ADVICE: Record<InternetStatus['state'], string> = {
  off: 'the founder must enable the Internet option; to enable it, or to reconnect as a member once it is enabled, run: p2pnode group internet on',
  removed: 'join the group again with a new invitation: this node was removed from the group',
  unanswered: "allow this node to use the group's DHT: p2pnode group internet on",
  failing: 'restore access to the DHT (see the warning for details)',
  on: JOIN_ADVICE
}

function ago(ms: number): string {
  const minutes = Math.floor(ms / 60_000)
  return minutes < 1 ? 'just now' : minutes === 1 ? 'a minute ago' : `${minutes} minutes ago`
}
