/**
 * A data channel of WebRTC as a connection of the host.
 */
import type { Connection, Logger } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type SendResult } from '@libp2p/utils'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { DataChannel } from 'node-datachannel'
import type { Uint8ArrayList } from 'uint8arraylist'
import { MAX_MESSAGE_BYTES } from './session-description.ts'

/** What may wait in the library before we wait, and how little is left when we go on. */
const FULL_BYTES = 4 * 1024 * 1024
const LOW_BYTES = 1024 * 1024
/** A message of this size is part of a file, and the line may be full for so long after it. */
const BULK_BYTES = 4 * 1024
const BULK_MS = 20_000

/** Whether a connection is a data channel that carries no file, so that an answer on it would come at once. */
export function isIdlePath(connection: Connection): boolean {
  const { maConn } = connection as { maConn?: unknown }
  return maConn instanceof ChannelConnection && performance.now() - maConn.bulkAt > BULK_MS
}

export interface ChannelConnectionOptions {
  channel: DataChannel
  remoteAddr: Multiaddr
  direction: 'inbound' | 'outbound'
  log: Logger
  /** Ends the path under it. */
  end(): void
}

export class ChannelConnection extends AbstractMultiaddrConnection {
  /** As a socket counts them. */
  bytesRead = 0
  /** When a part of a file last went either way. */
  bulkAt = Number.NEGATIVE_INFINITY
  readonly #channel: DataChannel
  readonly #end: () => void

  constructor({ channel, end, ...rest }: ChannelConnectionOptions) {
    super({ ...rest, maxMessageSize: MAX_MESSAGE_BYTES })
    this.#channel = channel
    this.#end = end
    channel.setBufferedAmountLowThreshold(LOW_BYTES)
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
    this.#channel.sendMessageBinary(data.subarray())
    return { sentBytes: data.byteLength, canSendMore: this.#channel.bufferedAmount() < FULL_BYTES }
  }

  async sendClose(): Promise<void> {
    this.#end()
  }

  sendReset(): void {
    this.#end()
  }

  /** The library has no way to make the other side wait; the muxer's windows do. */
  sendPause(): void {}
  sendResume(): void {}
}
