/**
 * Loads the optional package `hyperdht`, and declares the part of its API that we use.
 */
import { createRequire } from 'node:module'
import { NodeError } from '../../../node/api/errors.ts'

export interface DhtEndpoint {
  host: string
  port: number
}

export interface Pong {
  from: DhtEndpoint
  /** This node's address, as the replying node sees it. */
  to: DhtEndpoint
}

export interface KeyPair {
  publicKey: Buffer
}

/** An encrypted, reliable stream over UDP. */
export interface DhtStream {
  readonly remotePublicKey: Buffer
  /** Null until the stream is open. */
  readonly rawStream: { remoteHost: string; remotePort: number } | null
  write(data: Uint8Array): boolean
  /** Resolves when the peer has acknowledged everything, or the stream is destroyed. */
  flush(): Promise<boolean>
  pause(): void
  resume(): void
  destroy(): void
  on(event: 'data', listener: (data: Buffer) => void): this
  on(event: 'error', listener: (error: Error) => void): this
  on(event: 'open' | 'drain' | 'end' | 'close', listener: () => void): this
}

export interface DhtQuery extends AsyncIterable<{ peers: KeyPair[] }> {
  destroy(): void
}

export interface DhtServer {
  /**
   * Private API of HyperDHT. Keeps the server's key registered at three relays, the DHT nodes that forward
   * handshakes to it.
   */
  readonly _announcer: {
    readonly relays: unknown[]
    readonly _sleeper: { pause(ms: number): Promise<void>; resume(): void }
    stopped: boolean
  } | null
  listen(): Promise<unknown>
  /** Announces the server's address again. */
  refresh(): void
  close(): Promise<void>
}

export interface HyperDht {
  readonly defaultKeyPair: KeyPair
  readonly bootstrapNodes: DhtEndpoint[]
  /** Whether this node's router uses a different port for each destination. */
  readonly randomized: boolean
  /** False once the node has been found reachable. It stays false after a change of network. */
  readonly firewalled: boolean
  fullyBootstrapped(): Promise<void>
  localAddress(): DhtEndpoint | null
  /** Returns the routing table, with the most recently seen node first. */
  toArray(): DhtEndpoint[]
  /** Rejects after four attempts in 4 s. */
  ping(node: DhtEndpoint): Promise<Pong>
  lookup(topic: Uint8Array): DhtQuery
  announce(topic: Uint8Array, keyPair: KeyPair): DhtQuery
  unannounce(topic: Uint8Array, keyPair: KeyPair): Promise<void>
  /**
   * @param hooks - `firewall` can refuse each handshake; `holepunch` is called when the dialling peer starts
   * hole punching
   */
  createServer(
    hooks: { firewall(): boolean; holepunch(): boolean },
    onStream: (stream: DhtStream) => void
  ): DhtServer
  /**
   * @param options.holepunch - called once HyperDHT has found that the two peers' NATs allow hole punching
   */
  connect(publicKey: Buffer, options: { holepunch(): boolean }): DhtStream
  destroy(options: { force: boolean }): Promise<void>
}

export interface HyperDhtOptions {
  bootstrap: readonly string[]
  host: string | undefined
  keyPair: KeyPair
  connectionKeepAlive: number
  ephemeral: boolean
  randomPunchInterval: number
}

export interface HyperDhtClass {
  new (options: HyperDhtOptions): HyperDht
  /** The public bootstrap nodes. */
  readonly BOOTSTRAP: readonly string[]
  /** Derives a key pair from the seed, or generates a random one without a seed. */
  keyPair(seed: Uint8Array | undefined): KeyPair
}

/** @param from - the module from which the package is resolved @throws NodeError `unreachable` */
export function loadHyperDht(from: string = import.meta.url): HyperDhtClass {
  try {
    return createRequire(from)('hyperdht')
  } catch (cause) {
    const message = `the optional package hyperdht ${loadFailure(cause as Error)}`
    throw new NodeError({ code: 'unreachable', reason: 'rendezvous-not-installed', message }, { cause })
  }
}

/** Describes why the package failed to load, from the innermost cause, which is the system loader's error. */
function loadFailure({ cause, code, message }: NodeJS.ErrnoException): string {
  if (Error.isError(cause)) return loadFailure(cause)
  if (code === 'MODULE_NOT_FOUND') return 'is missing; reinstall p2pnode without --omit=optional'
  const needs = process.platform === 'linux' ? '; it needs glibc 2.33 or newer' : ''
  return `cannot be loaded on this system: ${message.split('\n')[0]}${needs}`
}
