/**
 * TLS for libp2p, run directly on the TCP socket's native handle.
 * https://github.com/libp2p/specs/blob/master/tls/tls.md
 *
 * The `@libp2p/tls` package runs TLS over a JavaScript stream, through which every record passes twice. For a
 * plain TCP connection, `node:tls` can take over the socket, so that encryption and decryption stay in native
 * code. Other connections, such as relayed ones, are wrapped in a stream, and use the same certificate and
 * checks.
 *
 * In exchange, the package's TLS metrics are unavailable, and the bytes of a detached socket must be counted
 * at the socket, because libp2p no longer sees them.
 */
import { constants } from 'node:crypto'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { connect, createSecureContext, type SecureContext, TLSSocket, type TLSSocketOptions } from 'node:tls'
import {
  type ConnectionEncrypter,
  InvalidCryptoExchangeError,
  type MessageStream,
  type PrivateKey,
  type SecureConnectionOptions,
  type SecuredConnection,
  type StreamMuxerFactory,
  serviceCapabilities
} from '@libp2p/interface'
import { PROTOCOL, type TLSComponents } from '@libp2p/tls'
import { toMessageStream, toNodeDuplex } from '@libp2p/tls/utils'
import { abortable } from '../../base/abort.ts'
import { trackTlsRecord } from '../../base/read-buffers.ts'
import { peerOfCertificate } from './certificate.ts'
import { coalesceWrites } from './coalesce-writes.ts'
import { createNodeCertificate } from './node-certificate.ts'
import { takeSocket } from './plain-socket.ts'

/** ALPN protocol name of a peer that does not negotiate the muxer during the handshake (spec: ALPN). */
const NO_MUXER = 'libp2p'

export interface DirectTlsOptions {
  /**
   * Called for each TCP socket that TLS takes over from a libp2p connection. That connection receives no more
   * of the socket's data.
   */
  onSocketDetached?: (socket: Socket) => void
  /** Creates the certificate that this node presents. By default it is generated from the host's key. */
  certificate?: (key: PrivateKey) => Promise<{ cert?: string; key?: string }>
}

export function directTls(
  options: DirectTlsOptions = {}
): (components: TLSComponents) => ConnectionEncrypter {
  return components => new DirectTls(components, options)
}

class DirectTls implements ConnectionEncrypter {
  readonly protocol = PROTOCOL
  readonly [Symbol.toStringTag] = 'direct-tls'
  readonly [serviceCapabilities] = ['@libp2p/connection-encryption']
  readonly #components: TLSComponents
  readonly #options: DirectTlsOptions
  /**
   * The TLS context. It is cached, because the spec allows one certificate for all connections of a host, and
   * generating a certificate takes longer than the handshake.
   */
  #context: Promise<SecureContext> | undefined

  constructor(components: TLSComponents, options: DirectTlsOptions) {
    this.#components = components
    this.#options = options
  }

  secureInbound(connection: MessageStream, options?: SecureConnectionOptions): Promise<SecuredConnection> {
    return this.#secureConnection(connection, true, options)
  }

  secureOutbound(connection: MessageStream, options?: SecureConnectionOptions): Promise<SecuredConnection> {
    return this.#secureConnection(connection, false, options)
  }

  async #secureConnection(
    connection: MessageStream,
    isServer: boolean,
    options: SecureConnectionOptions = {}
  ): Promise<SecuredConnection> {
    const socket = takeSocket(connection)
    if (socket !== undefined) this.#options.onSocketDetached?.(socket)
    let secured: TLSSocket | undefined
    try {
      const secureContext = await this.#getSecureContext()
      options.signal?.throwIfAborted()
      if (connection.status !== 'open') throw new InvalidCryptoExchangeError('the connection has ended')
      const muxers = options.skipStreamMuxerNegotiation === true ? [] : this.#listMuxerNames()
      const chosen: { muxer?: StreamMuxerFactory } = {}
      const transport = socket ?? toNodeDuplex(connection).on('error', error => secured?.emit('error', error))
      secured = this.#createTlsSocket(transport, secureContext, isServer, muxers, chosen)
      // Errors after the handshake end the connection; without a listener they would end the process.
      secured.on('error', error => connection.abort(error))
      await handshake(secured, options.signal)
      const remotePeer = await peerOfCertificate(secured.getPeerX509Certificate(), options.remotePeer)
      const streamMuxer = isServer ? chosen.muxer : this.#muxerOf(secured, muxers)
      if (socket !== undefined) secured.prependListener('data', trackTlsRecord)
      coalesceWrites(secured, connection)
      return {
        remotePeer,
        connection: toMessageStream(connection, secured),
        ...(streamMuxer === undefined ? {} : { streamMuxer })
      }
    } catch (error) {
      secured?.destroy()
      connection.abort(error as Error)
      throw error
    }
  }

  #listMuxerNames(): string[] {
    return [...this.#components.upgrader.getStreamMuxers().keys()]
  }

  /** Returns the cached secure context. If creating it fails, the next connection retries. */
  #getSecureContext(): Promise<SecureContext> {
    if (this.#context === undefined) {
      this.#context = this.#makeContext()
      this.#context.catch(() => {
        this.#context = undefined
      })
    }
    return this.#context
  }

  async #makeContext(): Promise<SecureContext> {
    const make = this.#options.certificate ?? createNodeCertificate
    return createSecureContext({
      ...(await make(this.#components.privateKey)),
      // Spec, Handshake Protocol: TLS 1.3 or later.
      minVersion: 'TLSv1.3',
      maxVersion: 'TLSv1.3',
      // Without this option, OpenSSL aborts any handshake in which the client presents a session ticket,
      // because resumption needs a session id context. With it, a ticket refers to the server's session
      // cache. There is none, so a full handshake follows.
      secureOptions: constants.SSL_OP_NO_TICKET
    })
  }

  #createTlsSocket(
    socket: Duplex,
    secureContext: SecureContext,
    isServer: boolean,
    muxers: readonly string[],
    chosen: { muxer?: StreamMuxerFactory }
  ): TLSSocket {
    const options: TLSSocketOptions = {
      secureContext,
      isServer,
      // Spec, Peer Authentication: both peers present a self-signed certificate, which `peerOfCertificate`
      // verifies.
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: [...muxers, NO_MUXER]
    }
    // Clients do not send SNI (spec, Handshake Protocol).
    if (!isServer) return connect({ ...options, socket })
    return new TLSSocket(socket, {
      ...options,
      // The server selects the first of the client's muxers that it supports (spec, ALPN).
      ALPNCallback: ({ protocols }) => {
        const known = this.#components.upgrader.getStreamMuxers()
        const name = protocols.find(protocol => muxers.includes(protocol) && known.has(protocol))
        const muxer = name === undefined ? undefined : known.get(name)
        if (muxer === undefined) return protocols.includes(NO_MUXER) ? NO_MUXER : undefined
        chosen.muxer = muxer
        return name
      }
    })
  }

  #muxerOf({ alpnProtocol }: TLSSocket, muxers: readonly string[]): StreamMuxerFactory | undefined {
    if (typeof alpnProtocol !== 'string' || alpnProtocol === NO_MUXER || muxers.length === 0) return undefined
    const muxer = this.#components.upgrader.getStreamMuxers().get(alpnProtocol)
    if (muxer === undefined)
      throw new InvalidCryptoExchangeError(
        `the peer chose the unsupported stream multiplexer ${alpnProtocol}`
      )
    return muxer
  }
}

/** Resolves when the TLS handshake completes. The peer's identity is not verified yet. */
async function handshake(socket: TLSSocket, signal: AbortSignal | undefined): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const onClose = (): void =>
    reject(new InvalidCryptoExchangeError('the connection closed during the handshake'))
  socket.once('secure', resolve).once('error', reject).once('close', onClose)
  try {
    await abortable(promise, signal)
    // `secure` is emitted from within an OpenSSL call, and closing the connection during that call crashes
    // the process.
    await setImmediate()
  } finally {
    socket.off('secure', resolve).off('error', reject).off('close', onClose)
  }
}
