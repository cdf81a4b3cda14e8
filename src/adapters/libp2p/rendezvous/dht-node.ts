/**
 * This node's client of HyperDHT: it announces and looks up topics, and opens streams to keys through routers.
 */
import { setTimeout as wait } from 'node:timers/promises'
import { abortable } from '../../../base/abort.ts'
import { dhtName } from '../../../base/rendezvous-nodes.ts'
import { NodeError, RANDOM_PORTS, unreachable } from '../../../node/api/errors.ts'
import { timeLimit } from '../../../node/timing/time-limit.ts'
import { explainSilence } from './dht-silence.ts'
import { type DhtQuery, type DhtServer, type DhtStream, type HyperDht, loadHyperDht } from './hyperdht.ts'

/** Time without any reply after which the DHT counts as unreachable, ms. One dead bootstrap node takes about 4 s. */
const SILENCE_MS = 6_000
const POLL_MS = 20
/** A DHT node returns at most 20 keys, but any number of nodes may answer. */
const MAX_KEYS = 64
/** Time to withdraw the announcements, ms. */
const GOODBYE_MS = 1_000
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
  /** Called when the DHT sees this node at a new IP address. */
  onMoved: () => void = () => {}
  readonly #options: DhtNodeOptions
  readonly #dht: HyperDht
  #server: DhtServer | undefined
  #topic: Uint8Array | undefined
  #observedAt = new Set<string>()

  /** @throws NodeError `unreachable` when the package is missing, or the public DHT is disabled */
  constructor(options: DhtNodeOptions) {
    const { nodes, seed } = options
    if (nodes.length === 0 && process.env.P2PNODE_NO_PUBLIC_DHT) {
      const message =
        'P2PNODE_NO_PUBLIC_DHT disables the public DHT; unset it, or choose a private DHT with --rendezvous HOST:PORT'
      throw unreachable(message, 'rendezvous-unreachable')
    }
    this.#options = options
    this.#dht = new (loadHyperDht())({
      bootstrap: nodes.length === 0 ? undefined : nodes,
      host: nodes.length > 0 && nodes.every(node => LOOPBACK.test(node)) ? '127.0.0.1' : undefined,
      seed,
      // Otherwise a reachable node starts to store the records of strangers.
      ephemeral: true,
      randomPunchInterval: RANDOM_PUNCH_MS
    })
    this.key = this.#dht.defaultKeyPair.publicKey.toString('hex')
  }

  /** Resolves at the first reply from the DHT. @throws NodeError `unreachable` that names the cause */
  async check(signal: AbortSignal): Promise<void> {
    const { requests } = this.#dht.stats
    const { responses } = requests
    const query = this.#dht.findNode(this.#dht.defaultKeyPair.publicKey)
    let isOver = false
    Array.fromAsync(query)
      .catch(error => this.#options.onDebug(error, 'DHT check'))
      .finally(() => {
        isOver = true
      })
    using limit = timeLimit(SILENCE_MS, signal)
    while (requests.responses === responses && !isOver && !limit.signal.aborted) await wait(POLL_MS)
    query.destroy()
    signal.throwIfAborted()
    if (requests.responses > responses) return
    // The announcements will have expired, or name an old address, when the DHT is back.
    this.#observedAt = new Set([''])
    throw await explainSilence(this.#dht.bootstrapNodes, dhtName(this.#options.nodes))
  }

  /** Resolves when others can connect to `key`. Call it once. */
  async listen(onStream: (stream: DhtStream) => void, signal: AbortSignal): Promise<void> {
    // Bootstrapping decides which of its two sockets the library uses.
    await abortable(this.#dht.fullyBootstrapped(), signal)
    this.#server = this.#dht.createServer(onStream)
    await abortable(this.#server.listen(), signal)
  }

  /** The other keys that are announced under a topic. */
  lookup(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    return this.#keysOf(this.#dht.lookup(topic), signal)
  }

  /** As `lookup`. When it has been read to its end, `key` is announced for 20 minutes. */
  announce(topic: Uint8Array, signal: AbortSignal): AsyncGenerator<DhtKey> {
    this.#topic = topic
    return this.#keysOf(this.#dht.announce(topic, this.#dht.defaultKeyPair), signal)
  }

  /** @throws NodeError `unreachable` when both routers use random ports; otherwise the library's error */
  async connect(key: DhtKey, signal: AbortSignal): Promise<DhtStream> {
    // A node that finds itself reachable in the middle of a punch makes the peer abort it, and the stream opens but stays silent.
    await abortable(this.#dht.fullyBootstrapped(), signal)
    let isCompatible = false
    const holepunch = (): boolean => {
      isCompatible = true
      return true
    }
    const stream = this.#dht.connect(Buffer.from(key, 'hex'), { holepunch })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    stream
      .on('open', resolve)
      .on('error', reject)
      .on('close', () => reject(new Error('the stream was closed')))
    try {
      await abortable(promise, signal)
      return stream
    } catch (cause) {
      stream.destroy()
      // The library has a code for two such routers, but reports the abort that follows it.
      const isAborted = String((cause as { code?: unknown }).code).startsWith('HOLEPUNCH_')
      if (!isAborted || isCompatible || !this.#dht.randomized) throw cause
      throw new NodeError({ code: 'unreachable', reason: 'random-ports', message: RANDOM_PORTS }, { cause })
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const dht = this.#dht
    using limit = timeLimit(GOODBYE_MS)
    const goodbye = [this.#server?.close(), this.#topic && dht.unannounce(this.#topic, dht.defaultKeyPair)]
    await abortable(Promise.all(goodbye), limit.signal).catch(error =>
      this.#options.onDebug(error, 'leaving the DHT')
    )
    await dht.destroy({ force: true })
  }

  async *#keysOf(query: DhtQuery, signal: AbortSignal): AsyncGenerator<DhtKey> {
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
      this.#noteAddress(new Set(query.closestReplies.map(({ to }) => to.host)))
    } finally {
      signal.removeEventListener('abort', cancel)
      cancel()
    }
  }

  /** The library would keep announcing the old address for up to five minutes. */
  #noteAddress(hosts: Set<string>): void {
    if (hosts.size === 0) return
    const hasMoved = this.#observedAt.size > 0 && hosts.isDisjointFrom(this.#observedAt)
    this.#observedAt = hosts
    if (!hasMoved) return
    this.#server?.refresh()
    this.onMoved()
  }
}
