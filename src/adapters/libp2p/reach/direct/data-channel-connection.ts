/**
 * Adapts a WebRTC data channel to a libp2p connection.
 */
import type { Connection, Logger } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type SendResult } from '@libp2p/utils'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { DataChannel } from 'node-datachannel'
import type { Uint8ArrayList } from 'uint8arraylist'
import { internalsOf } from '../../connection-internals.ts'
import { MAX_MESSAGE_BYTES } from './session-description.ts'

/**
 * High and low water marks of the channel's send buffer: writing pauses at the first and resumes at the
 * second.
 */
const HIGH_WATER_BYTES = 4 * 1024 * 1024
const LOW_WATER_BYTES = 1024 * 1024
/**
 * A message of at least `BULK_BYTES` counts as file data, and the data channel may stay congested for
 * `BULK_MS` after it.
 */
const BULK_BYTES = 4 * 1024
const BULK_MS = 20_000

/**
 * Whether a connection is a data channel that has carried no file data recently, so that a response would
 * arrive promptly.
 */
export function isIdleDataChannel(connection: Connection): boolean {
  const { maConn } = internalsOf(connection)
  return maConn instanceof DataChannelConnection && performance.now() - maConn.bulkAt > BULK_MS
}

export interface DataChannelConnectionOptions {
  channel: DataChannel
  remoteAddr: Multiaddr
  direction: 'inbound' | 'outbound'
  log: Logger
  /** Closes the underlying WebRTC connection. */
  end(): void
}

export class DataChannelConnection extends AbstractMultiaddrConnection {
  /** The number of bytes received, like `net.Socket.bytesRead`. */
  bytesRead = 0
  /** The time at which file data was last sent or received. */
  bulkAt = Number.NEGATIVE_INFINITY
  readonly #channel: DataChannel
  readonly #end: () => void

  constructor({ channel, end, ...rest }: DataChannelConnectionOptions) {
    super({ ...rest, maxMessageSize: MAX_MESSAGE_BYTES })
    this.#channel = channel
    this.#end = end
    channel.setBufferedAmountLowThreshold(LOW_WATER_BYTES)
    channel.onBufferedAmountLow(() => this.safeDispatchEvent('drain'))
    channel.onMessage(message => {
      if (typeof message === 'string') return
      this.bytesRead += message.byteLength
      if (message.byteLength >= BULK_BYTES) this.bulkAt = performance.now()
      this.onData(Buffer.isBuffer(message) ? message : new Uint8Array(message))
    })
  }

  sendData(data: Uint8ArrayList): SendResult {
    if (data.byteLength >= BULK_BYTES) this.bulkAt = performance.now()
    try {
      this.#channel.sendMessageBinary(data.subarray())
      return { sentBytes: data.byteLength, canSendMore: this.#channel.bufferedAmount() < HIGH_WATER_BYTES }
    } catch (error) {
      // The channel closes on another thread, before its close event arrives. Yamux writes from microtasks
      // that catch nothing, so the failure is reported asynchronously, as a TCP socket does.
      setImmediate(() => this.abort(error as Error))
      return { sentBytes: 0, canSendMore: false }
    }
  }

  async sendClose(): Promise<void> {
    this.#end()
  }

  sendReset(): void {
    this.#end()
  }

  /**
   * Does nothing: node-datachannel cannot pause the sender, so backpressure relies on the muxer's windows.
   */
  sendPause(): void {}
  sendResume(): void {}
}
