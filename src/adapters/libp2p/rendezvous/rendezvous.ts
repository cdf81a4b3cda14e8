/**
 * HyperDHT as a transport of one host. Its streams pass the host's upgrader, so TLS, admission and access rules apply to them.
 */
import type { Connection } from '@libp2p/interface'
import { backoffMs } from '../../../base/backoff.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import type { Upgrading } from '../host/host.ts'
import { DhtConnection } from './dht-connection.ts'
import { type DhtKey, DhtNode, type DhtNodeOptions } from './dht-node.ts'
import type { DhtStream } from './hyperdht.ts'

/** Through a router with random ports, the library sends probes for up to 35 s. */
const DIAL_MS = 45_000
const HANDSHAKE_MS = 15_000
const QUERY_MS = 30_000
const FIRST_RETRY_MS = 1_000
const MAX_REMEMBERED_KEYS = 1_000

export interface RendezvousOptions extends DhtNodeOptions {
  upgrading: Upgrading
}

export interface DialOptions {
  /** The handshake must prove this identity. */
  peer?: PeerKey | undefined
  /** Upper bound of the backoff after failed dials, during which the last error is thrown again, ms. */
  maxPauseMs: number
}

export class Rendezvous implements AsyncDisposable {
  readonly dht: DhtNode
  readonly #options: RendezvousOptions
  readonly #closed = new AbortController()
  readonly #dials = new Map<DhtKey, Promise<Connection>>()
  readonly #failures = new Map<DhtKey, { count: number; at: number; error: unknown }>()
  readonly #open = new Map<DhtConnection, DhtKey>()
  #listening: Promise<void> | undefined

  /** @throws as `DhtNode` */
  constructor(options: RendezvousOptions) {
    this.#options = options
    this.dht = new DhtNode(options)
  }

  /** Aborts when it is disposed of. */
  get closed(): AbortSignal {
    return this.#closed.signal
  }

  /** Keys with a connection, or with a dial in progress. */
  get busyKeys(): Set<DhtKey> {
    return new Set([...this.#open.values(), ...this.#dials.keys()])
  }

  /** Accepts connections, and announces them under a topic. Repeat it within 20 minutes. @throws as `DhtNode.check` */
  async announce(topic: Uint8Array, onKey: (key: DhtKey) => void = () => {}): Promise<void> {
    await this.dht.check(this.closed)
    this.#listening ??= this.dht.listen(stream => void this.#accept(stream), this.closed)
    await this.#listening
    using limit = timeLimit(QUERY_MS, this.closed)
    for await (const key of this.dht.announce(topic, limit.signal)) onKey(key)
  }

  /** Joins a dial that is in progress. It ends by itself, so that an impatient caller does not restart the hole punching. */
  async dial(key: DhtKey, { peer, maxPauseMs }: DialOptions): Promise<Connection> {
    const failure = this.#failures.get(key)
    const isPaused =
      failure !== undefined &&
      performance.now() - failure.at < backoffMs(failure.count - 1, FIRST_RETRY_MS, maxPauseMs)
    if (isPaused && !this.#dials.has(key)) throw failure.error
    const dialing = this.#dials.get(key) ?? this.#dial(key, peer).finally(() => this.#dials.delete(key))
    this.#dials.set(key, dialing)
    return await dialing
  }

  /** Keys whose last dial has failed. */
  get failedKeys(): DhtKey[] {
    return [...this.#failures.keys()]
  }

  /** The error of the last dial, unless there has been a connection since. */
  failureOf(key: DhtKey): unknown {
    return this.#failures.get(key)?.error
  }

  forgetFailures(): void {
    this.#failures.clear()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.closed.aborted) return
    this.#closed.abort(new Error('this node has left the DHT'))
    for (const connection of this.#open.keys()) connection.abort(this.closed.reason)
    await this.dht[Symbol.asyncDispose]()
  }

  async #dial(key: DhtKey, peer: PeerKey | undefined): Promise<Connection> {
    using limit = timeLimit(DIAL_MS, this.closed)
    let raw: DhtConnection | undefined
    try {
      raw = this.#wrap(await this.dht.connect(key, limit.signal), 'outbound', peer)
      using handshake = timeLimit(HANDSHAKE_MS, this.closed)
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

  /** Never rejects. */
  async #accept(stream: DhtStream): Promise<void> {
    const raw = this.#wrap(stream, 'inbound')
    try {
      using limit = timeLimit(HANDSHAKE_MS, this.closed)
      await this.#options.upgrading.upgrader.upgradeInbound(raw, { signal: limit.signal })
      this.#failures.delete(stream.remotePublicKey.toString('hex'))
    } catch (error) {
      raw.abort(error as Error)
      this.#options.onDebug(error, 'inbound connection through the DHT')
    }
  }

  #wrap(stream: DhtStream, direction: 'inbound' | 'outbound', peer?: PeerKey): DhtConnection {
    const log = this.#options.upgrading.logger.forComponent('p2pnode:rendezvous')
    const raw = new DhtConnection(stream, direction, log, peer)
    this.#open.set(raw, stream.remotePublicKey.toString('hex'))
    raw.addEventListener('close', () => this.#open.delete(raw))
    return raw
  }
}
