/**
 * The libp2p host: transports, encryption, muxer and the services that every node runs.
 */

import { type GossipSub, gossipsub } from '@chainsafe/libp2p-gossipsub'
import type { CircuitRelayServerComponents, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import type { Identify, IdentifyPush } from '@libp2p/identify'
import type {
  ComponentLogger,
  ConnectionGater,
  Libp2p,
  Metrics,
  PrivateKey,
  Upgrader
} from '@libp2p/interface'
import { FaultTolerance } from '@libp2p/interface'
import type { AddressManager, TransportManager } from '@libp2p/interface-internal'
import { passthroughMapper, type SingleKadDHT } from '@libp2p/kad-dht'
import { memory } from '@libp2p/memory'
import { noise } from '@libp2p/noise'
import { type Ping, ping } from '@libp2p/ping'
import { plaintext } from '@libp2p/plaintext'
import { tls } from '@libp2p/tls'
import { yamux } from '@libp2p/yamux'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Datastore } from 'interface-datastore'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { MAX_ANNOUNCEMENT_BYTES } from '../../../wire/limits.ts'
import { ANNOUNCE_GOSSIP } from '../announce/announce-topic.ts'
import { type EncrypterFactory, type GroupAdmission, networkMismatchEncrypter } from '../group/admission.ts'
import { withPacing } from '../pacing/paced-connection.ts'
import { addressFilteringDht } from './address-filtering-dht.ts'
import { hasZone, isWebSocket } from './addresses.ts'
import type { DialPolicy } from './dial-policy.ts'
import { cacheReads } from './fewer-reads.ts'
import { skipIdleWrites } from './fewer-writes.ts'
import { composeGaters } from './gaters.ts'
import { identifyServices } from './identify.ts'
import { lanTcp } from './lan-tcp.ts'
import { hostLogger } from './quiet-logger.ts'
import { dialOrder, TcpFirst } from './tcp-first.ts'
import { tolerantUnhandle } from './tolerant-unhandle.ts'
import { webSocketTransport } from './websocket-transport.ts'

export const DHT_PROTOCOL = '/p2pnode/kad/1.0.0'

/** Two blocks and their headers: with less, the last bytes of the second block wait for a window update. */
const STREAM_WINDOW_BYTES = 2 * 1025 * 1024
/** A paused stream must fit the read buffer, or the library resets it. */
const STREAM_READ_BUFFER_BYTES = 4 * 1024 * 1024
/** Connections in all. Each takes a socket and about 100 KiB; a public node accepts 256 neighbours. */
const MAX_CONNECTIONS = 360
/** New connections per second from one IP: a class room behind one NAT starts at the same time. */
const INBOUND_PER_SECOND_AND_IP = 50
/**
 * Pings of one connection at the same time, each way. The library's monitor of connections, its DHT and whoever looks
 * ping one another's peers; with the default of one the second ping fails, and the monitor then cuts a connection that
 * is well.
 */
const PING_STREAMS = 8
/**
 * Connections that have not shaken hands. The library waits 10 s for each, so one IP can keep 10 times the above open
 * and say nothing; with fewer than that nobody else could come in.
 */
const MAX_PENDING_CONNECTIONS = 12 * INBOUND_PER_SECOND_AND_IP
/** Addresses of a peer are kept this long without contact, so that a node finds back after weeks off, ms. */
const PEER_AGE_MS = 28 * 24 * 60 * 60_000
/** Gossipsub frames: several announcements in one RPC. A longer one kills the peer's stream. */
const MAX_GOSSIP_RPC_BYTES = 16 * MAX_ANNOUNCEMENT_BYTES
/** The library repeats provider records a day before they are over. Each asks some twenty peers, so one at a time. */
const REPROVIDE = { concurrency: 1 }

/** What it takes to turn a stream that the library has not dialled into a connection of the host. */
export interface UpgradeComponents {
  upgrader: Upgrader
  logger: ComponentLogger
  transportManager: TransportManager
}

export interface HostServices extends Record<string, unknown> {
  upgrading: UpgradeComponents
  /** The library's own; it hides public addresses until somebody vouches for them. */
  addressManager: AddressManager
  identify: Identify
  identifyPush: IdentifyPush
  ping: Ping
  pubsub: GossipSub
  /** Absent with `dht: false`. */
  dht?: SingleKadDHT
}

export type Host = Libp2p<HostServices>

/** Parts of the host that it gives to its services. */
export type ReachComponents = CircuitRelayServerComponents & { upgrader: Upgrader; logger: ComponentLogger }

/** What connections over relays take, as the library wants it. */
export interface RelayParts {
  transport: ReturnType<typeof circuitRelayTransport>
  service: (components: ReachComponents) => object
  gater(): ConnectionGater
  /** Where we are reached over relays, with PeerId. */
  addresses(): Multiaddr[]
}

export interface HostOptions {
  privateKey: PrivateKey
  /** Open already; the host neither opens nor closes it. */
  datastore: Datastore
  /** Multiaddrs; `/memory/NAME` for nodes within one process. */
  listen: string[]
  memoryTransport?: ReturnType<typeof memory> | undefined
  /** Told to others besides: where a router or a container hands on a port. */
  announce?: string[]
  /** Subnets of the reverse proxies in front of a WebSocket listener. */
  trustedProxies?: readonly string[] | undefined
  /** Fail when one of `listen` cannot be had, instead of taking another port or going on with the others. */
  strictListen: boolean
  /** Where the node listened before a restart. */
  listenedOn?: readonly string[] | undefined
  /** An address of `listen` on which nobody can call. */
  onDeaf?: (address: Multiaddr, error: Error) => void
  dht: boolean
  policy: DialPolicy
  /** Asked before `policy`. */
  gater?: ConnectionGater
  /** For those who cannot call one another. Undefined: no connections over relays. */
  reach?: RelayParts
  /** TLS; the library's by default. */
  tls?: ReturnType<typeof tls>
  /** In a group: every connection must pass it. */
  admission?: GroupAdmission | undefined
  /** Counts what goes over the connections. */
  traffic: Metrics
  /** Name and version of the program, as peers see it. */
  userAgent: string
}

/**
 * Makes a host without starting it.
 *
 * TLS comes before noise: with sends of 1 MiB it moves more bytes per CPU second. `passthroughMapper` keeps private
 * addresses in the DHT, which is what a LAN lives by; whom they are told is decided where they are given out.
 */
export async function createHost(options: HostOptions): Promise<Host> {
  const isLocal = (address: string): boolean => address.startsWith('/memory/')
  const inMemory = options.listen.some(isLocal)
  const onlyInMemory = inMemory && options.listen.every(isLocal)
  const { admission } = options
  const admitted = <Components>(encrypter: EncrypterFactory<Components>): EncrypterFactory<Components> =>
    admission?.wrap(encrypter) ?? encrypter
  const tcpFirst = new TcpFirst()
  const host = await createLibp2p({
    start: false,
    privateKey: options.privateKey,
    datastore: options.datastore,
    logger: hostLogger(process.env.DEBUG),
    metrics: () => options.traffic,
    nodeInfo: { userAgent: options.userAgent },
    addresses: {
      listen: options.listen,
      appendAnnounce: options.announce ?? [],
      // Zones are names of this machine's interfaces.
      announceFilter: addresses => [
        ...addresses.filter(address => !hasZone(address)),
        ...(options.reach?.addresses() ?? [])
      ]
    },
    transports: [
      ...(inMemory ? [options.memoryTransport ?? memory()] : []),
      ...(onlyInMemory
        ? []
        : [
            tcpFirst.limit(
              lanTcp({ anyPort: !options.strictListen, earlier: options.listenedOn, onDeaf: options.onDeaf })
            ),
            webSocketTransport({
              trustedProxies: options.trustedProxies,
              isNamed: address => options.policy.hasNamedHost(address)
            })
          ]),
      ...(options.reach === undefined || onlyInMemory ? [] : [options.reach.transport])
    ],
    // Nobody listens within a process, and where a hundred nodes share one more than half of the work would be TLS.
    connectionEncrypters: [
      ...(onlyInMemory ? [admitted(plaintext())] : []),
      admitted(options.tls ?? tls()),
      admitted(noise()),
      networkMismatchEncrypter(admission !== undefined)
    ],
    streamMuxers: [muxer()],
    transportManager: {
      faultTolerance: options.strictListen ? FaultTolerance.FATAL_ALL : FaultTolerance.NO_FATAL
    },
    connectionManager: {
      maxConnections: MAX_CONNECTIONS,
      addressSorter: dialOrder,
      resolvers: { dnsaddr: options.policy.resolver() },
      // The DHT marks those near it as peers to keep, and the library would dial them back within a moment, whoever hung up
      // and why. Whom to dial again is up to the supervisor.
      maxParallelReconnects: 0,
      inboundConnectionThreshold: inMemory ? Number.POSITIVE_INFINITY : INBOUND_PER_SECOND_AND_IP,
      maxIncomingPendingConnections: inMemory ? 10_000 : MAX_PENDING_CONNECTIONS
    },
    // It aborts a connection whose ping waits behind data. ConnectionMonitor takes its place.
    connectionMonitor: { enabled: false },
    peerStore: { maxAddressAge: PEER_AGE_MS, maxPeerAge: PEER_AGE_MS },
    connectionGater: composeGaters(
      options.gater ?? {},
      options.policy.gater(),
      options.reach?.gater() ?? {},
      tcpFirst.gater
    ),
    services: {
      upgrading,
      addressManager: (components: { addressManager: AddressManager }) => components.addressManager,
      ...(options.reach === undefined ? {} : { relay: options.reach.service }),
      tolerantUnhandle,
      ...identifyServices(),
      ping: ping({ maxInboundStreams: PING_STREAMS, maxOutboundStreams: PING_STREAMS }),
      pubsub: gossipsub({
        ...ANNOUNCE_GOSSIP,
        allowPublishToZeroTopicPeers: true,
        fallbackToFloodsub: false,
        maxInboundDataLength: MAX_GOSSIP_RPC_BYTES
      }),
      ...(options.dht
        ? {
            dht: addressFilteringDht({
              protocol: DHT_PROTOCOL,
              clientMode: false,
              peerInfoMapper: passthroughMapper,
              allowQueryWithZeroPeers: true,
              reprovide: REPROVIDE
            })
          }
        : {})
    }
  })
  cacheReads(host.peerStore)
  skipIdleWrites(host.peerStore)
  return host as unknown as Host
}

export type BareHost = Libp2p<{ upgrading: UpgradeComponents }>

export interface BareHostOptions {
  privateKey: PrivateKey
  encrypter: NonNullable<Libp2pOptions['connectionEncrypters']>[number]
  transports?: Libp2pOptions['transports']
}

/** A started host that does not listen, and serves no protocol. */
export async function createBareHost({
  privateKey,
  encrypter,
  transports = []
}: BareHostOptions): Promise<BareHost> {
  return await createLibp2p({
    privateKey,
    logger: hostLogger(process.env.DEBUG),
    transports,
    connectionEncrypters: [encrypter],
    streamMuxers: [muxer()],
    connectionMonitor: { enabled: false },
    services: { upgrading }
  })
}

function upgrading({ upgrader, logger, transportManager }: UpgradeComponents): UpgradeComponents {
  return { upgrader, logger, transportManager }
}

function muxer(): ReturnType<typeof withPacing> {
  const streamOptions = {
    maxStreamWindowSize: STREAM_WINDOW_BYTES,
    maxReadBufferLength: STREAM_READ_BUFFER_BYTES
  }
  return withPacing(yamux({ streamOptions, enableKeepAlive: false }))
}

/** Where a host listens for TCP, by every address of this machine; link-local IPv6 addresses with their zone. Without PeerId. */
export function listenAddresses(host: Host): Multiaddr[] {
  const all = host.services.addressManager.getAddressesWithMetadata()
  return all
    .filter(({ type, multiaddr }) => type === 'transport' && !isWebSocket(multiaddr))
    .map(({ multiaddr }) => multiaddr)
}
