/**
 * A STUN server (Binding over UDP, RFC 8489) that reports to peers behind a NAT their public address and
 * port.
 */
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { PeerRateLimiters } from '../../../../base/peer-token-buckets.ts'
import type { Clock } from '../../../../base/ports.ts'
import { TokenBucket } from '../../../../base/token-bucket.ts'

const BINDING_REQUEST = 0x0001
const BINDING_RESPONSE = 0x0101
const XOR_MAPPED_ADDRESS = 0x0020
const IPV4 = 1
const COOKIE = Buffer.from([0x21, 0x12, 0xa4, 0x42])
const HEADER_BYTES = 20
/** Rate limit of responses per address, so that requests with a spoofed source cannot flood a victim. */
const RESPONSE_RATE = { perSecond: 10, burst: 256 }
const MAX_ADDRESSES = 1_024

/**
 * Builds the response to a datagram from the given IPv4 address and port. Undefined if the datagram is not a
 * Binding request.
 */
export function stunResponse(request: Uint8Array, address: string, port: number): Buffer | undefined {
  const message = Buffer.from(request.buffer, request.byteOffset, request.length)
  const isBindingRequest =
    message.length >= HEADER_BYTES &&
    message.readUInt16BE(0) === BINDING_REQUEST &&
    message.readUInt16BE(2) === message.length - HEADER_BYTES &&
    message.subarray(4, 8).equals(COOKIE)
  if (!isBindingRequest) return undefined
  const response = Buffer.alloc(HEADER_BYTES + 12)
  response.writeUInt16BE(BINDING_RESPONSE, 0)
  response.writeUInt16BE(12, 2)
  // Copies the magic cookie and the transaction id of the request.
  message.copy(response, 4, 4, HEADER_BYTES)
  response.writeUInt16BE(XOR_MAPPED_ADDRESS, 20)
  response.writeUInt16BE(8, 22)
  response.writeUInt8(IPV4, 25)
  response.writeUInt16BE(port ^ COOKIE.readUInt16BE(0), 26)
  for (const [i, part] of address.split('.').entries())
    response.writeUInt8(Number(part) ^ (COOKIE[i] as number), 28 + i)
  return response
}

export class StunServer {
  readonly #clock: Pick<Clock, 'now'>
  readonly #rates = new PeerRateLimiters<TokenBucket, string>(
    now => new TokenBucket(RESPONSE_RATE, now),
    MAX_ADDRESSES
  )
  #socket: Socket | undefined

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  /** @throws when the port is taken */
  async start(port: number): Promise<void> {
    if (this.#socket !== undefined) return
    const socket = createSocket('udp4', (message: Buffer, from: RemoteInfo) => {
      const now = this.#clock.now()
      const response = stunResponse(message, from.address, from.port)
      if (response === undefined || !this.#rates.forPeer(from.address, now).take(1, now)) return
      // Send errors are ignored, because the client retransmits its request.
      socket.send(response, from.port, from.address, () => undefined)
    })
    this.#socket = socket
    socket.bind(port)
    try {
      await once(socket, 'listening')
      socket.on('error', () => undefined)
    } catch (error) {
      this.stop()
      throw error
    }
  }

  stop(): void {
    this.#socket?.close()
    this.#socket = undefined
  }
}
