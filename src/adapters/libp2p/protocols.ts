/**
 * The registry of this project's stream protocols. It applies the access check to every inbound stream, and
 * logs every failure.
 */
import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import type { PeerKey } from '../../base/ports.ts'
import { FrameStream, isMalformed, StreamError } from './streams.ts'

export interface Protocol {
  id: string
  /** The maximum number of concurrent streams per connection. */
  maxStreams: number
  /** Default: `maxStreams`. */
  maxOutboundStreams?: number
  maxFrameBytes: number
}

/** One request and at most one response per stream. */
export interface RequestProtocol<Message> extends Protocol {
  encode(message: Message): Uint8Array
  /** @throws WireError */
  decode(bytes: Uint8Array): Message
  /** The idle timeout for reading a request or writing a message, in ms. */
  timeoutMs: number
}

export interface InboundContext {
  peer: PeerKey
  connection: Connection
  /** Aborts when the protocol is unregistered. */
  signal: AbortSignal
}

export type StreamHandler = (frames: FrameStream, inbound: InboundContext) => Promise<void> | void
export type Responder<Message> = (request: Message, inbound: InboundContext) => Promise<Message | undefined>

export interface ProtocolsOptions {
  host: Pick<Libp2p, 'handle' | 'unhandle'>
  admits(connection: Connection): boolean
  onStrike(peer: PeerKey, reason: 'malformed'): void
  onFailure(failure: { protocol: string; peer: PeerKey; err: unknown }): void
}

export class Protocols {
  readonly #options: ProtocolsOptions
  readonly #registered = new Map<string, AbortController>()

  constructor(options: ProtocolsOptions) {
    this.#options = options
  }

  /**
   * Registers a stream handler. The stream is reset if `handler` rejects; otherwise the handler must close
   * it.
   */
  async handle(protocol: Protocol, handler: StreamHandler): Promise<void> {
    const { id, maxStreams, maxOutboundStreams = maxStreams } = protocol
    const registered = new AbortController()
    this.#registered.set(id, registered)
    const onStream = async (stream: Stream, connection: Connection): Promise<void> => {
      const frames = new FrameStream(stream, protocol)
      const peer = connection.remotePeer.toString()
      try {
        if (!this.#options.admits(connection)) throw new Error('the peer is blocked')
        await handler(frames, { peer, connection, signal: registered.signal })
      } catch (error) {
        frames.abort('the request failed')
        this.reportFailure(protocol, peer, error)
      }
    }
    await this.#options.host.handle(id, onStream, {
      maxInboundStreams: maxStreams,
      maxOutboundStreams,
      runOnLimitedConnection: true
    })
  }

  async serve<Message>(protocol: RequestProtocol<Message>, responder: Responder<Message>): Promise<void> {
    await this.handle(protocol, async (frames, inbound) => {
      const limit = { signal: inbound.signal, timeoutMs: protocol.timeoutMs }
      const bytes = await frames.read(limit)
      const response = bytes && (await responder(protocol.decode(bytes), inbound))
      if (response !== undefined) await frames.write(protocol.encode(response), limit)
      await frames.close(limit)
    })
  }

  async unhandle({ id }: Protocol): Promise<void> {
    this.#registered.get(id)?.abort(new Error(`${id} is no longer served`))
    if (this.#registered.delete(id)) await this.#options.host.unhandle(id)
  }

  /** @param signal - also limits the wait for the response */
  async request<Message>(
    connection: Pick<Connection, 'remotePeer' | 'newStream'>,
    protocol: RequestProtocol<Message>,
    message: Message,
    signal: AbortSignal
  ): Promise<Message> {
    const request = protocol.encode(message)
    let frames: FrameStream | undefined
    try {
      const stream = await connection.newStream(protocol.id, { signal, runOnLimitedConnection: true })
      frames = new FrameStream(stream, protocol)
      await frames.write(request, { signal, timeoutMs: protocol.timeoutMs })
      await frames.close({ signal })
      const bytes = await frames.read({ signal })
      if (bytes === undefined) throw new StreamError({ code: 'truncated', message: 'there was no answer' })
      return protocol.decode(bytes)
    } catch (error) {
      frames?.abort('the request failed')
      this.reportFailure(protocol, connection.remotePeer.toString(), error)
      throw error
    }
  }

  /** Logs a failed exchange. A malformed message counts as a strike against the peer. */
  reportFailure({ id }: Protocol, peer: PeerKey, err: unknown): void {
    this.#options.onFailure({ protocol: id, peer, err })
    if (isMalformed(err)) this.#options.onStrike(peer, 'malformed')
  }
}
