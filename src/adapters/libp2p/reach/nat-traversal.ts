/**
 * How peers reach this node: at a public address, or through relays. A node with a public address is a relay for others.
 */

import type { IdentifyResult } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { quotaWarnings, type ReachStatus } from '../../../node/reach/reach-view.ts'
import type { Observation } from '../../../reach/reachability.ts'
import { RelayQuota } from '../../../reach/relay-quota.ts'
import { ipOf, isPublicDirectAddress, isWebSocket } from '../host/addresses.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { composeGaters } from '../host/gaters.ts'
import { type Host, listenAddresses, type ReachComponents, type RelayParts } from '../host/host.ts'
import { HostService } from '../host-service.ts'
import type { Protocols } from '../protocols.ts'
import { AddressTests, type OwnAddress } from './address-tests.ts'
import { hasInternetPeer } from './circuits.ts'
import { DialBacks } from './dial-backs.ts'
import { canFindPaths, DirectPaths } from './direct/direct-paths.ts'
import { StunServer } from './direct/stun.ts'
import { TcpPunches } from './direct/tcp-punches.ts'
import { PeerDialer, type PeerDialerOptions } from './peer-dialer.ts'
import { PortMapping } from './port-mapping.ts'
import { RelayReservations } from './relay-reservations.ts'
import { RelayServer } from './relay-server.ts'

const LOOK_MS = 5_000
const FINDS_PATHS = canFindPaths()

export interface NatTraversalOptions {
  clock: Clock
  dial: boolean
  /** The protocol of files. */
  bulk: string
  /** Ask the router for a port. */
  mapPorts: boolean
  /** Bytes a day that this node passes on for others. */
  relayBytes: number
  /** Every peer is a member, and is limited only by the total. */
  isGroup?: boolean
  meet?: PeerDialerOptions['meet']
  isOurs(peer: PeerKey): boolean
  isNeighbour(peer: PeerKey): boolean
  /** An expected failure, such as a path that the routers do not allow. */
  onDebug(error: unknown, what: string): void
  onError(error: unknown): void
}

export class NatTraversal extends HostService<NatTraversalOptions> {
  readonly #reservations: RelayReservations
  readonly #server: RelayServer
  readonly #quota: RelayQuota | undefined
  readonly #mapping: PortMapping
  readonly #stun: StunServer
  #host: Host | undefined
  #components: ReachComponents | undefined
  #calls: DialBacks | undefined
  #punches: TcpPunches | undefined
  #paths: DirectPaths | undefined
  #dialer: PeerDialer | undefined
  #tests: AddressTests | undefined
  #testing: Promise<void> | undefined
  #looking = false

  constructor(options: NatTraversalOptions) {
    super(options)
    const { clock, relayBytes, isOurs, isNeighbour, onError, onDebug } = options
    const isKnown = (peer: PeerKey): boolean => isNeighbour(peer) || isOurs(peer)
    const onPlace = (): void => void this.#dialer?.renewPaths()
    this.#reservations = new RelayReservations({ clock, isKnown, onPlace, onError, onDebug })
    const quota = relayBytes > 0 ? new RelayQuota(relayBytes, clock.now(), options.isGroup) : undefined
    this.#quota = quota
    this.#server = new RelayServer({ quota, clock, isOurs, onDebug })
    this.#mapping = new PortMapping(onDebug)
    this.#stun = new StunServer(clock)
  }

  /** For the host, which is made before all else. */
  parts(): RelayParts {
    const [reservations, server] = [this.#reservations, this.#server]
    return {
      transport: reservations.transport,
      service: components => {
        this.#components = components
        return server.service(components)
      },
      gater: () => composeGaters(reservations.gater(), server.gater()),
      addresses: () => reservations.addresses()
    }
  }

  /** What dials for those who move files. */
  attach(host: Host, policy: DialPolicy, protocols: Protocols): PeerDialer {
    const { clock, dial, bulk, meet, onDebug } = this.options
    this.#host = host
    this.#calls = new DialBacks({ host, clock, dial, protocols })
    const components = this.#components as ReachComponents
    this.#paths = new DirectPaths({ host, components, clock, dial, protocols })
    const punches = new TcpPunches({ host, components, policy, clock, dial, protocols })
    this.#punches = punches
    const [calls, paths, relays] = [this.#calls, this.#paths, () => this.#reservations.relays()]
    this.#tests = new AddressTests({ host, calls, clock, onDebug })
    const callable = (): Multiaddr[][] =>
      this.#own().flatMap(({ addresses, reachability }) =>
        reachability.verdict === 'unreachable' ? [] : [addresses]
      )
    this.#dialer = new PeerDialer({
      host,
      policy,
      callable,
      calls,
      punches,
      paths,
      relays,
      clock,
      bulk,
      meet,
      onDebug
    })
    return this.#dialer
  }

  /** Before the host starts. */
  async start(): Promise<void> {
    const host = this.#host as Host
    await this.#calls?.start()
    await this.#punches?.start()
    await this.#paths?.start()
    this.#reservations.start(host)
    this.listen(host, 'connection:open', ({ detail }) => this.#dialer?.onConnection(detail))
    this.listen(host, 'peer:disconnect', ({ detail }) => this.#server.onGone(detail))
    this.listen(host, 'peer:identify', this.#onIdentify)
    this.every(LOOK_MS, this.#onNews)
  }

  override async stop(): Promise<void> {
    await super.stop()
    await this.#testing
    await this.#reservations.stop()
    await this.#mapping.stop()
    this.#stun.stop()
    await this.#server.turn('off')
    await this.#paths?.stop()
    await this.#punches?.stop()
    await this.#calls?.stop()
  }

  facts(): ReachStatus {
    const host = this.#host as Host
    const tcp = listenAddresses(host)[0]?.getComponents()[1]
    const places = this.#publicPlaces()
    const outward = host
      .getConnections()
      .map(({ remoteAddr }) => remoteAddr)
      .filter(isPublicDirectAddress)
    return {
      port: tcp?.name === 'tcp' ? Number(tcp.value) : undefined,
      isRelayOff: this.#quota === undefined,
      hasInbound: host
        .getConnections()
        .some(
          ({ direction, remoteAddr }) =>
            direction === 'inbound' && isPublicDirectAddress(remoteAddr) && !isWebSocket(remoteAddr)
        ),
      hasAddress: places.length > 0,
      isWebSocketOnly:
        places.length > 0 ? places.every(isWebSocket) : outward.length > 0 && outward.every(isWebSocket),
      test: this.#test(),
      relays: this.#reservations.places(),
      findsPaths: FINDS_PATHS,
      randomPorts: this.#punches?.obstacle(),
      mappedPort: this.#mapping.mapped(),
      isMappingOff: !this.options.mapPorts,
      router: this.#mapping.obstacle(),
      isOnline: hasInternetPeer(host)
    }
  }

  warnings(): string[] {
    return this.#quota === undefined ? [] : quotaWarnings(this.#quota.use(this.options.clock.now()))
  }

  /** Whether peers can dial this node, as far as it knows. Announced names and WebSockets are not tested. */
  isPublic(): boolean {
    const places = this.#publicPlaces()
    return places.some(isWebSocket) || (places.length > 0 && this.#test()?.succeeded !== false)
  }

  /** A machine on a campus may have a public address behind the firewall that has made it dial a WebSocket. */
  #publicPlaces(): Multiaddr[] {
    const places = this.#host?.getMultiaddrs().filter(isPublicDirectAddress) ?? []
    const relays = this.#reservations.relays()
    const isFirewalled = relays.length > 0 && relays.every(isWebSocket) && this.#test()?.succeeded !== true
    return isFirewalled ? places.filter(isWebSocket) : places
  }

  /** The latest success; or a failure, when every address is known to be unreachable. */
  #test(): Observation | undefined {
    const all = this.#own().map(({ reachability }) => reachability)
    const proven = all.find(({ verdict }) => verdict === 'reachable')
    return (proven ?? (all.every(({ verdict }) => verdict === 'unreachable') ? all[0] : undefined))?.last
  }

  /** Many peers have no IPv6, so only an IPv4 address or a name makes reservations unnecessary. */
  #needsRelay(): boolean {
    if (this.#publicPlaces().length === 0) return true
    const verdict = this.#own().find(({ isIPv4 }) => isIPv4)?.reachability.verdict
    if (verdict !== undefined) return verdict === 'doubtful' || verdict === 'unreachable'
    return (
      this.#host?.getMultiaddrs().some(each => isPublicDirectAddress(each) && ipOf(each) === undefined) !==
      true
    )
  }

  #own(): OwnAddress[] {
    return this.#tests?.own() ?? []
  }

  readonly #onIdentify = ({ detail }: CustomEvent<IdentifyResult>): void => {
    this.#tests?.onIdentify(detail)
    this.#onNews()
  }

  readonly #onNews = (): void => {
    if (this.#looking) return
    this.#looking = true
    this.#look()
      .catch(this.options.onError)
      .finally(() => {
        this.#looking = false
      })
  }

  async #look(): Promise<void> {
    if (this.#host?.status !== 'started') return
    this.#dialer?.retryRelayed()
    if (this.options.mapPorts) this.#mapping.follow(this.#host, this.options.clock.now())
    // Not awaited: a test takes seconds, and guests must be served meanwhile.
    this.#testing ??= this.#tests
      ?.run(this.stopped)
      .catch(this.options.onError)
      .finally(() => {
        this.#testing = undefined
      })
    const isPublic = this.isPublic()
    await this.#server.turn(isPublic ? 'on' : 'off')
    await this.#answerStun(isPublic && this.options.relayBytes > 0)
    await this.#reservations.follow(!this.#needsRelay())
  }

  /** Those whom we connect find a path of their own with it. */
  async #answerStun(isWanted: boolean): Promise<void> {
    const [, tcp] = listenAddresses(this.#host as Host)[0]?.getComponents() ?? []
    if (!isWanted || tcp?.name !== 'tcp') this.#stun.stop()
    // Where another program has the port, they go on over us.
    else await this.#stun.start(Number(tcp.value)).catch(error => this.options.onDebug(error, 'STUN server'))
  }
}
