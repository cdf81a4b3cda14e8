/**
 * This node's HyperDHT client: it announces and looks up topics, and opens streams to public keys across
 * NATs. It joins the DHT when it is first used, and again with the same key after each change of network.
 */
import { abortable } from '../../../base/abort.ts'
import { describeDht } from '../../../base/rendezvous-nodes.ts'
import { unreachableError } from '../../../node/api/errors.ts'
import { endpointsOf, liveNodes } from './dht-bootstrap.ts'
import type { ListenerEvents } from './dht-listener.ts'
import { DhtSession } from './dht-session.ts'
import { dhtUnreachableError } from './dht-silence.ts'
import {
  type DhtEndpoint,
  type DhtQuery,
  type DhtStream,
  type HyperDht,
  type KeyPair,
  loadHyperDht
} from './hyperdht.ts'

/**
 * The maximum number of keys that one query yields. A DHT node returns at most 20 keys, but any number of
 * nodes may respond.
 */
const MAX_KEYS = 64
/** The number of DHT nodes from the previous session that are tried in addition to the bootstrap nodes. */
const REMEMBERED_NODES = 3
/**
 * Keep-alive interval, in ms. It is longer than that of the host's own pings, which already keep a connection
 * open.
 */
const KEEP_ALIVE_MS = 20_000
/**
 * Interval between hole punches through symmetric NAT, in ms. HyperDHT's default of 20 s would delay the
 * connection to each further group member.
 */
const RANDOM_PUNCH_MS = 5_000
const LOOPBACK = /^(127\.[\d.]+|localhost):/

/** The public key of a DHT node, in hex. */
export type DhtKey = string

export interface DhtNodeOptions {
  /** Bootstrap nodes as HOST:PORT; empty for the public DHT. */
  nodes: readonly string[]
  /** The seed of the key pair. Default: a random seed. */
  seed?: Uint8Array | undefined
  onDebug(error: unknown, what: string): void
}

export class DhtNode implements AsyncDisposable {
  readonly key: DhtKey
  /**
   * Called after a change of network. Peers cannot find this node until `listen` and `announce` are called
   * again.
   */
  onMoved: () => void = () => {}
  readonly #options: DhtNodeOptions
  readonly #keyPair: KeyPair
  readonly #closed = new AbortController()
  /** The current session, and outdated sessions that still carry streams. */
  readonly #sessions = new Set<DhtSession>()
  #current: Promise<DhtSession> | undefined
  #previous: { beatMs: number; nodes: DhtEndpoint[] } | undefined
  #topic: Uint8Array | undefined

  /** @throws NodeError `unreachable` when the `hyperdht` package is missing, or the public DHT is disabled */
  constructor(options: DhtNodeOptions) {
    const { nodes, seed } = options
    if (nodes.length === 0 && process.env.P2PNODE_NO_PUBLIC_DHT) {
      const message =
        'P2PNODE_NO_PUBLIC_DHT disables the public DHT; unset it, or choose a private DHT with --rendezvous HOST:PORT'
      throw unreachableError(message, 'rendezvous-unreachable')
    }
    this.#options = options
    this.#keyPair = loadHyperDht().keyPair(seed)
    this.key = this.#keyPair.publicKey.toString('hex')
  }

  /**
   * Resolves when the DHT has responded.
   *
   * @throws NodeError `unreachable` that names the cause
   */
  async checkReachable(signal: AbortSignal): Promise<void> {
    if (this.#current !== undefined)
      await abortable((await this.#session(signal)).endIfNetworkChanged(), signal)
    await this.#session(signal)
  }

  /** Resolves when peers can connect to `key`. */
  async listen(events: ListenerEvents, signal: AbortSignal): Promise<void> {
    await abortable((await this.#session(signal)).listen(events), signal)
  }

  /** Yields the keys announced under a topic, except this node's own. */
  lookup(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    return this.#keysOf(dht => dht.lookup(topic), signal)
  }

  /**
   * Announces `key` under a topic and yields the other keys, like `lookup`. Once the generator has finished,
   * the announcement lasts at least 13 minutes.
   */
  announce(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    this.#topic = topic
    return this.#keysOf(dht => dht.announce(topic, this.#keyPair), signal)
  }

  /** @throws the errors of `checkReachable` and `DhtSession.connect` */
  async connect(key: DhtKey, signal: AbortSignal): Promise<DhtStream> {
    return await (await this.#session(signal)).connect(key, signal)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed.abort(new Error('this node has left the DHT'))
    await this.#current?.catch(error => this.#options.onDebug(error, 'joining the DHT'))
    await Promise.all([...this.#sessions].map(session => session.close(this.#topic)))
  }

  #session(signal: AbortSignal): Promise<DhtSession> {
    this.#closed.signal.throwIfAborted()
    this.#current ??= this.#join(this.#closed.signal).catch(error => {
      this.#current = undefined
      throw error
    })
    return abortable(this.#current, signal)
  }

  async #join(signal: AbortSignal): Promise<DhtSession> {
    const { nodes, onDebug } = this.#options
    const given = (nodes.length > 0 ? nodes : loadHyperDht().BOOTSTRAP).flatMap(endpointsOf)
    const probe = this.#create([])
    const live = await liveNodes(probe, [...given, ...(this.#previous?.nodes ?? [])], signal, onDebug)
    await probe.destroy({ force: true })
    signal.throwIfAborted()
    if (live.length === 0) throw await dhtUnreachableError(given, describeDht(nodes))
    const session: DhtSession = new DhtSession(this.#create(live), {
      pingIntervalMs: this.#previous?.beatMs,
      onNetworkChanged: () => {
        this.#previous = {
          beatMs: session.pingIntervalMs,
          nodes: session.dht.toArray().slice(0, REMEMBERED_NODES)
        }
        this.#current = undefined
        this.onMoved()
      },
      onDestroyed: () => this.#sessions.delete(session),
      onDebug
    })
    this.#sessions.add(session)
    return session
  }

  #create(bootstrap: readonly string[]): HyperDht {
    const { nodes } = this.#options
    return new (loadHyperDht())({
      bootstrap,
      host: nodes.length > 0 && nodes.every(node => LOOPBACK.test(node)) ? '127.0.0.1' : undefined,
      keyPair: this.#keyPair,
      // Without `ephemeral`, a reachable node starts to store records for unknown peers.
      ephemeral: true,
      connectionKeepAlive: KEEP_ALIVE_MS,
      randomPunchInterval: RANDOM_PUNCH_MS
    })
  }

  async *#keysOf(startQuery: (dht: HyperDht) => DhtQuery, signal: AbortSignal): AsyncGenerator<DhtKey> {
    const query = startQuery((await this.#session(signal)).dht)
    const seen = new Set([this.key])
    const cancel = (): void => query.destroy()
    signal.addEventListener('abort', cancel)
    try {
      signal.throwIfAborted()
      for await (const { peers } of query)
        for (const key of peers.map(({ publicKey }) => publicKey.toString('hex'))) {
          if (seen.has(key) || seen.size > MAX_KEYS) continue
          seen.add(key)
          yield key
        }
    } finally {
      signal.removeEventListener('abort', cancel)
      cancel()
    }
  }
}
