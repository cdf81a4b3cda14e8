/**
 * Adapts a HyperDHT stream to a libp2p connection.
 */
import type { AbortOptions, Logger } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type SendResult } from '@libp2p/utils'
import { multiaddr } from '@multiformats/multiaddr'
import type { Uint8ArrayList } from 'uint8arraylist'
import { abortable } from '../../../base/abort.ts'
import type { DhtStream } from './hyperdht.ts'

/**
 * Messages are small because the stream delivers only complete ones, and a slow link must not appear idle in
 * the meantime.
 */
const MAX_MESSAGE_BYTES = 32 * 1024

export class DhtConnection extends AbstractMultiaddrConnection {
  /** The number of bytes received, like `net.Socket.bytesRead`. */
  bytesRead = 0
  readonly #stream: DhtStream

  /**
   * @param stream - an open stream
   * @param peer - the expected peer, if known; the handshake must authenticate it
   */
  constructor(stream: DhtStream, direction: 'inbound' | 'outbound', log: Logger, peer?: string) {
    const { remoteHost = '0.0.0.0', remotePort = 0 } = stream.rawStream ?? {}
    const address = `/ip4/${remoteHost}/udp/${remotePort}/hyperdht`
    const remoteAddr = multiaddr(peer === undefined ? address : `${address}/p2p/${peer}`)
    super({ remoteAddr, direction, log, maxMessageSize: MAX_MESSAGE_BYTES })
    this.#stream = stream
    stream
      .on('data', data => {
        this.bytesRead += data.byteLength
        this.onData(data)
      })
      .on('drain', () => this.safeDispatchEvent('drain'))
      .on('end', () => stream.destroy())
      .on('error', error => this.onTransportClosed(error))
      .on('close', () => this.onTransportClosed())
    stream.resume()
  }

  sendData(data: Uint8ArrayList): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.#stream.write(data.subarray()) }
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    try {
      await abortable(this.#stream.flush(), options?.signal)
    } finally {
      this.#stream.destroy()
    }
  }

  sendReset(): void {
    this.#stream.destroy()
  }

  sendPause(): void {
    this.#stream.pause()
  }

  sendResume(): void {
    this.#stream.resume()
  }
}
