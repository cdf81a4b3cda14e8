/**
 * How others reach this node, in words: who has tried, and the one thing that would make it better. Pure.
 */

import { formatBytes } from '../../base/format-bytes.ts'
import type { PeerKey } from '../../base/ports.ts'
import { dhtName } from '../../base/rendezvous-nodes.ts'
import type { QuotaUse } from '../../reach/relay-quota.ts'
import type { ReachView } from '../api/api.ts'

/** Why a router that answers mapping requests provides no complete mapping. */
export type RouterObstacle =
  | { kind: 'refused'; reason: string }
  /** `ip` is its private external address, if it reports one. */
  | { kind: 'double-nat'; ip: string | undefined }
  | { kind: 'tcp-only' }

/** A peer is relayed because a router gives each connection another port. */
export interface RandomPorts {
  router: 'own' | 'peer'
  peer: PeerKey
}

export interface HostStatus {
  isLoopbackOnly?: boolean
  /** The machine is on a network, and has no IPv4 address there. */
  isIPv6Only?: boolean
  /** `refusal`: the node there has answered, but is in another network. */
  bootstrap?: readonly { address: string; isConnected: boolean; refusal?: string; failure?: string }[]
  /** A proxy, certificate or web server that stops a WebSocket to a bootstrap node or a member. */
  obstacle?: { message: string; advice: string } | undefined
  /** The name of a proxy variable that is set. Its value may contain a password. */
  proxyVariable?: string | undefined
}

/** Of a member. `unanswered`: the group's option is on, but this node's user has not agreed to it. */
export type InternetStatus =
  | { state: 'off' | 'unanswered' | 'failing' | 'removed' }
  | { state: 'on'; nodes: readonly string[] }

export interface ReachStatus extends HostStatus {
  /** Undefined in the open network. */
  internet?: InternetStatus | undefined
  router?: RouterObstacle | undefined
  mappedPort?: ReachView['mappedPort']
  isMappingOff?: boolean
  /** It tells an address on the Internet. */
  hasAddress: boolean
  /** Its public addresses are WebSockets or, if it has none, its connections to the Internet. */
  isWebSocketOnly?: boolean
  /** The last time that somebody tried to call that address. */
  test?: { by: PeerKey; at: number; succeeded: boolean } | undefined
  /** Over which others reach it. */
  relays: readonly PeerKey[]
  /** WebRTC is available, for the paths that TCP hole punching cannot open. */
  findsPaths: boolean
  randomPorts?: RandomPorts | undefined
  /** It is connected with anybody on the Internet. */
  isOnline: boolean
  /** A peer on the Internet has dialled it, and is still connected. */
  hasInbound?: boolean
  isRelayOff?: boolean
  /** The TCP port on which it listens. */
  port?: number | undefined
}

const INSTALL =
  'install the package node-datachannel with its binary for this system: it is needed for direct connections to peers that run p2pnode 0.2.0'
const RELAY_ON = 'start without --relay off'
const MAP_UDP =
  'allow UDP port mappings in your router: it mapped only TCP, so some peers that use this node as a relay cannot switch to a direct connection'
export const LISTEN =
  'connect to a network, and start the node without --listen or with --listen /ip4/0.0.0.0/tcp/4801: this node listens only on loopback'
/** 100.64.0.0/10 (RFC 6598). */
const CARRIER_GRADE = /^100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./

export function reachView(facts: ReachStatus, nameOf: (peer: PeerKey) => string, now: number): ReachView {
  const { hasAddress, test, relays, randomPorts, isLoopbackOnly } = facts
  const tried = test && { peerId: test.by, at: test.at, succeeded: test.succeeded }
  const dht = facts.internet?.state === 'on' ? dhtName(facts.internet.nodes) : undefined
  const indirectly = relays.length > 0 ? 'relay' : dht === undefined ? 'lan' : 'rendezvous'
  const by = hasAddress && test?.succeeded !== false ? 'address' : indirectly
  const [who, when] = test === undefined ? ['', ''] : [nameOf(test.by), ago(now - test.at)]
  const failed =
    hasAddress && test?.succeeded === false
      ? `; ${who} could not connect to this node's public address ${when}`
      : ''
  const relayOff = withholdsRelay(facts)
    ? '; relaying is off, so peers behind routers cannot connect to each other through this node'
    : ''
  const details = {
    address:
      (test === undefined
        ? 'possibly from anywhere (not tested yet)'
        : `from anywhere (confirmed by ${who} ${when})`) + relayOff,
    relay: `from anywhere, directly or through the ${relays.length === 1 ? 'relay' : 'relays'} ${relays.map(nameOf).join(' and ')}, within a daily quota${failed}${randomPortsNote(randomPorts, nameOf)}`,
    rendezvous: `from anywhere, by members, through ${dht}`,
    lan: `from this ${isLoopbackOnly ? 'machine' : 'LAN'} only${failed}`
  }
  const missing = unreachedBootstrap(facts)
  return {
    by,
    detail: details[by],
    test: tried ?? null,
    advice: adviceFor(facts, by),
    ...(facts.mappedPort && { mappedPort: facts.mappedPort }),
    ...(missing.length > 0 && { unreachedBootstrap: missing })
  }
}

/** For the owner of a relay. */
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
  const who = networksUsedUp === 1 ? '1 network has' : `${networksUsedUp} networks have`
  return [
    `${who} nearly or fully used the daily relay quota of ${formatBytes(networkBytes)} per network, ${effect} (each network gets a sixteenth of SIZE)`
  ]
}

export function unreachedBootstrap({ bootstrap = [] }: HostStatus): string[] {
  return bootstrap.filter(({ isConnected }) => !isConnected).map(({ address }) => address)
}

/** Whether only a receiver on this node's own network can look up its codes. */
export function isLocalOnly({ isOnline, bootstrap = [], internet }: ReachStatus): boolean {
  return !isOnline && bootstrap.length === 0 && internet?.state !== 'on'
}

/** It has a public address, and nothing shows that peers can dial it. */
export function mayBeFirewalled({ hasAddress, test, hasInbound, isWebSocketOnly }: ReachStatus): boolean {
  return hasAddress && !isWebSocketOnly && test?.succeeded !== true && hasInbound !== true
}

export function firewallAdvice({ port = 4801 }: ReachStatus): string {
  return `make sure that the firewalls of this machine and its router or hosting provider allow inbound TCP and UDP on port ${port}`
}

function withholdsRelay({ isRelayOff, hasInbound }: ReachStatus): boolean {
  return isRelayOff === true && hasInbound === true
}

/** What to do about bootstrap addresses without a connection; undefined when there are none. */
export function bootstrapAdvice(facts: ReachStatus): string | undefined {
  const { bootstrap = [], proxyVariable, isOnline, isIPv6Only, obstacle } = facts
  const missing = unreachedBootstrap(facts)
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

function adviceFor(facts: ReachStatus, by: ReachView['by']): string | null {
  const { hasAddress, router, findsPaths, isOnline, isLoopbackOnly, bootstrap = [] } = facts
  const unreached = isOnline ? undefined : bootstrapAdvice(facts)
  if (by === 'rendezvous') return bootstrapAdvice(facts) ?? null
  if (by === 'address') {
    if (unreached !== undefined) return unreached
    if (withholdsRelay(facts)) return RELAY_ON
    if (router?.kind === 'tcp-only') return MAP_UDP
    return mayBeFirewalled(facts) ? firewallAdvice(facts) : null
  }
  if (hasAddress && (router === undefined || router.kind === 'tcp-only')) return firewallAdvice(facts)
  if (by === 'relay' && facts.isWebSocketOnly) return null
  if (isLoopbackOnly) return LISTEN
  if (by === 'lan' && !isOnline) {
    if (unreached !== undefined) return unreached
    const join = facts.internet === undefined ? JOIN : GROUP_ADVICE[facts.internet.state]
    if (bootstrap.length === 0) return router === undefined ? join : `${join}; or ${routerAdvice(facts)}`
  }
  return findsPaths ? routerAdvice(facts) : `${routerAdvice(facts)}; also ${INSTALL}`
}

function randomPortsNote(found: RandomPorts | undefined, nameOf: (peer: PeerKey) => string): string {
  if (found === undefined) return ''
  const router = found.router === 'own' ? 'your router' : 'its router'
  return `; the connection to ${nameOf(found.peer)} is relayed because ${router} picks a random port for each connection (symmetric NAT)`
}

function routerAdvice({ router, isMappingOff, port = 4801 }: ReachStatus): string {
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

const JOIN = 'start the node with --bootstrap and the address of a publicly reachable node'
const GROUP_ADVICE: Record<InternetStatus['state'], string> = {
  off: 'the founder must enable the Internet option; to enable it, or to reconnect as a member once it is enabled, run: p2pnode group internet on',
  removed: 'join the group again with a new invitation: this node was removed from the group',
  unanswered: "allow this node to use the group's DHT: p2pnode group internet on",
  failing: 'restore access to the DHT (see the warning for details)',
  on: JOIN
}

function ago(ms: number): string {
  const minutes = Math.floor(ms / 60_000)
  return minutes < 1 ? 'just now' : minutes === 1 ? 'a minute ago' : `${minutes} minutes ago`
}
