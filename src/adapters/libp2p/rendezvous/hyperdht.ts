/**
 * Loads the optional package `hyperdht`, and declares the part of its API that we use.
 */
import { createRequire } from 'node:module'
import { NodeError } from '../../../node/api/errors.ts'

export interface Endpoint {
  host: string
  port: number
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
  /** `to` is this node's address, as the replying node sees it. */
  readonly closestReplies: Array<{ to: Endpoint }>
  destroy(): void
}

export interface DhtServer {
  listen(): Promise<unknown>
  /** Announces the server's address again. */
  refresh(): void
  close(): Promise<void>
}

export interface HyperDht {
  readonly defaultKeyPair: KeyPair
  readonly bootstrapNodes: Endpoint[]
  /** This node's router gives each destination another port. */
  readonly randomized: boolean
  readonly stats: { requests: { responses: number } }
  fullyBootstrapped(): Promise<void>
  findNode(target: Uint8Array): DhtQuery
  lookup(topic: Uint8Array): DhtQuery
  announce(topic: Uint8Array, keyPair: KeyPair): DhtQuery
  unannounce(topic: Uint8Array, keyPair: KeyPair): Promise<void>
  createServer(onStream: (stream: DhtStream) => void): DhtServer
  /** @param options.holepunch - asked once the two routers have been found compatible */
  connect(publicKey: Buffer, options: { holepunch(): boolean }): DhtStream
  destroy(options: { force: boolean }): Promise<void>
}

export interface HyperDhtOptions {
  /** Undefined selects the public bootstrap nodes. */
  bootstrap: readonly string[] | undefined
  host: string | undefined
  /** Of the key pair; random if undefined. */
  seed: Uint8Array | undefined
  ephemeral: boolean
  randomPunchInterval: number
}

/** @param from - the module from which the package is resolved @throws NodeError `unreachable` */
export function loadHyperDht(from: string = import.meta.url): new (options: HyperDhtOptions) => HyperDht {
  try {
    return createRequire(from)('hyperdht')
  } catch (cause) {
    const message =
      'the optional package hyperdht is missing, or has no binary for this system; reinstall p2pnode without --omit=optional'
    throw new NodeError({ code: 'unreachable', reason: 'rendezvous-not-installed', message }, { cause })
  }
}
