/**
 * The libp2p host through which the receiver of a `p2pnode send` transfer reaches the sender over the
 * Internet. It has an identity of its own, does not listen and serves no protocol, so the sender learns
 * nothing about the receiver's node.
 */
import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import { type Problem, problemOf, reasonOf } from '../../../base/reasons.ts'
import { describeDht } from '../../../base/rendezvous-nodes.ts'
import { OutdatedPeers } from '../../../node/network/peers/outdated-peers.ts'
import { ChangeSignal } from '../../../node/timing/change-signal.ts'
import { VersionGuard } from '../access/version-guard.ts'
import { directConnection } from '../connected.ts'
import { ConnectionMonitor } from '../host/connection-monitor.ts'
import { createDialOnlyHost, type DialOnlyHost, type DialOnlyHostOptions } from '../host/host.ts'
import type { DhtKey, DhtNodeOptions } from './dht-node.ts'
import { Rendezvous } from './rendezvous.ts'

/** The maximum number of DHT keys dialled under one topic. Only the sender is expected to announce there. */
const MAX_KEYS = 16
/** Maximum backoff between dials of an unresponsive sender, in ms. */
const MAX_BACKOFF_MS = 15_000

export interface CodeReceiverHostOptions
  extends DialOnlyHostOptions,
    Pick<DhtNodeOptions, 'nodes' | 'onDebug'> {
  topic: Uint8Array
}

export class CodeReceiverHost implements AsyncDisposable {
  /** Notified when a dial has ended. */
  readonly changes = new ChangeSignal()
  readonly #host: DialOnlyHost
  readonly #rendezvous: Rendezvous
  readonly #topic: Uint8Array
  readonly #nodes: readonly string[]
  readonly #monitor: ConnectionMonitor
  readonly #outdated = new OutdatedPeers(() => performance.now())
  /** The dialled keys, each with its peer once a dial has succeeded. */
  readonly #keys = new Map<DhtKey, PeerKey | undefined>()
  /** Why the last DHT lookup failed. */
  #outage: Problem | undefined

  private constructor(host: DialOnlyHost, { nodes, topic, onDebug }: CodeReceiverHostOptions) {
    this.#host = host
    this.#topic = topic
    this.#nodes = nodes
    this.#rendezvous = new Rendezvous({ nodes, onDebug, upgrading: host.services.upgrading })
    this.#monitor = new ConnectionMonitor({ host, onDebug })
    this.#monitor.start()

    const versions = new VersionGuard(this.#outdated)
    host.addEventListener('connection:open', ({ detail }) =>
      versions.onIdentifying(detail, host.services.identify.identify(detail))
    )
    host.use(versions.guard)
  }

  /** @throws the errors of the `Rendezvous` constructor */
  static async create(options: CodeReceiverHostOptions): Promise<CodeReceiverHost> {
    const host = await createDialOnlyHost(options)
    try {
      return new CodeReceiverHost(host, options)
    } catch (error) {
      await host.stop()
      throw error
    }
  }

  get self(): PeerKey {
    return this.#host.peerId.toString()
  }

  /** @throws the errors of `DhtNode.checkReachable` */
  checkDhtReachable(signal: AbortSignal): Promise<void> {
    return this.#rendezvous.dht.checkReachable(signal)
  }

  /**
   * Dials the DHT keys announced under the topic, and yields each connected peer. Dials continue after
   * `signal` aborts.
   */
  async *findPeers(signal: AbortSignal): AsyncGenerator<PeerKey> {
    const connected = (): PeerKey[] => this.#host.getPeers().map(String)
    const known = connected()
    yield* known
    for await (const key of this.#lookup(signal)) {
      if (!this.#keys.has(key) && this.#keys.size >= MAX_KEYS) continue
      if (!this.#rendezvous.connectedOrDiallingKeys.has(key)) this.#dial(key).catch(() => undefined)
      yield* connected().filter(peer => !known.includes(peer) && known.push(peer))
    }
  }

  /** Returns the reason why no sender is connected, or undefined if one is. */
  connectionProblem(): Problem | undefined {
    if (this.#host.getPeers().length > 0) return undefined
    const [outdated] = this.#outdated.warnings('the sender')
    if (outdated !== undefined) return outdated
    if (this.#outage !== undefined) return this.#outage
    if (this.#keys.size === 0)
      return {
        reason: 'unknown-code',
        message: `nobody is sending with this code in ${describeDht(this.#nodes)}: check that the code's number and first two words are correct, that \`p2pnode send\` is still running, and that both sides use the same --rendezvous option, if any`
      }
    const failures = [...this.#keys.keys()].map(key => this.#rendezvous.failureOf(key))
    const random = failures.find(error => reasonOf(error) === 'random-ports')
    if (random !== undefined) return problemOf(random)
    return {
      reason: 'peer-unreachable',
      message:
        'this code was found in the DHT, but its sender cannot be reached: `p2pnode send` may have stopped, or a firewall may be blocking UDP between you and the sender'
    }
  }

  /** Opens a stream to the peer, reconnecting if necessary. */
  readonly dialProtocol: Libp2p['dialProtocol'] = async (id, protocols, options = {}): Promise<Stream> => {
    const peer = String(id)
    const signal = options.signal ?? this.#rendezvous.closeSignal
    const connection = directConnection(this.#host, peer) ?? (await this.#reconnect(peer, signal))
    return await connection.newStream(protocols, options)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#monitor.stop()
    await this.#host.stop()
    await this.#rendezvous[Symbol.asyncDispose]()
  }

  /**
   * Looks up the topic. During a DHT outage it yields nothing instead of throwing, so that the receiver keeps
   * trying.
   */
  async *#lookup(signal: AbortSignal): AsyncGenerator<DhtKey> {
    try {
      yield* this.#rendezvous.dht.lookup(this.#topic, signal)
      this.#outage = undefined
    } catch (error) {
      signal.throwIfAborted()
      this.#outage = problemOf(error)
    }
  }

  async #reconnect(peer: PeerKey, signal: AbortSignal): Promise<Connection> {
    const [known] = [...this.#keys].find(([, each]) => each === peer) ?? []
    if (known !== undefined) return await abortable(this.#dial(known), signal)
    // After this process has restarted, only the sender's PeerId is known, so its DHT key must be looked up
    // again.
    for (;;) {
      const seen = this.changes.count
      await Array.fromAsync(this.findPeers(signal))
      await this.changes.waitForChange(seen, signal)
      signal.throwIfAborted()
      const connection = directConnection(this.#host, peer)
      if (connection !== undefined) return connection
    }
  }

  /** Dials a DHT key and records its peer. `Rendezvous` logs a failure. */
  async #dial(key: DhtKey): Promise<Connection> {
    const before = this.#rendezvous.failureOf(key)
    this.#keys.set(key, this.#keys.get(key))
    try {
      const connection = await this.#rendezvous.dial(key, { maxBackoffMs: MAX_BACKOFF_MS })
      this.#keys.set(key, connection.remotePeer.toString())
      this.changes.notify()
      return connection
    } catch (error) {
      // Notifies only for a new error. Getting the previous dial's error object again means that this dial
      // was skipped because of backoff.
      if (error !== before) this.changes.notify()
      throw error
    }
  }
}
