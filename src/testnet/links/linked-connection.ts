/**
 * One end of a memory connection. It sends directly, and receives everything, including the other side's
 * close or reset, through the emulated link.
 */
import type { AbortOptions, MultiaddrConnection } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import type { NodeContext } from '../time/node-context.ts'
import type { MessageReader } from './message-reader.ts'
import type { Packet } from './pipe.ts'

const END = new Uint8Array(0)
/**
 * The parts of a write up to this size are joined, because copying them costs less than delivering each one.
 */
const MAX_JOINED_BYTES = 4_096

export class LinkedConnection extends AbstractMultiaddrConnection {
  /** Once this returns false, nothing arrives any more. */
  hasRoute: (() => boolean) | undefined
  /** The node at this end. */
  readonly #node: NodeContext
  readonly #inner: MultiaddrConnection
  readonly #reader: MessageReader
  #wasReset = false

  /** @param carry - takes a packet across the link, and passes it to `deliver` */
  constructor(
    inner: MultiaddrConnection,
    carry: (packet: Packet<LinkedConnection>) => void,
    reader: MessageReader,
    node: NodeContext
  ) {
    super({ remoteAddr: inner.remoteAddr, direction: inner.direction, log: inner.log })
    this.#node = node
    this.#inner = inner
    this.#reader = reader
    inner.addEventListener('message', ({ data }) => {
      const isOnePacket = data instanceof Uint8Array || data.byteLength <= MAX_JOINED_BYTES
      for (const bytes of isOnePacket ? [data.subarray()] : data)
        if (bytes.length > 0) carry({ target: this, bytes })
    })
    inner.addEventListener('close', ({ error }) => {
      this.#wasReset = error !== undefined
      carry({ target: this, bytes: END })
    })
  }

  deliver(bytes: Uint8Array): void {
    if (this.hasRoute?.() !== false) this.#node.whenAwake(() => this.#receive(bytes))
  }

  #receive(bytes: Uint8Array): void {
    if (this.status !== 'open' && this.status !== 'closing') return
    if (bytes.length > 0) {
      this.#reader.push(bytes)
      this.onData(bytes)
    } else if (this.#wasReset) this.onRemoteReset()
    else this.onTransportClosed()
  }

  /** Discards data if the other end has closed and this end has not been notified yet, as a socket does. */
  sendData(data: Uint8ArrayList): SendResult {
    if (this.#inner.status === 'open') this.#inner.send(data)
    return { sentBytes: data.byteLength, canSendMore: true }
  }

  sendReset(error: Error): void {
    this.#inner.abort(error)
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    await this.#inner.close(options)
  }

  /** The memory transport has no backpressure; the muxer's windows bound what is in flight. */
  sendPause(): void {}

  sendResume(): void {}
}
