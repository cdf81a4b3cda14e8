/**
 * How others reach this node: whether it can be called, by the word of a peer that has tried; else over relays. A node that
 * can be called is a relay for others.
 */

import type { Connection, PeerId } from '@libp2p/interface'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { ReachFacts } from '../../../node/reach/reach-view.ts'
import { RelayQuota } from '../../../reach/relay-quota.ts'
import { isPublicPlace } from '../host/addresses.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { composeGaters } from '../host/gaters.ts'
import { type Host, listenAddresses, type ReachComponents, type RelayParts } from '../host/host.ts'
import type { Protocols } from '../protocols.ts'
import { CALL_PROTOCOL, Calls, callable } from './calls.ts'
import { isOnline } from './circuits.ts'
import { canFindPaths, DirectPaths } from './direct/direct-paths.ts'
import { StunServer } from './direct/stun.ts'
import { PeerDialer } from './peer-dialer.ts'
import { PortMapping } from './port-mapping.ts'
import { RelayReservations } from './relay-reservations.ts'
import { RelayServer } from './relay-server.ts'

const LOOK_MS = 5_000
/** How long the word of a peer is taken, ms. */
const TESTED_MS = 30 * 60_000
/** Pause after a test that said nothing. */
const RETRY_MS = 60_000
const FINDS_PATHS = canFindPaths()

/** Somebody has tried to call us at these addresses. */
export interface ReachTest {
  by: PeerKey
  at: number
  succeeded: boolean
  addresses: string
}

export interface ReachOptions {
  clock: Clock
  dial: boolean
  /** The protocol of files. */
  bulk: string
  /** Ask the router for a port. */
  mapPorts: boolean
  /** Bytes a day that this node passes on for others. */
  relayBytes: number
  isOurs(peer: PeerKey): boolean
  isNeighbour(peer: PeerKey): boolean
  /** An expected failure, such as a path that the routers do not allow. */
  onDebug(error: unknown, what: string): void
  onError(error: unknown): void
}

export class Reach {
  readonly #reservations: RelayReservations
  readonly #server: RelayServer
  readonly #mapping: PortMapping
  readonly #stun: StunServer
  readonly #options: ReachOptions
  #host: Host | undefined
  #components: ReachComponents | undefined
  #calls: Calls | undefined
  #paths: DirectPaths | undefined
  #dialer: PeerDialer | undefined
  #timer: NodeJS.Timeout | undefined
  #test: ReachTest | undefined
  #testAt = 0
  #looking = false

  constructor(options: ReachOptions) {
    const { clock, relayBytes, isOurs, isNeighbour, onError, onDebug } = options
    this.#options = options
    const isKnown = (peer: PeerKey): boolean => isNeighbour(peer) || isOurs(peer)
    const onPlace = (): void => void this.#dialer?.renewPaths()
    this.#reservations = new RelayReservations({ clock, isKnown, onPlace, onError, onDebug })
    const quota = relayBytes > 0 ? new RelayQuota(relayBytes, clock.now()) : undefined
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
    const { clock, dial, bulk, onDebug } = this.#options
    this.#host = host
    this.#calls = new Calls({ host, clock, dial, protocols })
    const components = this.#components as ReachComponents
    this.#paths = new DirectPaths({ host, components, clock, dial, protocols })
    const [calls, paths, relays] = [this.#calls, this.#paths, () => this.#reservations.relays()]
    this.#dialer = new PeerDialer({ host, policy, calls, paths, relays, bulk, onDebug })
    return this.#dialer
  }

  /** Before the host starts. */
  async start(): Promise<void> {
    const host = this.#host as Host
    await this.#calls?.start()
    await this.#paths?.start()
    this.#reservations.start(host)
    host.addEventListener('peer:disconnect', this.#onDisconnect)
    host.addEventListener('peer:identify', this.#onNews)
    this.#timer = setInterval(this.#onNews, LOOK_MS)
    this.#timer.unref()
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#host?.removeEventListener('peer:disconnect', this.#onDisconnect)
    this.#host?.removeEventListener('peer:identify', this.#onNews)
    this.#reservations.stop()
    await this.#mapping.stop()
    this.#stun.stop()
    await this.#server.turn('off')
    await this.#paths?.stop()
    await this.#calls?.stop()
  }

  facts(): ReachFacts {
    const host = this.#host as Host
    return {
      hasAddress: host.getMultiaddrs().some(isPublicPlace),
      test: this.test(),
      relays: this.#reservations.places(),
      findsPaths: FINDS_PATHS,
      isOnline: isOnline(host)
    }
  }

  /** The last test, if it was of the addresses that we have now. */
  test(): ReachTest | undefined {
    return this.#test?.addresses === this.#own().join() ? this.#test : undefined
  }

  /** Strangers can call, as far as we know. A name that was announced is not tried. */
  isPublic(): boolean {
    return this.facts().hasAddress && this.test()?.succeeded !== false
  }

  #own(): Multiaddr[] {
    return callable(this.#host?.getMultiaddrs() ?? [])
  }

  readonly #onNews = (): void => {
    if (this.#looking) return
    this.#looking = true
    this.#look()
      .catch(this.#options.onError)
      .finally(() => {
        this.#looking = false
      })
  }

  readonly #onDisconnect = ({ detail }: CustomEvent<PeerId>): void => {
    this.#server.onGone(detail)
  }

  async #look(): Promise<void> {
    if (this.#host?.status !== 'started') return
    if (this.#options.mapPorts) this.#mapping.follow(this.#host, this.#options.clock.now())
    await this.#ask()
    const isPublic = this.isPublic()
    await this.#server.turn(isPublic ? 'on' : 'off')
    await this.#answerStun(isPublic && this.#options.relayBytes > 0)
    await this.#reservations.follow(isPublic)
  }

  /** Those whom we connect find a path of their own with it. */
  async #answerStun(isWanted: boolean): Promise<void> {
    const [, tcp] = listenAddresses(this.#host as Host)[0]?.getComponents() ?? []
    if (!isWanted || tcp?.name !== 'tcp') this.#stun.stop()
    // Where another program has the port, they go on over us.
    else await this.#stun.start(Number(tcp.value)).catch(error => this.#options.onDebug(error, 'STUN server'))
  }

  /** Lets somebody on the Internet try whether we can be called. */
  async #ask(): Promise<void> {
    const now = this.#options.clock.now()
    const own = this.#own()
    const test = this.test()
    const isFresh = test !== undefined && now - test.at < TESTED_MS
    if (own.length === 0 || isFresh || now < this.#testAt) return
    const tester = await this.#tester()
    if (tester === undefined) return
    this.#testAt = now + RETRY_MS
    const answer = await this.#calls?.ask(tester, own, AbortSignal.timeout(RETRY_MS)).catch(() => undefined)
    if (answer !== 'called' && answer !== 'unreachable') return
    const by = tester.remotePeer.toString()
    this.#test = { by, at: now, succeeded: answer === 'called', addresses: own.join() }
  }

  async #tester(): Promise<Connection | undefined> {
    const host = this.#host as Host
    for (const connection of host.getConnections()) {
      if (!isPublicPlace(connection.remoteAddr)) continue
      const peer = await host.peerStore.get(connection.remotePeer).catch(() => undefined)
      if (peer?.protocols.includes(CALL_PROTOCOL) === true) return connection
    }
    return undefined
  }
}
