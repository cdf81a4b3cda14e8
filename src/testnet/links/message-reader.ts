/**
 * Finds the protocol messages in one direction of an unencrypted connection: a handshake, then yamux frames,
 * whose streams begin with multistream-select and continue with length-prefixed messages.
 */
import { Uint8ArrayList } from 'uint8arraylist'
import { describeMessage, isFramed, PING_BYTES, PING_PROTOCOL, streamCodecOf } from './message-types.ts'

export interface Message {
  /** The protocol id, such as `/p2pnode/search/1.0.0`. */
  protocol: string
  /** The name of the message in its protocol, such as `query`. */
  type: string
  /** The message size, including the length prefix and any file data but not the muxer's headers. */
  bytes: number
  /**
   * The frame without its length prefix, if it can be decoded. Latin-1 text takes far less memory than a
   * small buffer.
   */
  payload?: string | undefined
}

const MULTISTREAM = '/multistream/1.0.0'
const PLAINTEXT = '/plaintext/2.0.0'
const YAMUX = { version: 0, headerBytes: 12, typeData: 0, flagsFinOrReset: 0b1100 }

export class MessageReader {
  readonly #onMessage: (message: Message) => void
  readonly #buffer = new Uint8ArrayList()
  readonly #streams = new Map<number, StreamReader>()
  #state: 'handshake' | 'plain-handshake' | 'muxed' | 'encrypted' = 'handshake'

  /** @param onMessage - called when the last byte of a message has been pushed */
  constructor(onMessage: (message: Message) => void) {
    this.#onMessage = onMessage
  }

  push(bytes: Uint8Array): void {
    if (this.#state === 'encrypted') return
    this.#buffer.append(bytes)
    while (this.#state === 'muxed' ? this.#readMuxed() : this.#readHandshake());
  }

  /**
   * Reads one handshake frame. Such frames are never empty, so a zero in place of a length marks the start of
   * the yamux frames.
   */
  #readHandshake(): boolean {
    if (this.#buffer.byteLength === 0) return false
    if (this.#state === 'plain-handshake' && this.#buffer.get(0) === YAMUX.version) {
      this.#state = 'muxed'
      return true
    }
    const frame = takeFrame(this.#buffer)
    if (frame === undefined) return false
    if (this.#state === 'plain-handshake') return true
    const line = negotiationLine(frame.payload)
    if (line === undefined) this.#state = 'encrypted'
    else if (line.endsWith(PLAINTEXT)) this.#state = 'plain-handshake'
    return line !== undefined
  }

  #readMuxed(): boolean {
    const buffer = this.#buffer
    if (buffer.byteLength < YAMUX.headerBytes) return false
    const [type, flags, id] = [buffer.getUint8(1), buffer.getUint16(2), buffer.getUint32(4)]
    const end = YAMUX.headerBytes + (type === YAMUX.typeData ? buffer.getUint32(8) : 0)
    if (buffer.byteLength < end) return false
    if (end > YAMUX.headerBytes) {
      const stream = this.#streams.get(id) ?? new StreamReader(this.#onMessage)
      this.#streams.set(id, stream)
      stream.push(buffer.sublist(YAMUX.headerBytes, end))
    }
    if ((flags & YAMUX.flagsFinOrReset) !== 0) this.#streams.delete(id)
    buffer.consume(end)
    return true
  }
}

class StreamReader {
  readonly #onMessage: (message: Message) => void
  readonly #buffer = new Uint8ArrayList()
  #protocol = ''
  #isNegotiating = true
  /** The message whose frame has been read, and the number of its raw bytes that have not arrived yet. */
  #open: { message: Message; missing: number } | undefined

  constructor(onMessage: (message: Message) => void) {
    this.#onMessage = onMessage
  }

  push(bytes: Uint8ArrayList): void {
    this.#buffer.append(bytes)
    for (;;) {
      this.#open ??= this.#readMessageStart()
      if (this.#open === undefined) return
      const taken = Math.min(this.#open.missing, this.#buffer.byteLength)
      this.#buffer.consume(taken)
      this.#open.missing -= taken
      if (this.#open.missing > 0) return
      this.#onMessage(this.#open.message)
      this.#open = undefined
    }
  }

  #readMessageStart(): { message: Message; missing: number } | undefined {
    for (;;) {
      const protocol = this.#protocol
      if (protocol === PING_PROTOCOL)
        return { message: { protocol, type: 'ping', bytes: PING_BYTES }, missing: PING_BYTES }
      if (!this.#isNegotiating && !isFramed(protocol)) return this.#readChunk()

      const frame = takeFrame(this.#buffer)
      if (frame === undefined) return undefined
      const line = this.#isNegotiating ? negotiationLine(frame.payload) : undefined
      if (line === undefined) {
        this.#isNegotiating = false
        const { type, rawBytes } = describeMessage(protocol, frame.payload)
        const isDecodable = type === 'publish' || streamCodecOf(protocol) !== undefined
        const payload = isDecodable ? Buffer.from(frame.payload).toString('latin1') : undefined
        return { message: { protocol, type, bytes: frame.bytes + rawBytes, payload }, missing: rawBytes }
      }
      this.#protocol = line
      this.#isNegotiating = isFramed(line) || line === MULTISTREAM || line === 'na'
    }
  }

  /** Treats whatever has arrived as one message. */
  #readChunk(): { message: Message; missing: number } | undefined {
    const bytes = this.#buffer.byteLength
    return bytes === 0
      ? undefined
      : { message: { protocol: this.#protocol, type: 'message', bytes }, missing: bytes }
  }
}

/** Removes a complete frame with a varint length from the start of `buffer`. */
export function takeFrame(buffer: Uint8ArrayList): { payload: Uint8Array; bytes: number } | undefined {
  let length = 0
  for (let i = 0; i < buffer.byteLength; i++) {
    const byte = buffer.get(i)
    length += (byte & 0x7f) * 2 ** (7 * i)
    if (byte >= 0x80) continue
    const bytes = i + 1 + length
    if (buffer.byteLength < bytes) return undefined
    const payload = buffer.subarray(i + 1, bytes)
    buffer.consume(bytes)
    return { payload, bytes }
  }
  return undefined
}

/** Parses a multistream-select line: a protocol id, or `na`. No protobuf message begins like either. */
function negotiationLine(payload: Uint8Array): string | undefined {
  const text = Buffer.from(payload.subarray(0, 256)).toString('latin1')
  return /^(\/[!-~]+|na)\n$/.test(text) ? text.slice(0, -1) : undefined
}
