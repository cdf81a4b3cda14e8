/**
 * The most recent messages of a test network.
 */
import type { Message } from './message-reader.ts'
import { type DecodedMessage, decodeMessage } from './message-types.ts'

export interface TracedMessage extends Omit<Message, 'payload'> {
  /** Indexes of the sender and the receiver. */
  from: number
  to: number
  /** The arrival time of the message's last byte, on the clock of `performance.now()`. */
  at: number
  /** The content of an announcement or of a message of p2pnode's own protocols, without file data. */
  message?: DecodedMessage
}

type Recorded = TracedMessage & Message

export class Trace {
  readonly #limit: number
  /** The most recent messages, in a ring buffer. */
  readonly #messages: Recorded[] = []
  #count = 0
  #droppedAt = Number.NEGATIVE_INFINITY

  constructor(limit: number) {
    this.#limit = limit
  }

  add(message: Recorded): void {
    const slot = this.#count++ % this.#limit
    this.#droppedAt = this.#messages[slot]?.at ?? this.#droppedAt
    this.#messages[slot] = message
  }

  /**
   * Returns the messages that arrived at or after `time`.
   * @throws RangeError if some of them have already been evicted
   */
  since(time: number): TracedMessage[] {
    if (time <= this.#droppedAt)
      throw new RangeError(
        `the trace keeps only the last ${this.#limit} messages; pass a later time, as in trace({ since: performance.now() - 1000 })`
      )
    const oldest = this.#count % this.#limit
    const ordered = [...this.#messages.slice(oldest), ...this.#messages.slice(0, oldest)]
    return ordered.filter(({ at }) => at >= time).map(withDecodedMessage)
  }
}

function withDecodedMessage({ payload, ...traced }: Recorded): TracedMessage {
  const message =
    payload !== undefined && decodeMessage(traced.protocol, new Uint8Array(Buffer.from(payload, 'latin1')))
  return message ? { ...traced, message } : traced
}
