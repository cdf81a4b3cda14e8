/**
 * The network layer that other components use: the libp2p host, its contacts and neighbours, and dialling.
 */

import { peerIdFromString } from '@libp2p/peer-id'
import type { Datastore } from 'interface-datastore'
import { CATALOG_PROTOCOL } from '../../adapters/libp2p/announce/catalog-exchange.ts'
import { FOLLOW_PROTOCOL } from '../../adapters/libp2p/follow/follow-streams.ts'
import { GroupAdmission } from '../../adapters/libp2p/group/admission.ts'
import { MemberRemovalExchange } from '../../adapters/libp2p/group/member-removal-exchange.ts'
import { parseAddress } from '../../adapters/libp2p/host/addresses.ts'
import { ConnectionGuard } from '../../adapters/libp2p/host/connection-guard.ts'
import { ConnectionMonitor } from '../../adapters/libp2p/host/connection-monitor.ts'
import { HostContacts } from '../../adapters/libp2p/host/contacts.ts'
import { DialPolicy, trailingPeerId } from '../../adapters/libp2p/host/dial-policy.ts'
import { createHost, type Host, listenAddresses } from '../../adapters/libp2p/host/host.ts'
import { Libp2pHostView } from '../../adapters/libp2p/host/host-view.ts'
import { LanDiscovery, mdnsServiceName } from '../../adapters/libp2p/host/lan-discovery.ts'
import { OwnAddressMonitor } from '../../adapters/libp2p/host/own-address-monitor.ts'
import { StaleConnectionPruner } from '../../adapters/libp2p/host/stale-connection-pruner.ts'
import { TrafficMeter } from '../../adapters/libp2p/host/traffic-meter.ts'
import { Protocols } from '../../adapters/libp2p/protocols.ts'
import { HOP_PROTOCOL, networkOf } from '../../adapters/libp2p/reach/circuits.ts'
import { NatTraversal } from '../../adapters/libp2p/reach/nat-traversal.ts'
import type { PeerDialer } from '../../adapters/libp2p/reach/peer-dialer.ts'
import { Libp2pSearchLinks, SEARCH_PROTOCOL } from '../../adapters/libp2p/search/search-links.ts'
import { SEND_PROTOCOL } from '../../adapters/libp2p/send/send-streams.ts'
import { FILE_PROTOCOL } from '../../adapters/libp2p/transfer/file-server.ts'
import { DhtView } from '../../adapters/libp2p/word-index/dht-view.ts'
import { packageVersion } from '../../adapters/system/version.ts'
import { directTls } from '../../adapters/tls/index.ts'
import type { PeerKey } from '../../base/ports.ts'
import type { AccessPolicy } from '../../node/peers/access.ts'
import { MAX_NEIGHBOURS } from '../../node/peers/link-rules.ts'
import { ConnectionSupervisor } from '../../node/peers/supervisor.ts'
import type { ReachabilityStatus } from '../../node/reach/reachability-view.ts'
import { DEFAULT_RELAY_BYTES, MAX_PUBLIC_NEIGHBOURS } from '../../reach/limits.ts'
import type { SearchStrikeReason } from '../../search/index.ts'
import { createAccessControl } from './access.ts'
import type { Feature } from './feature.ts'
import { defaultListenAddresses, listenWarnings, startHost } from './listening.ts'
import type { MembersFeature } from './members.ts'
import type { HostContext } from './node-context.ts'

export interface Network extends Feature {
  /** Member discovery; undefined in the open network. */
  members?: MembersFeature | undefined
  /**
   * Each download with an Internet transfer code has its own libp2p host. Maps that host to the sending peer, which is reachable
   * only through it.
   */
  routes: Map<Pick<Host, 'dialProtocol'>, PeerKey>
  reach: { status(): ReachabilityStatus }
  host: Host
  /** Dials peers over the best available route. */
  dialer: PeerDialer
  policy: DialPolicy
  access: AccessPolicy
  protocols: Protocols
  /** The persistent store of the libp2p host and its services. */
  datastore: Datastore
  links: Libp2pSearchLinks
  contacts: HostContacts
  guard: ConnectionGuard
  view: Libp2pHostView
  supervisor: ConnectionSupervisor
  /** Records a protocol violation. Three strikes ban the peer for ten minutes. */
  strike(peer: PeerKey, reason: SearchStrikeReason): void
  /** Ends every exchange with peers and refuses new ones. Connections stay open for the goodbye message. */
  stopExchanges(): Promise<unknown>
  /** Returns the current neighbours or, after `stopExchanges`, the neighbours at the time of that call. */
  neighbours(): PeerKey[]
}

/** Creates the network components without starting them. */
export async function createNetwork(context: HostContext, datastore: Datastore): Promise<Network> {
  const { options, privateKey, nickname, events, clock, random, log, group } = context
  const { dht = true, dial = true, maxNeighbours } = options
  const discovers = dial && options.lan !== false
  const traffic = new TrafficMeter()
  // An injected clock also replaces the monotonic clock.
  const now = (): number => options.clock?.now() ?? performance.now()
  const accessParts = createAccessControl(context, {
    host: () => host,
    runsP2pnode: peer => contacts.runsP2pnode(peer),
    now,
    warn: message => view.warn(message)
  })
  const access: AccessPolicy = accessParts.access
  const policy = new DialPolicy({ dial, access })
  const admission = group && new GroupAdmission(group)
  const reach = new NatTraversal({
    clock,
    dial,
    bulk: FILE_PROTOCOL,
    mapPorts: options.lan !== false && dial && options.portMapping !== false,
    relayBytes: options.relay ?? DEFAULT_RELAY_BYTES,
    isGroup: group !== undefined,
    dialViaDht: peer => network.members?.rendezvous()?.dial(peer),
    mayRelay: peer => access.mayRelay(peer),
    isNeighbour: peer => links.isNeighbour(peer),
    onDebug: (err, label) => log.debug({ err }, label),
    onError: err => log.warn({ err }, 'reachability')
  })
  const host: Host = await createHost({
    reach: reach.relayModules(),
    admission,
    privateKey,
    traffic,
    tls: directTls({ onSocketDetached: socket => traffic.trackSocket(socket) }),
    datastore,
    listen: options.listen ?? defaultListenAddresses(),
    announce: options.announce ?? [],
    trustedProxies: options.trustProxy,
    strictListen: options.listen !== undefined,
    listenedOn: context.listenedOn,
    memoryTransport: options.memoryTransport,
    onListenError: (address, { message }) =>
      view.warn(`other nodes cannot reach this one on ${address}: ${message}`),
    dht,
    policy,
    gater: accessParts.watch.gater(),
    userAgent: `p2pnode/${packageVersion()}`
  })
  const strike: Network['strike'] = (peer, reason) => links.strike(peer, reason)
  let lastNeighbours: PeerKey[] | undefined
  const neighbours = (): PeerKey[] => lastNeighbours ?? links.neighbours().map(({ peer }) => peer)
  const protocols = new Protocols({
    host,
    admits: connection => lastNeighbours === undefined && accessParts.watch.admits(connection),
    onStrike: strike,
    onFailure: ({ protocol, peer, err }) => log.debug({ err }, `${protocol} with ${peer}`)
  })
  const dialer = reach.attach(host, policy, protocols)
  const links = new Libp2pSearchLinks({
    nickname,
    referrals: requester => contacts.referrals(3, requester),
    maxNeighbours: () => maxNeighbours ?? (reach.isPublic() ? MAX_PUBLIC_NEIGHBOURS : MAX_NEIGHBOURS),
    networkOf: peer => networkOf(host, peer),
    onStruckOut: peer => contacts.abortConnections(peer, 'it violated the protocol three times'),
    onJoin: peerId => {
      events.emit({ type: 'neighbour:joined', peerId, nickname: links.nickname(peerId) ?? '' })
      supervisor.onNeighbour(peerId)
    },
    onLeave: (peerId, nickname) => {
      events.emit({ type: 'neighbour:left', peerId, nickname })
      supervisor.onNeighbourLeft()
      if (links.neighbours().length === 0) discovery.rediscover()
    },
    strikes: access.strikes,
    now,
    log: message => log.debug(message)
  })
  const contacts = new HostContacts({
    host,
    policy,
    protocol: SEARCH_PROTOCOL,
    relayProtocol: HOP_PROTOCOL,
    events: {
      onConnected: (peerId, address) => {
        events.emit({ type: 'peer:connected', peerId, address })
        supervisor.tick()
      },
      onDisconnected: peerId => {
        events.emit({ type: 'peer:disconnected', peerId })
        supervisor.onDisconnected(peerId)
      },
      onIdentified: () => supervisor.tick()
    }
  })
  const view = new Libp2pHostView({
    host,
    contacts,
    clock,
    bootstrap: options.bootstrap ?? [],
    onDebug: (err, label) => log.debug({ err }, label)
  })
  const ownAddresses = new OwnAddressMonitor({
    host,
    onAddressAdded: () => {
      supervisor.resetBackoffs()
      network.members?.rendezvous()?.retry()
      void view.readDefaultRoute()
    },
    onError: err => log.warn({ err }, 'own addresses')
  })
  const movedPeers = new StaleConnectionPruner({ host })
  const guard = new ConnectionGuard({
    host,
    isNeighbour: peer => links.isNeighbour(peer),
    protocols: [CATALOG_PROTOCOL, FILE_PROTOCOL, SEND_PROTOCOL, FOLLOW_PROTOCOL.id]
  })
  const self = host.peerId.toString()
  const supervisor = new ConnectionSupervisor({
    self,
    bootstrap: options.bootstrap ?? [],
    members: group?.state.addresses,
    dial,
    discovers,
    maxChosen: maxNeighbours,
    access,
    contacts,
    links: {
      neighbours: () => links.neighbours().map(({ peer }) => peer),
      open: (peer, signal) => links.open(peer, signal)
    },
    clock,
    random,
    peerOf,
    log: message => log.debug(message),
    warn: message => log.warn(message)
  })
  const discovery = new LanDiscovery({
    self,
    service: mdnsServiceName(group?.view().id),
    random,
    addresses: () => listenAddresses(host),
    onPeer: (peer, addresses) => {
      supervisor
        .onDiscovered(peer, addresses.map(String), 'lan')
        .catch(err => log.debug({ err }, 'discovery'))
      void network.members?.rendezvous()?.onLanPeer(peer, addresses)
    },
    onDebug: (err, label) => log.debug({ err }, label)
  })
  const network: Network = {
    routes: new Map(),
    host,
    dialer,
    policy,
    access,
    protocols,
    datastore,
    links,
    contacts,
    guard,
    view,
    supervisor,
    strike,
    neighbours,
    stopExchanges: () => {
      lastNeighbours = neighbours()
      // Not awaited, because `supervisor.stop()` waits for dials that are aborted only when the node stops or restarts.
      supervisor.stop().catch(err => log.debug({ err }, 'supervisor'))
      const unlinked = links.stop()
      for (const stream of host.getConnections().flatMap(({ streams }) => streams))
        if (stream.protocol.startsWith('/p2pnode/')) stream.abort(new Error('the node is switching networks'))
      return unlinked
    },
    reach: {
      status: () => ({
        ...reach.status(),
        ...view.status(supervisor.failures),
        internet: network.members?.internetStatus()
      })
    },
    api: { dht: new DhtView(host) },
    on: { onAccessChanged: block => block && supervisor.resetBackoffs() },
    services: {
      protocols: [
        group,
        group && admission && new MemberRemovalExchange({ host, protocols, membership: group, admission }),
        ...accessParts.services,
        contacts,
        guard,
        movedPeers,
        new ConnectionMonitor({ host, onDebug: (err, label) => log.debug({ err }, label) }),
        reach,
        { start: () => links.start(host, protocols), stop: () => links.stop() }
      ],
      host: [{ start: () => startHost(host, options.listen), stop: () => host.stop() }, ownAddresses],
      peers: [view, discovers ? discovery : undefined, supervisor]
    },
    stats: () => ({
      ...view.stats(),
      traffic: traffic.toJSON(),
      connections: guard.drops.toJSON(),
      links: links.drops.toJSON()
    }),
    warnings: () => [
      ...view.warnings(),
      ...listenWarnings(options),
      ...discovery.warnings().map(message => ({ message, reason: 'lan-blocked' as const })),
      ...supervisor.warnings(),
      ...reach.warnings(),
      ...access.lan.warnings()
    ]
  }
  return network
}

/** Returns the PeerId at the end of a multiaddr. */
export function peerOf(address: string): string | undefined {
  const peer = trailingPeerId(parseAddress(address))
  // Validates the PeerId, because a multiaddr may end in a truncated one.
  if (peer !== undefined) peerIdFromString(peer)
  return peer
}
