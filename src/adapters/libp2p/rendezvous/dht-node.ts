/**
 * This node's client of HyperDHT: it announces and looks up topics, and opens streams to keys through routers.
 * It joins the DHT when it is first used, and again with the same key after each change of network.
 */
import { abortable } from '../../../base/abort.ts'
import { dhtName } from '../../../base/rendezvous-nodes.ts'
import { unreachable } from '../../../node/api/errors.ts'
import { endpointsOf, liveNodes } from './dht-bootstrap.ts'
import type { ListenerEvents } from './dht-listener.ts'
import { DhtSession } from './dht-session.ts'
import { explainSilence } from './dht-silence.ts'
import {
  type DhtEndpoint,
  type DhtQuery,
  type DhtStream,
  type HyperDht,
  type KeyPair,
  loadHyperDht
} from './hyperdht.ts'

/** A DHT node returns at most 20 keys, but any number of nodes may answer. */
const MAX_KEYS = 64
/** Nodes of the previous session that are tried beside the bootstrap nodes. */
const REMEMBERED_NODES = 3
/** Longer than the pause between the host's own pings, which already keep a connection open, ms. */
const KEEP_ALIVE_MS = 20_000
/** Pause between two connections through a router with random ports, ms. The library's 20 s would delay each further member. */
const RANDOM_PUNCH_MS = 5_000
const LOOPBACK = /^(127\.[\d.]+|localhost):/

/** The public key of a DHT node, in hex. */
export type DhtKey = string

export interface DhtNodeOptions {
  /** Bootstrap nodes as HOST:PORT; empty for the public DHT. */
  nodes: readonly string[]
  /** Of the key pair. Default: a random one. */
  seed?: Uint8Array | undefined
  onDebug(error: unknown, what: string): void
}

export class DhtNode implements AsyncDisposable {
  readonly key: DhtKey
  /** Called after a change of network. Until `listen` and `announce` are repeated, nobody finds this node. */
  onMoved: () => void = () => {}
  readonly #options: DhtNodeOptions
  readonly #keyPair: KeyPair
  readonly #closed = new AbortController()
  /** The current one, and outdated ones that still carry streams. */
  readonly #sessions = new Set<DhtSession>()
  #current: Promise<DhtSession> | undefined
  #previous: { beatMs: number; nodes: DhtEndpoint[] } | undefined
  #topic: Uint8Array | undefined

  /** @throws NodeError `unreachable` when the package is missing, or the public DHT is disabled */
  constructor(options: DhtNodeOptions) {
    const { nodes, seed } = options
    if (nodes.length === 0 && process.env.P2PNODE_NO_PUBLIC_DHT) {
      const message =
        'P2PNODE_NO_PUBLIC_DHT disables the public DHT; unset it, or choose a private DHT with --rendezvous HOST:PORT'
      throw unreachable(message, 'rendezvous-unreachable')
    }
    this.#options = options
    this.#keyPair = loadHyperDht().keyPair(seed)
    this.key = this.#keyPair.publicKey.toString('hex')
  }

  /** Resolves when the DHT has answered. @throws NodeError `unreachable` that names the cause */
  async check(signal: AbortSignal): Promise<void> {
    if (this.#current !== undefined) await abortable((await this.#session(signal)).verify(), signal)
    await this.#session(signal)
  }

  /** Resolves when others can connect to `key`. */
  async listen(events: ListenerEvents, signal: AbortSignal): Promise<void> {
    await abortable((await this.#session(signal)).listen(events), signal)
  }

  /** The other keys that are announced under a topic. */
  lookup(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    return this.#keysOf(dht => dht.lookup(topic), signal)
  }

  /** As `lookup`. When it has been read to its end, `key` is announced for at least 13 minutes. */
  announce(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    this.#topic = topic
    return this.#keysOf(dht => dht.announce(topic, this.#keyPair), signal)
  }

  /** @throws as `check` and `DhtSession.connect` */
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
    const scout = this.#create([])
    const live = await liveNodes(scout, [...given, ...(this.#previous?.nodes ?? [])], signal, onDebug)
    await scout.destroy({ force: true })
    signal.throwIfAborted()
    if (live.length === 0) throw await explainSilence(given, dhtName(nodes))
    const session: DhtSession = new DhtSession(this.#create(live), {
      beatMs: this.#previous?.beatMs,
      onOutdated: () => {
        this.#previous = { beatMs: session.beatMs, nodes: session.dht.toArray().slice(0, REMEMBERED_NODES) }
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
      // Otherwise a reachable node starts to store the records of strangers.
      ephemeral: true,
      connectionKeepAlive: KEEP_ALIVE_MS,
      randomPunchInterval: RANDOM_PUNCH_MS
    })
  }

  async *#keysOf(ask: (dht: HyperDht) => DhtQuery, signal: AbortSignal): AsyncGenerator<DhtKey> {
    const query = ask((await this.#session(signal)).dht)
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
