/**
 * HyperDHT as a transport of one host. Its streams pass the host's upgrader, so TLS, admission and access
 * rules apply to them.
 */
import type { Connection } from '@libp2p/interface'
import { untilAborted } from '../../../base/abort.ts'
import { backoffMs } from '../../../base/backoff.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { type Problem, problemOf } from '../../../base/reasons.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { ChangeSignal } from '../../../node/timing/change-signal.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import type { UpgradeComponents } from '../host/host.ts'
import { type AnnounceRoundOutcome, AnnounceSchedule, MIN_ANNOUNCE_INTERVAL_MS } from './announce-schedule.ts'
import { DhtConnection } from './dht-connection.ts'
import type { ListenerEvents } from './dht-listener.ts'
import { type DhtKey, DhtNode, type DhtNodeOptions } from './dht-node.ts'
import type { DhtStream } from './hyperdht.ts'

/** Dial timeout. Through symmetric NAT, HyperDHT sends probes for up to 35 s. */
const DIAL_MS = 45_000
const HANDSHAKE_MS = 15_000
const QUERY_MS = 30_000
const FIRST_RETRY_MS = 1_000
const MAX_REMEMBERED_KEYS = 1_000

export interface RendezvousOptions extends DhtNodeOptions {
  upgrading: UpgradeComponents
}

export interface DialOptions {
  /** The expected peer, which the handshake must authenticate. */
  peer?: PeerKey | undefined
  /** The maximum backoff after failed dials, in ms. During the backoff, `dial` rethrows the last error. */
  maxBackoffMs: number
}

export interface AnnounceEvents extends Pick<ListenerEvents, 'onProblem'> {
  /**
   * Called for each DHT key announced under the topic, except this node's own.
   * @returns whether a connection to it is still wanted
   */
  onKeyDiscovered?(key: DhtKey): boolean
}

export class Rendezvous implements AsyncDisposable {
  readonly dht: DhtNode
  /** Why the last DHT announcement failed. */
  problem: Problem | undefined
  readonly #options: RendezvousOptions
  readonly #closed = new AbortController()
  readonly #dials = new Map<DhtKey, Promise<Connection>>()
  readonly #failures = new Map<DhtKey, { count: number; at: number; error: unknown }>()
  readonly #open = new Map<DhtConnection, DhtKey>()
  readonly #wakes = new ChangeSignal()

  /** @throws the errors of the `DhtNode` constructor */
  constructor(options: RendezvousOptions) {
    this.#options = options
    this.dht = new DhtNode(options)
    this.dht.onMoved = () => this.retry()
  }

  /** Aborts when this object is disposed. */
  get closeSignal(): AbortSignal {
    return this.#closed.signal
  }

  /** The DHT keys with a connection, or with a dial in progress. */
  get connectedOrDiallingKeys(): Set<DhtKey> {
    return new Set([...this.#open.values(), ...this.#dials.keys()])
  }

  /** Accepts connections, and keeps this node announced under a topic until disposal. Never rejects. */
  async keepAnnounced(topic: Uint8Array, events: AnnounceEvents): Promise<void> {
    const schedule = new AnnounceSchedule()
    while (!this.closeSignal.aborted) {
      const seen = this.#wakes.count
      using interval = timeLimit(
        systemClock,
        schedule.nextDelayMs(await this.#announce(topic, events)),
        this.closeSignal
      )
      using shortest = timeLimit(systemClock, MIN_ANNOUNCE_INTERVAL_MS, this.closeSignal)
      await Promise.all([untilAborted(shortest.signal), this.#wakes.waitForChange(seen, interval.signal)])
      if (this.#wakes.count > seen) schedule.restart()
    }
  }

  scheduleAnnounce(): void {
    this.#wakes.notify()
  }

  /**
   * Dials a DHT key, or joins a dial that is in progress. Callers cannot abort the dial, so that a caller
   * with a short timeout does not restart the hole punching.
   */
  async dial(key: DhtKey, { peer, maxBackoffMs }: DialOptions): Promise<Connection> {
    const failure = this.#failures.get(key)
    const isBackingOff =
      failure !== undefined &&
      performance.now() - failure.at < backoffMs(failure.count - 1, FIRST_RETRY_MS, maxBackoffMs)
    if (isBackingOff && !this.#dials.has(key)) throw failure.error
    const dialing = this.#dials.get(key) ?? this.#dial(key, peer).finally(() => this.#dials.delete(key))
    this.#dials.set(key, dialing)
    return await dialing
  }

  /** The DHT keys whose last dial has failed. */
  get failedKeys(): DhtKey[] {
    return [...this.#failures.keys()]
  }

  /** The error of the last dial, unless there has been a connection since. */
  failureOf(key: DhtKey): unknown {
    return this.#failures.get(key)?.error
  }

  /**
   * Forgets dial failures and announces again. Called when this node has a new address, which makes earlier
   * failures irrelevant.
   */
  retry(): void {
    this.#failures.clear()
    this.scheduleAnnounce()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.closeSignal.aborted) return
    this.#closed.abort(new Error('this node has left the DHT'))
    for (const connection of this.#open.keys()) connection.abort(this.closeSignal.reason)
    await this.dht[Symbol.asyncDispose]()
  }

  async #announce(
    topic: Uint8Array,
    { onKeyDiscovered, onProblem }: AnnounceEvents
  ): Promise<AnnounceRoundOutcome> {
    try {
      await this.dht.checkReachable(this.closeSignal)
      // Dials that failed during a DHT outage do not show that their peers are unreachable.
      if (this.problem !== undefined) this.#failures.clear()
      await this.dht.listen({ onStream: stream => void this.#accept(stream), onProblem }, this.closeSignal)
      using limit = timeLimit(systemClock, QUERY_MS, this.closeSignal)
      let outcome: AnnounceRoundOutcome = 'settled'
      for await (const key of this.dht.announce(topic, limit.signal))
        if (onKeyDiscovered?.(key)) outcome = 'seeking'
      limit.signal.throwIfAborted()
      this.problem = undefined
      return outcome
    } catch (error) {
      this.#options.onDebug(error, 'announcing in the DHT')
      this.problem = problemOf(error)
      return 'failed'
    }
  }

  async #dial(key: DhtKey, peer: PeerKey | undefined): Promise<Connection> {
    using limit = timeLimit(systemClock, DIAL_MS, this.closeSignal)
    let raw: DhtConnection | undefined
    try {
      raw = this.#wrapStream(await this.dht.connect(key, limit.signal), 'outbound', peer)
      using handshake = timeLimit(systemClock, HANDSHAKE_MS, this.closeSignal)
      const connection = await this.#options.upgrading.upgrader.upgradeOutbound(raw, {
        signal: handshake.signal
      })
      this.#failures.delete(key)
      return connection
    } catch (error) {
      raw?.abort(error as Error)
      const count = (this.#failures.get(key)?.count ?? 0) + 1
      setMostRecent(this.#failures, key, { count, at: performance.now(), error }, MAX_REMEMBERED_KEYS)
      this.#options.onDebug(error, `dialing ${peer ?? key} through the DHT`)
      throw error
    }
  }

  /** Upgrades an inbound stream. Never rejects. */
  async #accept(stream: DhtStream): Promise<void> {
    const raw = this.#wrapStream(stream, 'inbound')
    try {
      using limit = timeLimit(systemClock, HANDSHAKE_MS, this.closeSignal)
      await this.#options.upgrading.upgrader.upgradeInbound(raw, { signal: limit.signal })
      this.#failures.delete(stream.remotePublicKey.toString('hex'))
    } catch (error) {
      raw.abort(error as Error)
      this.#options.onDebug(error, 'inbound connection through the DHT')
    }
  }

  #wrapStream(stream: DhtStream, direction: 'inbound' | 'outbound', peer?: PeerKey): DhtConnection {
    const log = this.#options.upgrading.logger.forComponent('p2pnode:rendezvous')
    const raw = new DhtConnection(stream, direction, log, peer)
    this.#open.set(raw, stream.remotePublicKey.toString('hex'))
    raw.addEventListener('close', () => this.#open.delete(raw))
    return raw
  }
}
