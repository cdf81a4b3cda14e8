/**
 * Yamux with a send window for the whole connection. On the wire it is ordinary yamux: frames of any size,
 * and pings.
 */
import {
  type Connection,
  ConnectionClosedError,
  type Stream,
  type StreamMuxerFactory
} from '@libp2p/interface'
import type { AbstractMessageStream, AbstractStream, SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import { withOverrides } from '../../../base/with-overrides.ts'
import type { ConnectionActivity } from '../../../node/network/pacing/liveness.ts'
import { SendWindow } from '../../../node/network/pacing/send-window.ts'
import { internalsOf } from '../connection-internals.ts'

/**
 * The minimum RTT reported to yamux, in ms. Yamux grows a stream's receive window only when frames are less
 * than four round trips apart, which would never happen on a LAN.
 */
const MIN_YAMUX_RTT_MS = 25

/** Private yamux APIs that we depend on. */
interface YamuxInternals {
  rtt: number
  sendPing(id: number): void
  handlePingResponse(id: number): void
  _newStream(...args: unknown[]): YamuxStream
}

interface YamuxStream extends AbstractStream {
  sendWindowUpdate(): void
}

/** Maps each muxer, and each of its streams, to the paced connection. */
const pacedConnections = new WeakMap<object, PacedConnection>()

/** @param yamux - must have keep-alive disabled, because the paced connection sends all pings */
export function withPacing(yamux: () => StreamMuxerFactory): () => StreamMuxerFactory {
  return () => {
    const factory = yamux()

    return withOverrides(factory, {
      createStreamMuxer(transport) {
        // libp2p does not check this after awaiting a gater. Yamux would miss the `close` event, and would
        // throw when it is aborted.
        if (transport.status !== 'open')
          throw new ConnectionClosedError('the connection closed before it was established')

        const muxer = factory.createStreamMuxer(transport)
        const paced = new PacedConnection(
          muxer as unknown as YamuxInternals,
          transport as AbstractMessageStream
        )
        pacedConnections.set(muxer, paced)
        return muxer
      }
    })
  }
}

/**
 * Returns the paced connection of a connection or stream. Undefined if the host's muxer is not wrapped by
 * `withPacing`.
 */
export function pacedConnectionOf(source: Connection | Stream): PacedConnection | undefined {
  return pacedConnections.get(internalsOf(source as Connection).muxer ?? source)
}

export class PacedConnection implements ConnectionActivity {
  readonly openedAt = performance.now()
  bytesRead = 0
  bytesSent = 0
  readonly #muxer: YamuxInternals
  readonly #transport: AbstractMessageStream
  readonly #window = new SendWindow()
  /** The streams that are blocked until the send window has free space. */
  readonly #waiting = new Set<AbstractStream>()
  #pings = 0
  #pongs = 0

  constructor(muxer: YamuxInternals, transport: AbstractMessageStream) {
    this.#muxer = muxer
    this.#transport = transport
    transport.addEventListener('message', ({ data }) => {
      this.bytesRead += data.byteLength
    })
    const defaultHandler = muxer.handlePingResponse.bind(muxer)
    muxer.handlePingResponse = id =>
      id === this.#pongs && id < this.#pings ? this.#onPong() : defaultHandler(id)
    const newStream = muxer._newStream.bind(muxer)
    muxer._newStream = (...args) => this.#pace(this.#withGuardedUpdates(newStream(...args)))
    // The connection upgrade does not complete until the next event-loop tick.
    setImmediate(() => this.ping())
  }

  get probedAt(): number | undefined {
    return this.#window.probedAt
  }

  get rttMs(): number | undefined {
    return this.#window.rttMs
  }

  /** The rate at which the peer has recently acknowledged data, in bytes/s. Near 0 after an idle period. */
  get sendRate(): number {
    return this.#window.rate(performance.now())
  }

  /** Sends a ping, unless the connection is closing. */
  ping(): void {
    this.#sendControlFrame(() => {
      this.#window.onProbe(performance.now())
      this.#muxer.sendPing(this.#pings++)
    })
  }

  /**
   * Sends a ping or window update, and aborts the transport if that throws. These frames are also sent from
   * timers and microtasks, where nothing would catch an error.
   */
  #sendControlFrame(send: () => void): void {
    if (this.#transport.writeStatus !== 'writable') return
    try {
      send()
    } catch (error) {
      this.#transport.abort(error as Error)
    }
  }

  #withGuardedUpdates(stream: YamuxStream): YamuxStream {
    const update = stream.sendWindowUpdate.bind(stream)
    stream.sendWindowUpdate = () => this.#sendControlFrame(update)
    return stream
  }

  #pace(stream: YamuxStream): YamuxStream {
    pacedConnections.set(stream, this)
    const send = stream.sendData.bind(stream)
    stream.sendData = (data: Uint8ArrayList): SendResult => {
      const allowed = this.#window.nextFrameBytes(data.byteLength)
      if (allowed === 0) {
        this.#waiting.add(stream)
        return { sentBytes: 0, canSendMore: false }
      }
      const result = send(allowed === data.byteLength ? data : data.sublist(0, allowed))
      this.bytesSent += result.sentBytes
      this.#window.onSent(result.sentBytes)
      this.#probeIfDue()
      return result
    }
    stream.addEventListener('close', () => this.#waiting.delete(stream))
    return stream
  }

  #probeIfDue(): void {
    if (this.#window.isProbeDue) this.ping()
  }

  #onPong(): void {
    this.#pongs++
    this.#window.onResponse(performance.now())
    this.#muxer.rtt = Math.max(MIN_YAMUX_RTT_MS, this.#window.rttMs ?? 0)
    this.#probeIfDue()
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    // The first stream to wake may fill the entire window, so the wake order rotates.
    for (const i of waiting.keys()) waiting[(i + 1) % waiting.length]?.onMuxerDrain()
  }
}
