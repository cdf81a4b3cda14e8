/**
 * Connects with a peer by the best way there is: directly; else it is asked, over a relay, to call us, or to meet us between the
 * routers; else over the relay.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { Connection, Libp2p, PeerId, Stream } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { TaskLanes } from '../../../node/timing/task-lanes.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { directConnection } from '../connected.ts'
import { isCircuit, isDialable, isPath } from '../host/addresses.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { endIfSilent } from '../host/moved-peers.ts'
import type { Calls } from './calls.ts'
import { isOnline } from './circuits.ts'
import { isIdlePath } from './direct/channel-connection.ts'
import type { DirectPaths } from './direct/direct-paths.ts'
import { NoWayError } from './no-way.ts'

/** What a relay leaves to those without quota is less than a block. */
const LEAST_BYTES = 1024 * 1024
const CONNECT_MS = 15_000
/** Routers that allow a direct path do so within a second. After this time the relay is used, while the attempt goes on. */
const DIRECT_MS = 1_500
/** Pause after a relay has refused. */
const RETRY_MS = 1_000
/** A peer that has just lost its relay is back there within this time. */
const RESERVE_MS = 3_000
/** A popular file has dozens of providers. A class that dialled them all at once would crowd out its own circuits. */
const MAX_RELAYED_DIALS = 2

export interface PeerDialerOptions {
  host: Pick<Libp2p, 'dial' | 'getConnections' | 'peerStore'>
  policy: Pick<DialPolicy, 'allowRelay'>
  calls: Pick<Calls, 'ask'>
  paths: Pick<DirectPaths, 'open'>
  /** Addresses of relays that we are connected with, up to `/p2p-circuit`. */
  relays(): readonly Multiaddr[]
  /** Our addresses that may be reachable, grouped by IP. */
  callable(): Multiaddr[][]
  /** The protocol that needs more than a relay gives to those without quota. */
  bulk: string
  onDebug(error: unknown, what: string): void
}

export class PeerDialer {
  readonly #options: PeerDialerOptions
  /** Attempts at a direct connection that are under way. */
  readonly #upgrades = new Map<PeerKey, Promise<Connection | undefined>>()
  readonly #relayedDials = new TaskLanes<'all'>(MAX_RELAYED_DIALS)
  /** For each relayed connection: resolves with the one to use. */
  readonly #chosen = new WeakMap<Connection, Promise<Connection>>()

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
      connection = await abortable(Promise.resolve(this.#upgrades.get(peer)), signal)
    if (connection === undefined) throw new NoWayError('relay-used-up')
    try {
      return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
    } catch (error) {
      if (
        connection.status === 'open' ||
        !(isPath(connection.remoteAddr) || isCircuit(connection.remoteAddr))
      )
        throw error
      // A dead path was found out meanwhile, or a circuit has given way to a direct connection.
      const next = await this.#connect(peer, signal)
      return await next.newStream(protocols, { ...options, runOnLimitedConnection: true })
    }
  }

  /** For one short question: peers grant few direct paths a minute, and those are for files. */
  readonly dialBriefly: Libp2p['dialProtocol'] = async (id, protocols, options = {}): Promise<Stream> => {
    const peer = String(id)
    const signal = options.signal ?? AbortSignal.timeout(CONNECT_MS)
    const connection = directConnection(this.#options.host, peer) ?? (await this.#dial(peer, signal))
    return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
  }

  /** Our public address may have changed: replaces the direct paths that have died of it. Never rejects. */
  async renewPaths(): Promise<void> {
    const paths = this.#options.host.getConnections().filter(({ remoteAddr }) => isPath(remoteAddr))
    using limit = timeLimit(CONNECT_MS)
    await Promise.allSettled(
      paths.map(
        async path =>
          (await endIfSilent(path)) && (await this.#connect(String(path.remotePeer), limit.signal))
      )
    )
  }

  async #connect(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host } = this.#options
    const open = directConnection(host, peer)
    // Nothing ends a path over UDP when the other side is killed.
    if (open !== undefined && isIdlePath(open)) await abortable(endIfSilent(open), signal)
    const found = directConnection(host, peer) ?? (await this.#dialPatiently(peer, signal))
    if (!isCircuit(found.remoteAddr)) return found
    const chosen = this.#chosen.get(found) ?? this.#choose(peer, found)
    this.#chosen.set(found, chosen)
    return await abortable(chosen, signal)
  }

  async #choose(peer: PeerKey, relayed: Connection): Promise<Connection> {
    const upgrade =
      this.#upgrades.get(peer) ?? this.#upgrade(peer, relayed).finally(() => this.#upgrades.delete(peer))
    this.#upgrades.set(peer, upgrade)
    return (await Promise.race([upgrade, wait(DIRECT_MS, undefined, { ref: false })])) ?? relayed
  }

  async #upgrade(peer: PeerKey, relayed: Connection): Promise<Connection | undefined> {
    using limit = timeLimit(CONNECT_MS)
    const direct =
      (await this.#called(peer, relayed, limit.signal)) ??
      // Random ports, or a firewall, are in the way of some.
      (await this.#options.paths
        .open(relayed, limit.signal)
        .catch(error => void this.#options.onDebug(error, `direct path to ${peer}`)))
    // What runs over it begins anew on the better one.
    if (direct !== undefined)
      void relayed.close().catch(error => this.#options.onDebug(error, 'closing a circuit'))
    return direct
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
        const mayReserve = error instanceof NoWayError && this.#options.relays().length > 0
        if (waitedMs >= (isBusy(error) ? CONNECT_MS : mayReserve ? RESERVE_MS : 0)) throw error
      }
      await wait(RETRY_MS, undefined, { signal })
    }
  }

  /** A dial that has begun outlasts an impatient caller: the next attempt joins it, instead of repeating its handshake. */
  async #dialToTheEnd(target: PeerId | Multiaddr[]): Promise<Connection> {
    using limit = timeLimit(CONNECT_MS)
    return await this.#options.host.dial(target, { signal: limit.signal })
  }

  async #dial(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host, policy, relays } = this.#options
    using _permit = policy.allowRelay(peer)
    const id = peerIdFromString(peer)
    const hasOwnPlace = async (): Promise<boolean> => {
      const known = await host.peerStore.get(id).catch(() => undefined)
      return known?.addresses.some(({ multiaddr }) => isDialable(multiaddr) && !isCircuit(multiaddr)) === true
    }
    const places = relays().map(place => place.encapsulate(`/p2p/${peer}`))
    const isDirectFirst = await hasOwnPlace()
    const relayed = isDirectFirst ? undefined : await this.#dialRelayed(peer, places, signal)
    if (relayed !== undefined) return relayed
    try {
      return await abortable(this.#dialToTheEnd(id), signal)
    } catch (cause) {
      signal.throwIfAborted()
      if ((cause as Error).name === 'DialDeniedError' || isBusy(cause)) throw cause
      // Most homes use the same private range, so an address on "our" LAN may belong to another home.
      const fallback = isDirectFirst ? await this.#dialRelayed(peer, places, signal) : undefined
      if (fallback !== undefined) return fallback
      if ((await hasOwnPlace()) || !isOnline(host)) throw cause
      throw new NoWayError(places.length > 0 ? 'not-at-relay' : 'behind-router', { cause })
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

/** A relay knows the peer and could not connect us now. The library gives the relay's status only in its message. */
function isBusy(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isBusy)
  return (
    error instanceof Error && /relay with status (CONNECTION_FAILED|PERMISSION_DENIED)/.test(error.message)
  )
}
