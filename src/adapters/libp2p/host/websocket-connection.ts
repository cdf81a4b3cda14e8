/**
 * A WebSocket as a libp2p connection. Unlike that of `@libp2p/websockets`, it can pause reading and can be
 * reset.
 */
import { once } from 'node:events'
import type { AbortOptions } from '@libp2p/interface'
import {
  AbstractMultiaddrConnection,
  type AbstractMultiaddrConnectionInit,
  type SendResult
} from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import type { WebSocket } from 'ws'

/**
 * The options of every WebSocket. A message longer than `maxPayload` ends the connection as soon as its
 * header has arrived. So does one in very many pieces, each of which costs far more memory than its bytes.
 */
export const WEBSOCKET_LIMITS = {
  maxPayload: 256 * 1024,
  maxBufferedChunks: 4_096,
  maxFragments: 256,
  perMessageDeflate: false,
  autoPong: false
} as const
/**
 * The maximum size of a sent message. A message is delivered only when complete, so a large one would make a
 * slow connection appear idle.
 */
const SENT_MESSAGE_BYTES = 32 * 1024
const MAX_UNSENT_BYTES = 256 * 1024

export class WebSocketConnection extends AbstractMultiaddrConnection {
  /** The total bytes received, like `Socket.bytesRead`. */
  bytesRead = 0
  /** The local address of the socket. */
  readonly localIp: string | undefined
  readonly #websocket: WebSocket
  #isFull = false

  /** @param websocket - an open WebSocket */
  constructor(
    websocket: WebSocket,
    { localIp, ...init }: AbstractMultiaddrConnectionInit & { localIp?: string | undefined }
  ) {
    super({ ...init, maxMessageSize: SENT_MESSAGE_BYTES })
    this.localIp = localIp
    this.#websocket = websocket
    websocket
      .on('message', (data: Buffer) => {
        this.bytesRead += data.byteLength
        this.onData(data)
      })
      // Responds to a ping only when the send buffer is empty, because pongs would pile up for a peer that
      // does not read.
      .on('ping', data => websocket.bufferedAmount === 0 && websocket.pong(data))
      .on('error', error => this.abort(error))
      .on('close', () => this.onTransportClosed())
      .resume()
  }

  sendData(data: Uint8ArrayList): SendResult {
    this.#websocket.send(data.subarray(), this.#onSent)
    this.#isFull = this.#websocket.bufferedAmount >= MAX_UNSENT_BYTES
    return { sentBytes: data.byteLength, canSendMore: !this.#isFull }
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    if (this.#websocket.readyState === this.#websocket.CLOSED) return
    this.#websocket.close()
    await once(this.#websocket, 'close', options).finally(() => this.#websocket.terminate())
  }

  sendReset(): void {
    this.#websocket.terminate()
  }

  sendPause(): void {
    this.#websocket.pause()
  }

  sendResume(): void {
    this.#websocket.resume()
  }

  readonly #onSent = (): void => {
    if (!this.#isFull || this.#websocket.bufferedAmount >= MAX_UNSENT_BYTES) return
    this.#isFull = false
    this.safeDispatchEvent('drain')
  }
}
