/**
 * Connects to a peer by the best available route. It tries a direct dial first. Failing that, it connects
 * through a relay and tries a dial-back, TCP hole punching and WebRTC, in that order. The relayed connection
 * is the last resort.
 */

import type { Connection, Libp2p, PeerId, Stream } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import type { Multiaddr } from '@multiformats/multiaddr'
import { abortable } from '../../../base/abort.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { reasonOf } from '../../../base/reasons.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { sleep } from '../../../node/timing/timers.ts'
import { DirectPathBackoff } from '../../../reach/direct-path-backoff.ts'
import { directConnection } from '../connected.ts'
import type { AddressLookup } from '../host/address-filtering-dht.ts'
import { isCircuit, isHolePunched, isWebSocket, scopeOf } from '../host/addresses.ts'
import { setRedial } from '../host/connection-monitor.ts'
import type { DialPolicy } from '../host/dial-policy.ts'
import { socketOf } from '../host/own-address-monitor.ts'
import { storeReportedAddresses, withoutPeerId } from '../host/reported-addresses.ts'
import { closeIfUnresponsive } from '../host/stale-connection-pruner.ts'
import { SEND_PROTOCOL } from '../send/send-streams.ts'
import { directConnectionTo, hasInternetPeer } from './circuits.ts'
import type { DialBacks } from './dial-backs.ts'
import { isIdleDataChannel } from './direct/data-channel-connection.ts'
import type { TcpHolePuncher } from './direct/tcp-hole-puncher.ts'
import type { WebRtcHolePuncher } from './direct/webrtc-hole-puncher.ts'
import { NoRouteError } from './no-route.ts'

/**
 * The minimum remaining circuit limit for a file transfer, in bytes. A relay grants less than one block to
 * peers without quota.
 */
const MIN_TRANSFER_BYTES = 1024 * 1024
const CONNECT_TIMEOUT_MS = 15_000
/**
 * How long to wait for a direct path, in ms. If the routers allow one, it opens within a second. After this
 * time the relay is used while the attempt continues.
 */
const DIRECT_WAIT_MS = 1_500
/**
 * The total timeout for all methods of upgrading to a direct connection, in ms. Each method has its own
 * shorter timeout.
 */
const UPGRADE_TIMEOUT_MS = 45_000
/**
 * How long a relayed connection with a file stream stays open after a direct connection has replaced it, in
 * ms. The stream needs this time to receive its first response, because a download is slow to retry a source
 * that never responded.
 */
const HANDOVER_MS = 1_500
/** The delay before dialling a peer again after a relay has refused the connection, in ms. */
const RETRY_MS = 1_000
/** The time that a peer needs to renew a lost relay reservation, in ms. */
const RESERVE_MS = 3_000
/**
 * The maximum number of concurrent relayed dials. A popular file has dozens of providers, and a classroom of
 * nodes that dialled them all concurrently would exhaust the relay's circuits.
 */
const MAX_RELAYED_DIALS = 2
/**
 * How many trusted peers are asked for the addresses of an unreachable peer, and how long they may take, in
 * ms.
 */
const MAX_REPORTERS = 3
const REPORT_TIMEOUT_MS = 2_000
const MAX_DISALLOWED = 1_000

export interface PeerDialerOptions {
  host: Pick<Libp2p, 'dial' | 'getConnections' | 'peerStore'>
  policy: Pick<DialPolicy, 'allowRelay' | 'isDialable' | 'trustedReporters'>
  /** Undefined without a DHT. */
  lookup: AddressLookup | undefined
  dialBacks: Pick<DialBacks, 'requestDialBack'>
  punches: Pick<TcpHolePuncher, 'open'>
  paths: Pick<WebRtcHolePuncher, 'open'>
  clock: Clock
  /** Returns the addresses of the connected relays, ending in `/p2p-circuit`. */
  relays(): readonly Multiaddr[]
  /** Returns this node's addresses that may be reachable, grouped by IP. */
  dialableAddresses(): Multiaddr[][]
  /** The file transfer protocol, which needs more bytes than a relay grants to peers without quota. */
  bulk: string
  /** Dials a peer through the DHT. Returns undefined if the peer cannot be found there. */
  dialViaDht?: ((peer: PeerKey) => Promise<Connection> | undefined) | undefined
  onDebug(error: unknown, what: string): void
}

export class PeerDialer {
  readonly #options: PeerDialerOptions
  /** The upgrades to a direct connection that are in progress. */
  readonly #upgrades = new Map<PeerKey, { relayed: Connection; direct: Promise<Connection | undefined> }>()
  readonly #relayedDials = new KeyedTaskQueue<'all'>(MAX_RELAYED_DIALS)
  /** For each relayed connection in use: a promise for the first upgrade attempt, and the retry schedule. */
  readonly #attempts = new WeakMap<Connection, { first: Promise<unknown>; retries: DirectPathBackoff }>()
  readonly #disallowed = new Map<PeerKey, true>()

  constructor(options: PeerDialerOptions) {
    this.#options = options
  }

  /**
   * Whether the last dial failed because the peer has only private addresses that may not be dialled. It may
   * well be online.
   */
  isDisallowed(peer: PeerKey): boolean {
    return this.#disallowed.has(peer)
  }

  /** Opens a stream like the host's `dialProtocol`, over the best available route. */
  readonly dialProtocol: Libp2p['dialProtocol'] = async (id, protocols, options = {}): Promise<Stream> => {
    const signal = options.signal ?? AbortSignal.timeout(CONNECT_TIMEOUT_MS)
    const peer = String(id)
    let connection: Connection | undefined = await this.#connect(peer, signal)
    const remainingBytes = connection.limits?.bytes
    if (
      protocols === this.#options.bulk &&
      remainingBytes !== undefined &&
      remainingBytes < MIN_TRANSFER_BYTES
    )
      connection = await abortable(Promise.resolve(this.#upgrades.get(peer)?.direct), signal)
    if (connection === undefined) throw new NoRouteError('relay-used-up')
    try {
      return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
    } catch (error) {
      const isLost = connection.status !== 'open'
      const isReplaced = isCircuit(connection.remoteAddr)
        ? isLost || directConnectionTo(this.#options.host, peer) !== undefined
        : isLost && isHolePunched(connection.remoteAddr)
      if (!isReplaced) throw error
      // Retries on another connection, because this one has died or, if it was relayed, has been replaced by
      // a direct one.
      const next = await this.#connect(peer, signal)
      return await next.newStream(protocols, { ...options, runOnLimitedConnection: true })
    }
  }

  /**
   * Opens a stream for one short request, without upgrading a relayed connection. Peers allow few upgrades
   * per minute, and file transfers need them.
   */
  readonly dialWithoutUpgrade: Libp2p['dialProtocol'] = async (
    id,
    protocols,
    options = {}
  ): Promise<Stream> => {
    const connection = await this.connectWithoutUpgrade(
      String(id),
      options.signal ?? AbortSignal.timeout(CONNECT_TIMEOUT_MS)
    )
    return await connection.newStream(protocols, { ...options, runOnLimitedConnection: true })
  }

  async connectWithoutUpgrade(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    return directConnection(this.#options.host, peer) ?? (await this.#dial(peer, signal))
  }

  /**
   * Replaces the hole-punched paths that have died, e.g. because this node's public address changed. Never
   * rejects.
   */
  async redialDeadHolePunches(): Promise<void> {
    const paths = this.#options.host.getConnections().filter(({ remoteAddr }) => isHolePunched(remoteAddr))
    using limit = timeLimit(systemClock, CONNECT_TIMEOUT_MS)
    await Promise.allSettled(
      paths.map(
        async path =>
          (await closeIfUnresponsive(path)) && (await this.#connect(String(path.remotePeer), limit.signal))
      )
    )
  }

  /**
   * Retries the upgrade to a direct path for peers that this node downloads from through a relay. Call it
   * every few seconds.
   */
  retryDirectUpgrades(): void {
    const { host, bulk } = this.#options
    for (const connection of host.getConnections())
      if (
        this.#isRetryDue(connection) &&
        connection.streams.some(({ protocol, direction }) => protocol === bulk && direction === 'outbound')
      )
        void this.#upgradeOnce(connection)
  }

  /**
   * Registers a redial for a hole-punched TCP connection: if it stalls, a relayed connection replaces it, and
   * the first use of the relayed connection starts a new attempt to connect directly.
   */
  onConnection(connection: Connection): void {
    this.#disallowed.delete(connection.remotePeer.toString())
    if (isPunched(connection))
      setRedial(connection, signal => this.#dialCircuit(connection.remotePeer, signal))
  }

  async #connect(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host } = this.#options
    const open = directConnection(host, peer)
    // Probes an idle hole-punched connection, because it is not closed when the peer's address changes or,
    // over UDP, when the peer is killed.
    if (open !== undefined && this.#isIdle(open)) await abortable(closeIfUnresponsive(open), signal)
    const found = directConnection(host, peer) ?? (await this.#dialWithRetries(peer, signal))
    if (!isCircuit(found.remoteAddr)) return found
    const attempt = this.#attempts.get(found) ?? {
      first: Promise.race([
        this.#upgradeOnce(found),
        sleep(systemClock, DIRECT_WAIT_MS, { keepAlive: false })
      ]),
      retries: new DirectPathBackoff()
    }
    this.#attempts.set(found, attempt)
    if (this.#isRetryDue(found)) void this.#upgradeOnce(found)
    await abortable(attempt.first, signal)
    return directConnectionTo(host, peer) ?? found
  }

  /**
   * Whether the connection is a hole-punched path with no file transfer, so that a probe would get an
   * immediate response.
   */
  #isIdle(connection: Connection): boolean {
    if (!isPunched(connection)) return isIdleDataChannel(connection)
    return !connection.streams.some(({ protocol }) => protocol === this.#options.bulk)
  }

  #isRetryDue(relayed: Connection): boolean {
    return this.#attempts.get(relayed)?.retries.isDue(this.#options.clock.timers.uptime()) === true
  }

  /**
   * Upgrades a relayed connection to a direct one, or joins the upgrade in progress. If that upgrade's
   * circuit has closed, e.g. because a quota ran out, a new upgrade is queued after it. Never rejects.
   */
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
    using limit = timeLimit(systemClock, UPGRADE_TIMEOUT_MS)
    const methods = [
      () => this.#requestDialBack(peer, relayed, limit.signal),
      () => punches.open(relayed, limit.signal),
      () => paths.open(relayed, limit.signal)
    ]
    // Checks the connections before each method, because the peer may also be trying to connect directly, and
    // closes the relayed connection if it succeeds first.
    for (const method of methods)
      if (relayed.status === 'open' && directConnectionTo(host, peer) === undefined)
        await method().catch(error => onDebug(error, `direct path to ${peer}`))
    const direct = directConnectionTo(host, peer)
    if (direct !== undefined)
      for (const each of host.getConnections(relayed.remotePeer))
        if (isCircuit(each.remoteAddr)) void this.#closeReplacedCircuit(each)
    return direct
  }

  /**
   * Closes a relayed connection that a direct one has replaced, so that its streams restart on the direct
   * one. If it carries a `SEND_PROTOCOL` stream, which cannot restart, it stays open and only its file
   * streams are aborted.
   */
  async #closeReplacedCircuit(relayed: Connection): Promise<void> {
    const { bulk, onDebug } = this.#options
    const carries = (id: string): boolean => relayed.streams.some(({ protocol }) => protocol === id)
    if (carries(bulk)) await sleep(systemClock, HANDOVER_MS, { keepAlive: false })
    if (!carries(SEND_PROTOCOL))
      return await relayed.close().catch(error => onDebug(error, 'closing a circuit'))
    for (const stream of relayed.streams.filter(({ protocol }) => protocol === bulk))
      stream.abort(new Error('moved to a direct connection'))
  }

  /** Opens a new relayed connection, even if a direct one exists. */
  async #dialCircuit(id: PeerId, signal: AbortSignal): Promise<Connection> {
    const { host, policy, relays } = this.#options
    using _permit = policy.allowRelay(id.toString())
    const { addresses } = await host.peerStore.get(id, { signal })
    const circuitAddresses = [...relays(), ...addresses.map(({ multiaddr }) => multiaddr).filter(isCircuit)]
    return await host.dial(
      circuitAddresses.map(relayAddress => relayAddress.encapsulate(`/p2p/${id}`)),
      { force: true, signal }
    )
  }

  /** Requests a dial-back, and returns the resulting direct connection, if any. */
  async #requestDialBack(
    peer: PeerKey,
    relayed: Connection,
    signal: AbortSignal
  ): Promise<Connection | undefined> {
    const { host, dialBacks, dialableAddresses, onDebug } = this.#options
    // Tries each address family, because a relayed connection does not show which one the peer supports.
    for (const own of dialableAddresses()) {
      const result = await dialBacks
        .requestDialBack(relayed, own, signal)
        .catch(error => onDebug(error, `dial-back by ${peer}`))
      const direct = result === 'called' ? directConnection(host, peer) : undefined
      if (direct !== undefined && !isCircuit(direct.remoteAddr)) return direct
    }
    return undefined
  }

  /** Dials with retries, because a full relay or a rate-limited peer may accept a moment later. */
  async #dialWithRetries(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    for (let waitedMs = 0; ; waitedMs += RETRY_MS) {
      try {
        return await this.#dial(peer, signal)
      } catch (error) {
        this.#options.onDebug(error, `dialing ${peer}`)
        const mayReserve = error instanceof NoRouteError && this.#options.relays().length > 0
        if (waitedMs >= (isBusy(error) ? CONNECT_TIMEOUT_MS : mayReserve ? RESERVE_MS : 0)) throw error
      }
      await sleep(systemClock, RETRY_MS, { signal })
    }
  }

  /**
   * Dials without the caller's abort signal, so that the next attempt joins the dial instead of repeating its
   * handshake.
   */
  async #dialDetached(target: PeerId | Multiaddr[]): Promise<Connection> {
    using limit = timeLimit(systemClock, CONNECT_TIMEOUT_MS)
    return await this.#options.host.dial(target, { signal: limit.signal })
  }

  async #dial(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const dhtDial = this.#options.dialViaDht?.(peer)
    if (dhtDial === undefined) return await this.#dialAddresses(peer, signal)
    try {
      return await abortable(Promise.any([this.#dialAddresses(peer, signal), dhtDial]), signal)
    } catch (error) {
      signal.throwIfAborted()
      const [, cause] = (error as AggregateError).errors
      throw reasonOf(cause) === 'random-ports' ? new NoRouteError('random-ports', { cause }) : cause
    }
  }

  /**
   * Dials the stored addresses. If they fail, asks trusted peers, because LAN discovery does not cross a
   * router: the peer may have a new address, or only strangers have reported it so far.
   */
  async #dialAddresses(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const tried = new Set((await this.#directAddresses(peer)).allowed.map(String))
    try {
      return await this.#dialStored(peer, signal)
    } catch (error) {
      signal.throwIfAborted()
      const hasAsked = await this.#requestAddresses(peer, signal)
      const { allowed, disallowed } = await this.#directAddresses(peer)

      const isDisallowed =
        (error as Error).name === 'DialDeniedError' &&
        allowed.length === 0 &&
        disallowed.some(address => scopeOf(address) === 'private')
      if (isDisallowed) setMostRecent(this.#disallowed, peer, true, MAX_DISALLOWED)
      else this.#disallowed.delete(peer)

      const untried = allowed.filter(address => !tried.has(address.toString()))
      if (!hasAsked || untried.length === 0) throw error
      return await abortable(this.#dialDetached(untried), signal)
    }
  }

  /** Stores the addresses that trusted peers report for `peer`. Returns false if there is nobody to ask. */
  async #requestAddresses(peer: PeerKey, signal: AbortSignal): Promise<boolean> {
    const { host, policy, lookup, onDebug } = this.#options
    const reporters = policy.trustedReporters(host.getConnections()).slice(0, MAX_REPORTERS)
    if (lookup === undefined || reporters.length === 0) return false

    using limit = timeLimit(systemClock, REPORT_TIMEOUT_MS, signal)
    const request = async (from: PeerKey): Promise<void> => {
      const addresses = await lookup.requestAddresses(from, peer, limit.signal)
      await storeReportedAddresses(host, { peer, addresses }, from, { signal })
    }
    await Promise.all(
      reporters.map(from =>
        request(from).catch(error => onDebug(error, `asking ${from} for the addresses of ${peer}`))
      )
    )
    return true
  }

  async #directAddresses(peer: PeerKey): Promise<Record<'allowed' | 'disallowed', Multiaddr[]>> {
    const { host, policy } = this.#options
    const known = await host.peerStore.get(peerIdFromString(peer)).catch(() => undefined)
    const direct = (known?.addresses ?? [])
      .map(({ multiaddr }) => withoutPeerId(multiaddr).encapsulate(`/p2p/${peer}`))
      .filter(address => !isCircuit(address))

    const allowed = direct.filter(address => policy.isDialable(address))
    return { allowed, disallowed: direct.filter(address => !allowed.includes(address)) }
  }

  async #dialStored(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const { host, policy, relays } = this.#options
    using _permit = policy.allowRelay(peer)
    const id = peerIdFromString(peer)
    const directAddresses = async (): Promise<Multiaddr[]> => (await this.#directAddresses(peer)).allowed
    const circuitAddresses = relays().map(relayAddress => relayAddress.encapsulate(`/p2p/${peer}`))
    const direct = await directAddresses()
    const isDirectFirst = direct.length > 0
    const relayed = isDirectFirst ? undefined : await this.#dialRelayed(peer, circuitAddresses, signal)
    if (relayed !== undefined) return relayed
    try {
      // Outbound TCP may be blocked, so WebSocket relays are included in the same dial, where the direct
      // addresses get only a head start.
      const target =
        isDirectFirst && circuitAddresses.some(isWebSocket) ? [...direct, ...circuitAddresses] : id
      return await abortable(this.#dialDetached(target), signal)
    } catch (cause) {
      signal.throwIfAborted()
      if ((cause as Error).name === 'DialDeniedError' || isBusy(cause)) throw cause
      // Falls back to the relays. Most homes use the same private range, so a peer whose address seems to be
      // on this LAN may be in another home.
      const fallback = isDirectFirst ? await this.#dialRelayed(peer, circuitAddresses, signal) : undefined
      if (fallback !== undefined) return fallback
      if ((await directAddresses()).length > 0 || !hasInternetPeer(host)) throw cause
      throw new NoRouteError(circuitAddresses.length > 0 ? 'not-at-relay' : 'behind-router', { cause })
    }
  }

  /** Dials the peer through this node's relays. Returns undefined if none of them can reach it. */
  async #dialRelayed(
    peer: PeerKey,
    circuitAddresses: Multiaddr[],
    signal: AbortSignal
  ): Promise<Connection | undefined> {
    if (circuitAddresses.length === 0) return undefined
    const dialing = this.#relayedDials.run('all', async () => {
      signal.throwIfAborted()
      return await this.#dialDetached(circuitAddresses)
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
  return isHolePunched(connection.remoteAddr) && socketOf(connection) !== undefined
}

/**
 * Whether a relay knows the peer but could not connect to it right now. libp2p exposes the relay's status
 * only in the error message.
 */
function isBusy(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isBusy)
  return Error.isError(error) && /relay with status (CONNECTION_FAILED|PERMISSION_DENIED)/.test(error.message)
}
