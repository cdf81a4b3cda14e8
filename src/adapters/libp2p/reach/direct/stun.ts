/**
 * Tells peers behind routers from which address and port they are seen: the Binding of STUN (RFC 8489), over UDP.
 */
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { PeerRates } from '../../../../base/peer-buckets.ts'
import type { Clock } from '../../../../base/ports.ts'
import { TokenBucket } from '../../../../base/token-bucket.ts'

const BINDING_REQUEST = 0x0001
const BINDING_RESPONSE = 0x0101
const XOR_MAPPED_ADDRESS = 0x0020
const IPV4 = 1
const COOKIE = Buffer.from([0x21, 0x12, 0xa4, 0x42])
const HEADER_BYTES = 20
/** Answers to one address: whoever writes another's into his questions cannot have him flooded. */
const ANSWERS = { perSecond: 10, burst: 256 }
const MAX_ADDRESSES = 1_024

/** The answer to a datagram from that IPv4 address and port; undefined when it is no such question. */
export function stunAnswer(question: Uint8Array, address: string, port: number): Buffer | undefined {
  const message = Buffer.from(question.buffer, question.byteOffset, question.length)
  const isAsked =
    message.length >= HEADER_BYTES &&
    message.readUInt16BE(0) === BINDING_REQUEST &&
    message.readUInt16BE(2) === message.length - HEADER_BYTES &&
    message.subarray(4, 8).equals(COOKIE)
  if (!isAsked) return undefined
  const answer = Buffer.alloc(HEADER_BYTES + 12)
  answer.writeUInt16BE(BINDING_RESPONSE, 0)
  answer.writeUInt16BE(12, 2)
  // The cookie, and the id of the question.
  message.copy(answer, 4, 4, HEADER_BYTES)
  answer.writeUInt16BE(XOR_MAPPED_ADDRESS, 20)
  answer.writeUInt16BE(8, 22)
  answer.writeUInt8(IPV4, 25)
  answer.writeUInt16BE(port ^ COOKIE.readUInt16BE(0), 26)
  for (const [i, part] of address.split('.').entries())
    answer.writeUInt8(Number(part) ^ (COOKIE[i] as number), 28 + i)
  return answer
}

export class StunServer {
  readonly #clock: Pick<Clock, 'now'>
  readonly #rates = new PeerRates<TokenBucket, string>(now => new TokenBucket(ANSWERS, now), MAX_ADDRESSES)
  #socket: Socket | undefined

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  /** @throws when the port is taken */
  async start(port: number): Promise<void> {
    if (this.#socket !== undefined) return
    const socket = createSocket('udp4', (message: Buffer, from: RemoteInfo) => {
      const now = this.#clock.now()
      const answer = stunAnswer(message, from.address, from.port)
      if (answer === undefined || !this.#rates.of(from.address, now).take(1, now)) return
      // What is lost is asked for again.
      socket.send(answer, from.port, from.address, () => undefined)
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
