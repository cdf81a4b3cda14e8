/**
 * Connects with a peer by the best way there is: directly; else it is asked, over a relay, to call us, or to meet us between the
 * routers, with TCP and then with WebRTC; else over the relay.
 */

import { setTimeout as wait } from 'node:timers/promises'
import type { Connection, Libp2p, PeerId, Stream } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import { abortable } from '../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { TaskLanes } from '../../../node/timing/task-lanes.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { PathRetries } from '../../../reach/path-retries.ts'
import { directConnection } from '../connected.ts'
import { isCircuit, isDialable, isPunchedPath, isWebSocket } from '../host/addresses.ts'
import { setRedial } from '../host/connection-monitor.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { closeIfSilent } from '../host/moved-peers.ts'
import { socketOf } from '../host/own-addresses.ts'
import { withoutPeer } from '../host/reported-addresses.ts'
import { SEND_PROTOCOL } from '../send/send-streams.ts'
import { directConnectionTo, hasInternetPeer } from './circuits.ts'
import type { DialBacks } from './dial-backs.ts'
import { isIdlePath } from './direct/channel-connection.ts'
import type { DirectPaths } from './direct/direct-paths.ts'
import type { TcpPunches } from './direct/tcp-punches.ts'
import { NoRouteError } from './no-route.ts'

/** What a relay leaves to those without quota is less than a block. */
const LEAST_BYTES = 1024 * 1024
const CONNECT_MS = 15_000
/** Routers that allow a direct path do so within a second. After this time the relay is used, while the attempt goes on. */
const DIRECT_MS = 1_500
/** For all ways to a direct connection, each of which has a shorter limit of its own. */
const UPGRADE_MS = 45_000
/** Time for a file stream on a replaced circuit to get its first answer: a download is slow to retry a source that gave none. */
const HANDOVER_MS = 1_500
/** Pause after a relay has refused. */
const RETRY_MS = 1_000
/** A peer that has just lost its relay is back there within this time. */
const RESERVE_MS = 3_000
/** A popular file has dozens of providers. A class that dialled them all at once would crowd out its own circuits. */
const MAX_RELAYED_DIALS = 2

export interface PeerDialerOptions {
  host: Pick<Libp2p, 'dial' | 'getConnections' | 'peerStore'>
  policy: Pick<DialPolicy, 'allowRelay'>
  calls: Pick<DialBacks, 'ask'>
  punches: Pick<TcpPunches, 'open'>
  paths: Pick<DirectPaths, 'open'>
  clock: Clock
  /** Addresses of relays that we are connected with, up to `/p2p-circuit`. */
  relays(): readonly Multiaddr[]
  /** Our addresses that may be reachable, grouped by IP. */
  callable(): Multiaddr[][]
  /** The protocol that needs more than a relay gives to those without quota. */
  bulk: string
  /** Dials through a DHT. Undefined for a peer that cannot be found there. */
  meet?: ((peer: PeerKey) => Promise<Connection> | undefined) | undefined
  onDebug(error: unknown, what: string): void
}

export class PeerDialer {
  readonly #options: PeerDialerOptions
  /** Attempts at a direct connection that are under way. */
  readonly #upgrades = new Map<PeerKey, { relayed: Connection; direct: Promise<Connection | undefined> }>()
  readonly #relayedDials = new TaskLanes<'all'>(MAX_RELAYED_DIALS)
  /** For each relayed connection that we use: the wait for the first attempt, and when the next one is due. */
  readonly #attempts = new WeakMap<Connection, { first: Promise<unknown>; retries: PathRetries }>()

  constructor(options: PeerDialerOptions) {
    this.#options = options
  }

  /** As `dialProtocol` of the host does it. */
  readonly dialProtocol: Libp2p['dialProtocol'] = async (id, protocols, options = {}): Promise<Stream> => {
    const signal = options.signal ?? AbortSignal.timeout(CONNECT_MS)
    const peer = String(id)
    let connection: Connection | undefined = await this.#connect(peer, signal)
    const left = connection.limits?.bytes
    if (protocols === this.#options.bulk && left !== undefined && left < LEAST_BYTES)
      connection = await abortable(Promise.resolve(this.#upgrades.get(peer)?.direct), signal)
    if (connection === undefined) throw new NoRouteError('relay-used-up')
    try {
      return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
    } catch (error) {
      const isLost = connection.status !== 'open'
      const isReplaced = isCircuit(connection.remoteAddr)
        ? isLost || directConnectionTo(this.#options.host, peer) !== undefined
        : isLost && isPunchedPath(connection.remoteAddr)
      if (!isReplaced) throw error
      // A dead path was found out meanwhile, or a circuit has given way to a direct connection.
      const next = await this.#connect(peer, signal)
      return await next.newStream(protocols, { ...options, runOnLimitedConnection: true })
    }
  }

  /** For one short question: peers grant few direct paths a minute, and those are for files. */
  readonly dialBriefly: Libp2p['dialProtocol'] = async (id, protocols, options = {}): Promise<Stream> => {
    const connection = await this.connectBriefly(
      String(id),
      options.signal ?? AbortSignal.timeout(CONNECT_MS)
    )
    return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
  }

  async connectBriefly(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    return directConnection(this.#options.host, peer) ?? (await this.#dial(peer, signal))
  }

  /** Our public address may have changed: replaces the direct paths that have died of it. Never rejects. */
  async renewPaths(): Promise<void> {
    const paths = this.#options.host.getConnections().filter(({ remoteAddr }) => isPunchedPath(remoteAddr))
    using limit = timeLimit(systemClock, CONNECT_MS)
    await Promise.allSettled(
      paths.map(
        async path =>
          (await closeIfSilent(path)) && (await this.#connect(String(path.remotePeer), limit.signal))
      )
    )
  }

  /** Tries again for direct paths to the peers from which we download through a relay. Call it every few seconds. */
  retryRelayed(): void {
    const { host, bulk } = this.#options
    for (const connection of host.getConnections())
      if (
        this.#isRetryDue(connection) &&
        connection.streams.some(({ protocol, direction }) => protocol === bulk && direction === 'outbound')
      )
        void this.#upgradeOnce(connection)
  }

  /** A stalled punched connection gives way to a relayed one, whose first use starts a new attempt. */
  onConnection(connection: Connection): void {
    if (isPunched(connection))
      setRedial(connection, signal => this.#dialCircuit(connection.remotePeer, signal))
  }

  async #connect(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host } = this.#options
    const open = directConnection(host, peer)
    // Nothing ends a path when the peer's address changes, or a path over UDP when the peer is killed.
    if (open !== undefined && this.#isIdle(open)) await abortable(closeIfSilent(open), signal)
    const found = directConnection(host, peer) ?? (await this.#dialPatiently(peer, signal))
    if (!isCircuit(found.remoteAddr)) return found
    const attempt = this.#attempts.get(found) ?? {
      first: Promise.race([this.#upgradeOnce(found), wait(DIRECT_MS, undefined, { ref: false })]),
      retries: new PathRetries()
    }
    this.#attempts.set(found, attempt)
    if (this.#isRetryDue(found)) void this.#upgradeOnce(found)
    await abortable(attempt.first, signal)
    return directConnectionTo(host, peer) ?? found
  }

  /** Whether it is a path that carries no file, so that an answer on it would come at once. */
  #isIdle(connection: Connection): boolean {
    if (!isPunched(connection)) return isIdlePath(connection)
    return !connection.streams.some(({ protocol }) => protocol === this.#options.bulk)
  }

  #isRetryDue(relayed: Connection): boolean {
    return this.#attempts.get(relayed)?.retries.isDue(this.#options.clock.timers.uptime()) === true
  }

  /** Joins an attempt that is under way, or follows it if its circuit has closed, as when a quota runs out. Never rejects. */
  #upgradeOnce(relayed: Connection): Promise<Connection | undefined> {
    const { host, clock } = this.#options
    const peer = relayed.remotePeer.toString()
    const running = this.#upgrades.get(peer)
    if (running?.relayed.status === 'open') return running.direct
    const direct = Promise.resolve(running?.direct)
      .then(() => this.#upgrade(peer, relayed))
      .finally(() => {
        if (this.#upgrades.get(peer)?.direct !== direct) return
        this.#upgrades.delete(peer)
        for (const each of host.getConnections(relayed.remotePeer))
          this.#attempts.get(each)?.retries.onAttempt(clock.timers.uptime())
      })
    this.#upgrades.set(peer, { relayed, direct })
    return direct
  }

  async #upgrade(peer: PeerKey, relayed: Connection): Promise<Connection | undefined> {
    const { host, punches, paths, onDebug } = this.#options
    using limit = timeLimit(systemClock, UPGRADE_MS)
    const ways = [
      () => this.#called(peer, relayed, limit.signal),
      () => punches.open(relayed, limit.signal),
      () => paths.open(relayed, limit.signal)
    ]
    // The peer may be making the same attempts, and closes the circuit if it succeeds first.
    for (const way of ways)
      if (relayed.status === 'open' && directConnectionTo(host, peer) === undefined)
        await way().catch(error => onDebug(error, `direct path to ${peer}`))
    const direct = directConnectionTo(host, peer)
    if (direct !== undefined)
      for (const each of host.getConnections(relayed.remotePeer))
        if (isCircuit(each.remoteAddr)) void this.#retire(each)
    return direct
  }

  /** Streams start again on the direct connection. That of a `send` cannot, so the circuit stays for it, without the files. */
  async #retire(relayed: Connection): Promise<void> {
    const { bulk, onDebug } = this.#options
    const carries = (id: string): boolean => relayed.streams.some(({ protocol }) => protocol === id)
    if (carries(bulk)) await wait(HANDOVER_MS, undefined, { ref: false })
    if (!carries(SEND_PROTOCOL))
      return await relayed.close().catch(error => onDebug(error, 'closing a circuit'))
    for (const stream of relayed.streams.filter(({ protocol }) => protocol === bulk))
      stream.abort(new Error('moved to a direct connection'))
  }

  /** A new relayed connection, although a direct one exists. */
  async #dialCircuit(id: PeerId, signal: AbortSignal): Promise<Connection> {
    const { host, policy, relays } = this.#options
    using _permit = policy.allowRelay(id.toString())
    const { addresses } = await host.peerStore.get(id, { signal })
    const places = [...relays(), ...addresses.map(({ multiaddr }) => multiaddr).filter(isCircuit)]
    return await host.dial(
      places.map(place => place.encapsulate(`/p2p/${id}`)),
      { force: true, signal }
    )
  }

  /** The connection with which it has called us back. */
  async #called(peer: PeerKey, relayed: Connection, signal: AbortSignal): Promise<Connection | undefined> {
    const { host, calls, callable, onDebug } = this.#options
    // The circuit does not show which address family the peer has.
    for (const own of callable()) {
      const answer = await calls
        .ask(relayed, own, signal)
        .catch(error => onDebug(error, `dial-back by ${peer}`))
      const direct = answer === 'called' ? directConnection(host, peer) : undefined
      if (direct !== undefined && !isCircuit(direct.remoteAddr)) return direct
    }
    return undefined
  }

  /** A relay that is full, or a peer that takes no more calls this minute, may agree a moment later. */
  async #dialPatiently(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
      try {
        return await this.#dial(peer, signal)
      } catch (error) {
        this.#options.onDebug(error, `dialing ${peer}`)
        const mayReserve = error instanceof NoRouteError && this.#options.relays().length > 0
        if (waitedMs >= (isBusy(error) ? CONNECT_MS : mayReserve ? RESERVE_MS : 0)) throw error
      }
      await wait(RETRY_MS, undefined, { signal })
    }
  }

  /** A dial that has begun outlasts an impatient caller: the next attempt joins it, instead of repeating its handshake. */
  async #dialToTheEnd(target: PeerId | Multiaddr[]): Promise<Connection> {
    using limit = timeLimit(systemClock, CONNECT_MS)
    return await this.#options.host.dial(target, { signal: limit.signal })
  }

  async #dial(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const meeting = this.#options.meet?.(peer)
    if (meeting === undefined) return await this.#dialAddresses(peer, signal)
    try {
      return await abortable(Promise.any([this.#dialAddresses(peer, signal), meeting]), signal)
    } catch (error) {
      signal.throwIfAborted()
      const [, cause] = (error as AggregateError).errors
      throw reasonOf(cause) === 'random-ports' ? new NoRouteError('random-ports', { cause }) : cause
    }
  }

  async #dialAddresses(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host, policy, relays } = this.#options
    using _permit = policy.allowRelay(peer)
    const id = peerIdFromString(peer)
    const ownPlaces = async (): Promise<Multiaddr[]> => {
      const known = await host.peerStore.get(id).catch(() => undefined)
      const all =
        known?.addresses.map(({ multiaddr }) => withoutPeer(multiaddr).encapsulate(`/p2p/${peer}`)) ?? []
      return all.filter(address => isDialable(address) && !isCircuit(address))
    }
    const places = relays().map(place => place.encapsulate(`/p2p/${peer}`))
    const direct = await ownPlaces()
    const isDirectFirst = direct.length > 0
    const relayed = isDirectFirst ? undefined : await this.#dialRelayed(peer, places, signal)
    if (relayed !== undefined) return relayed
    try {
      // Our TCP may be blocked. In one dial with a WebSocket, it gets only a head start.
      const target = isDirectFirst && places.some(isWebSocket) ? [...direct, ...places] : id
      return await abortable(this.#dialToTheEnd(target), signal)
    } catch (cause) {
      signal.throwIfAborted()
      if ((cause as Error).name === 'DialDeniedError' || isBusy(cause)) throw cause
      // Most homes use the same private range, so an address on "our" LAN may belong to another home.
      const fallback = isDirectFirst ? await this.#dialRelayed(peer, places, signal) : undefined
      if (fallback !== undefined) return fallback
      if ((await ownPlaces()).length > 0 || !hasInternetPeer(host)) throw cause
      throw new NoRouteError(places.length > 0 ? 'not-at-relay' : 'behind-router', { cause })
    }
  }

  /** Undefined when none of our relays has the peer. */
  async #dialRelayed(
    peer: PeerKey,
    places: Multiaddr[],
    signal: AbortSignal
  ): Promise<Connection | undefined> {
    if (places.length === 0) return undefined
    const dialing = this.#relayedDials.run('all', async () => {
      signal.throwIfAborted()
      return await this.#dialToTheEnd(places)
    })
    try {
      return await abortable(dialing, signal)
    } catch (error) {
      signal.throwIfAborted()
      if (isBusy(error)) throw error
      this.#options.onDebug(error, `dialing ${peer} through a relay`)
      return undefined
    }
  }
}

function isPunched(connection: Connection): boolean {
  return isPunchedPath(connection.remoteAddr) && socketOf(connection) !== undefined
}

/** A relay knows the peer and could not connect us now. The library gives the relay's status only in its message. */
function isBusy(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isBusy)
  return (
    error instanceof Error && /relay with status (CONNECTION_FAILED|PERMISSION_DENIED)/.test(error.message)
  )
}
