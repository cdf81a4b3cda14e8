import { type GossipSub, gossipsub, StrictNoSign } from '@chainsafe/libp2p-gossipsub'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import type { Connection, Libp2p, PrivateKey, Stream, StreamCloseEvent } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { RecordEnvelope } from '@libp2p/peer-record'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { tls } from '@libp2p/tls'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { eventually } from '../../src/testnet/eventually.ts'

/** The timeout for waiting on the remote peer. It is generous, to allow for busy machines. */
const TIMEOUT_MS = 30_000

export interface HostileOptions {
  /** The user agent that the host reports. */
  agent?: string
  privateKey?: PrivateKey
}

/** How the remote peer ended a stream. */
export type StreamEnd = 'reset' | 'closed'

export class HostileHost implements AsyncDisposable {
  readonly host: Libp2p<{ pubsub: GossipSub }>
  readonly privateKey: PrivateKey
  readonly peerId: string
  #address = ''

  private constructor(host: Libp2p<{ pubsub: GossipSub }>, privateKey: PrivateKey) {
    this.host = host
    this.privateKey = privateKey
    this.peerId = host.peerId.toString()
  }

  static async start(options: HostileOptions = {}): Promise<HostileHost> {
    const privateKey = options.privateKey ?? (await generateKeyPair('Ed25519'))
    const host = await createLibp2p({
      privateKey,
      nodeInfo: { userAgent: options.agent ?? 'hostile/1.0' },
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp()],
      connectionEncrypters: [noise(), tls()],
      streamMuxers: [yamux({ maxOutboundStreams: 10_000, maxInboundStreams: 10_000 })],
      connectionManager: { inboundConnectionThreshold: Number.POSITIVE_INFINITY },
      connectionMonitor: { enabled: false },
      services: {
        identify: identify(),
        ping: ping(),
        pubsub: gossipsub({
          globalSignaturePolicy: StrictNoSign,
          allowPublishToZeroTopicPeers: true,
          fallbackToFloodsub: false,
          maxInboundDataLength: 16 << 20,
          scoreParams: { IPColocationFactorWeight: 0 }
        })
      }
    })
    return new HostileHost(host as unknown as Libp2p<{ pubsub: GossipSub }>, privateKey)
  }

  get address(): string {
    return `${this.host.getMultiaddrs()[0]}`
  }

  /** Connects to a node, which becomes the default target of `open`. */
  async connect(address: string): Promise<Connection> {
    this.#address = address
    return await this.host.dial(multiaddr(address))
  }

  /** Opens an additional connection to the same node. */
  async connectAgain(): Promise<Connection> {
    return await this.host.dial(multiaddr(this.#address), { force: true })
  }

  isConnected(): boolean {
    return this.host.getConnections().some(({ status }) => status === 'open')
  }

  async open(protocol: string, connection?: Connection): Promise<RawStream> {
    const options = { signal: AbortSignal.timeout(TIMEOUT_MS), maxOutboundStreams: 10_000 }
    const stream =
      connection === undefined
        ? await this.host.dialProtocol(multiaddr(this.#address), protocol, options)
        : await connection.newStream(protocol, options)
    return new RawStream(stream)
  }

  /** Handles a protocol with `behave`. If `behave` throws, the stream is reset. */
  async serve(protocol: string, behave: (stream: RawStream, from: string) => Promise<void>): Promise<void> {
    await this.host.handle(
      protocol,
      async (stream, connection) => {
        const raw = new RawStream(stream)
        await behave(raw, connection.remotePeer.toString()).catch(() => raw.reset())
      },
      { maxInboundStreams: 10_000 }
    )
  }

  /** Waits until the topic has a subscriber, then publishes. */
  async publish(topic: string, data: Uint8Array): Promise<void> {
    const { pubsub } = this.host.services
    // A message is lost if it is published before the stream to a subscriber is open.
    const { streamsOutbound } = pubsub as unknown as { streamsOutbound: ReadonlyMap<string, unknown> }
    const hasSubscriber = (): boolean =>
      pubsub.getSubscribers(topic).some(peer => streamsOutbound.has(peer.toString()))
    await eventually(hasSubscriber, { what: `a subscriber of ${topic}` })
    await pubsub.publish(topic, data)
  }

  /** Wraps `payload` in an envelope (libp2p RFC 0002), signed with `key` or else this host's key. */
  async seal(
    payload: Uint8Array,
    { domain, type, key = this.privateKey }: { domain: string; type: string; key?: PrivateKey }
  ): Promise<Uint8Array> {
    const codec = new TextEncoder().encode(type)
    return (
      await RecordEnvelope.seal({ domain, codec, marshal: () => payload, equals: () => false }, key)
    ).marshal()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const connection of this.host.getConnections()) connection.abort(new Error('gone'))
    await this.host.stop()
  }
}

/** Byte-level access to a libp2p stream, which also reports how the stream ended. */
export class RawStream {
  readonly stream: Stream
  /** Resolves when the remote peer closes its write side, or the stream is closed or reset. */
  readonly ended: Promise<StreamEnd>
  readonly #end = Promise.withResolvers<StreamEnd>()
  #buffer = Buffer.alloc(0)
  #hasEnded = false
  #wake: (() => void) | undefined

  constructor(stream: Stream) {
    this.stream = stream
    this.ended = this.#end.promise
    stream.addEventListener('message', ({ data }) => {
      this.#buffer = Buffer.concat([this.#buffer, data.subarray()])
      this.#wake?.()
    })
    stream.addEventListener('remoteCloseWrite', () => this.#onEnd('closed'))
    stream.addEventListener('close', ({ error }: StreamCloseEvent) =>
      this.#onEnd(error == null ? 'closed' : 'reset')
    )
    // The stream may have ended while it was being opened.
    if (stream.status === 'reset' || stream.status === 'aborted') this.#onEnd('reset')
    // libp2p delivers the bytes that arrived before the close in a microtask.
    else if (stream.remoteWriteStatus !== 'writable') queueMicrotask(() => this.#onEnd('closed'))
  }

  /**
   * Sends bytes and returns whether the stream can accept more. Returns false without throwing if it is no
   * longer writable.
   */
  send(bytes: Uint8Array): boolean {
    return this.stream.writeStatus === 'writable' && this.stream.send(bytes)
  }

  /** Sends a frame: the length as a varint, then the payload. */
  sendFrame(payload: Uint8Array): boolean {
    return this.send(frameOf(payload))
  }

  /** Closes the write side. Ignores errors, because the stream may have ended already. */
  async close(): Promise<void> {
    await this.stream.close().catch(() => undefined)
  }

  reset(): void {
    this.stream.abort(new Error('hostile'))
  }

  /** Stops reading, so that the sender's flow-control window fills up. */
  stopReading(): void {
    this.stream.pause()
  }

  /** Reads the next frame's payload. Returns undefined if the stream ends before the frame is complete. */
  async frame(): Promise<Uint8Array | undefined> {
    let length = 0
    for (let shift = 0; ; shift += 7) {
      const byte = (await this.bytes(1))?.[0]
      if (byte === undefined) return undefined
      length += (byte & 0x7f) * 2 ** shift
      if (byte < 0x80) return await this.bytes(length)
    }
  }

  /** Reads the next `count` bytes. Returns undefined if the stream ends first. */
  async bytes(count: number): Promise<Uint8Array | undefined> {
    return await withTimeout(async signal => {
      while (this.#buffer.length < count && !this.#hasEnded) {
        const { promise, resolve, reject } = Promise.withResolvers<void>()
        this.#wake = resolve
        signal.addEventListener('abort', () => reject(signal.reason))
        await promise
      }
      if (this.#buffer.length < count) return undefined
      const taken = this.#buffer.subarray(0, count)
      this.#buffer = this.#buffer.subarray(count)
      return taken
    })
  }

  #onEnd(end: StreamEnd): void {
    this.#hasEnded = true
    this.#end.resolve(end)
    this.#wake?.()
  }
}

/** Prefixes `payload` with its length as a varint. Pass `length` to declare a wrong length. */
export function frameOf(payload: Uint8Array, length = payload.length): Uint8Array {
  return Buffer.concat([varint(length), payload])
}

export function varint(value: number): Uint8Array {
  const bytes: number[] = []
  let rest = value
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80)
  return Uint8Array.from([...bytes, rest])
}

/** Returns deterministic garbage bytes, which vary with the seed. */
export function garbage(length: number, seed = 0): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i++) bytes[i] = (i * 167 + (i >> 3) * 89 + 13) ^ seed
  return bytes
}

async function withTimeout<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const timeout = new AbortController()
  const timer = setTimeout(() => timeout.abort(new Error(`nothing came in ${TIMEOUT_MS} ms`)), TIMEOUT_MS)
  try {
    return await work(timeout.signal)
  } finally {
    clearTimeout(timer)
  }
}
