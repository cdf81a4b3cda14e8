/**
 * Counts the bytes that the host sends and receives, by protocol. It is a minimal implementation of libp2p's
 * metrics interface, because libp2p's Prometheus implementation shares one registry between all hosts in a
 * process.
 */
import type { MessageStream, Metrics, MultiaddrConnection, Stream } from '@libp2p/interface'
import { Counters } from '../../../base/counters.ts'

/** The pseudo-protocol for total traffic, including muxer frames, encryption and handshakes. */
const WIRE = 'wire'

const NOOP_METRIC = {
  update: () => {},
  increment: () => {},
  decrement: () => {},
  reset: () => {},
  observe: () => {},
  timer: () => () => {}
}

/** The part of a socket that is needed to count its traffic. */
export interface CountedSocket {
  readonly bytesRead: number
  readonly bytesWritten: number
  once(event: 'close', listener: () => void): unknown
}

export class TrafficMeter implements Pick<Metrics, 'trackMultiaddrConnection' | 'trackProtocolStream'> {
  readonly #bytes = new Counters()
  /** The sockets that bypass libp2p, with their byte counts at the last update. */
  readonly #sockets = new Map<CountedSocket, { sent: number; received: number }>()

  /**
   * Returns byte counts under the keys `sent PROTOCOL` and `received PROTOCOL`. The protocol `wire` is the
   * total.
   */
  toJSON(): Record<string, number> {
    for (const socket of this.#sockets.keys()) this.#count(socket)
    return this.#bytes.toJSON()
  }

  /** Starts counting a socket directly, because its traffic bypasses libp2p from now on. */
  trackSocket(socket: CountedSocket): void {
    this.#sockets.set(socket, { sent: socket.bytesWritten, received: socket.bytesRead })
    socket.once('close', () => {
      this.#count(socket)
      this.#sockets.delete(socket)
    })
  }

  #count(socket: CountedSocket): void {
    const counted = this.#sockets.get(socket)
    if (counted === undefined) return
    const { bytesWritten: sent, bytesRead: received } = socket
    this.#bytes.add(`sent ${WIRE}`, sent - counted.sent)
    this.#bytes.add(`received ${WIRE}`, received - counted.received)
    this.#sockets.set(socket, { sent, received })
  }

  trackMultiaddrConnection(connection: MultiaddrConnection): void {
    this.#track(connection, WIRE)
  }

  trackProtocolStream(stream: Stream): void {
    this.#track(stream, stream.protocol)
  }

  /** Metrics that libp2p and its services register are discarded. */
  readonly registerMetric = () => NOOP_METRIC as never
  readonly registerMetricGroup = () => NOOP_METRIC as never
  readonly registerCounter = () => NOOP_METRIC as never
  readonly registerCounterGroup = () => NOOP_METRIC as never
  readonly registerHistogram = () => NOOP_METRIC as never
  readonly registerHistogramGroup = () => NOOP_METRIC as never
  readonly registerSummary = () => NOOP_METRIC as never
  readonly registerSummaryGroup = () => NOOP_METRIC as never
  readonly traceFunction: Metrics['traceFunction'] = (_name: string, run: never) => run
  readonly createTrace = (): undefined => undefined

  #track(stream: MessageStream, name: string): void {
    const sent = `sent ${name}`
    const received = `received ${name}`
    watchBytes(
      stream,
      bytes => this.#bytes.add(sent, bytes),
      bytes => this.#bytes.add(received, bytes)
    )
  }
}

/** Reports the number of bytes sent and received on a stream. */
export function watchBytes(
  stream: MessageStream,
  onSent: (bytes: number) => void,
  onReceived: (bytes: number) => void
): void {
  const send = stream.send.bind(stream)
  stream.send = data => {
    onSent(data.byteLength)
    return send(data)
  }
  // Adding a `message` listener would make the stream emit its buffered data before the real reader is
  // attached.
  const dispatch = stream.dispatchEvent.bind(stream)
  stream.dispatchEvent = (event: Event): boolean => {
    if (event.type === 'message') {
      onReceived((event as unknown as { data: { byteLength: number } }).data.byteLength)
    }
    return dispatch(event)
  }
}
