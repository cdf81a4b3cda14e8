/**
 * Lets a test drop or replace the messages of our stream protocols before an in-memory node sends them.
 */
import { inspect } from 'node:util'
import { varint } from 'multiformats'
import { Uint8ArrayList } from 'uint8arraylist'
import { warnIfUnknown } from '../daemon/core/unknown-options.ts'
import { takeFrame } from './links/message-reader.ts'
import { rawBytesAfter, type StreamCodec, type StreamMessage, streamCodecOf } from './links/message-types.ts'
import { STREAM_TYPES } from './links/stream-types.ts'

/** `data` holds the bytes that follow the frame of a block or hash tree node, and determines its `length`. */
type WithData<Message> = Message extends { type: 'block' | 'node' } ? Message & { data: Uint8Array } : Message
type Outgoing = WithData<StreamMessage>

export type MessageType = StreamMessage['type']

export interface InterceptFilter<Type extends MessageType = MessageType> {
  from?: number | undefined
  to?: number | undefined
  type?: Type | undefined
}

/** Returns `'drop'`, a replacement, or nothing to send the message unchanged. */
export type InterceptHandler<Type extends MessageType = MessageType> = (
  message: Outgoing & { type: Type }
) => 'drop' | Outgoing | undefined | ReturnType<() => void>

interface Rule extends InterceptFilter {
  handle: InterceptHandler
}

export class Interceptors {
  readonly #rules = new Set<Rule>()

  add(rule: Rule): Disposable {
    if (rule.type !== undefined)
      warnIfUnknown(
        'intercept matches no message of the unknown type',
        String(rule.type),
        Object.keys(STREAM_TYPES)
      )

    this.#rules.add(rule)
    return { [Symbol.dispose]: () => void this.#rules.delete(rule) }
  }

  /** Returns the function that applies present and future rules to one stream. */
  forStream(
    protocol: string,
    sender: number,
    receiver: number | undefined
  ): (parts: Uint8Array[]) => Uint8Array[] {
    const codec = streamCodecOf(protocol)
    const applies = ({ from = sender, to = receiver }: Rule): boolean => from === sender && to === receiver
    return parts => (codec ? intercept(parts, codec, [...this.#rules].filter(applies)) : parts)
  }
}

function intercept(parts: Uint8Array[], codec: StreamCodec, rules: readonly Rule[]): Uint8Array[] {
  if (rules.length === 0) return parts

  try {
    const unread = new Uint8ArrayList(...parts)
    const sent: Uint8Array[] = []
    for (let frame = takeFrame(unread); frame !== undefined; frame = takeFrame(unread)) {
      const message = applyRules(takeMessage(frame.payload, unread, codec), rules)
      if (message !== 'drop') sent.push(...encodeMessage(message, codec))
    }
    return sent
  } catch (error) {
    // The node would treat the error as a broken stream. As an uncaught exception, it fails the test.
    queueMicrotask(() => {
      throw error
    })
    return parts
  }
}

/** Copies the bytes, so that a handler cannot alter the node's buffers. */
function takeMessage(payload: Uint8Array, unread: Uint8ArrayList, codec: StreamCodec): Outgoing {
  const message = codec.decode(new Uint8Array(payload))
  if (message.type !== 'block' && message.type !== 'node') return message

  const data = new Uint8Array(unread.subarray(0, rawBytesAfter(message)))
  unread.consume(data.length)
  return { ...message, data }
}

function applyRules(original: Outgoing, rules: readonly Rule[]): Outgoing | 'drop' {
  let message = original
  for (const { type, handle } of rules) {
    if (type !== undefined && type !== message.type) continue

    const result: unknown = handle(message)
    if (result === 'drop') return result
    // A handler such as `message => seen.push(message)` only watches.
    if (result == null || typeof result === 'number' || typeof result === 'boolean') continue
    if (typeof result !== 'object' || !('type' in result))
      throw new TypeError(
        `an interceptor must synchronously return 'drop', a message or nothing; got ${inspect(result)}`
      )
    message = result as Outgoing
  }
  return message
}

function encodeMessage(message: Outgoing, codec: StreamCodec): Uint8Array[] {
  if (message.type !== 'block' && message.type !== 'node') return framed(codec.encode(message))

  const skipped = message.type === 'block' ? (message.skip ?? 0) : 0
  return [...framed(codec.encode({ ...message, length: skipped + message.data.length })), message.data]
}

function framed(payload: Uint8Array): Uint8Array[] {
  return [varint.encodeTo(payload.length, new Uint8Array(varint.encodingLength(payload.length))), payload]
}
