import {
  type AggregateMessage,
  decodeAggregateMessage,
  encodeAggregateMessage
} from '../../../wire/aggregate-message.ts'
import { type FrameStream, isMalformed } from '../streams.ts'

/** Limit of the send queue. It must hold a burst of 50 aggregate queries, or the answers to 50 queries. */
export const MAX_QUEUED_MESSAGES = 128
/** Idle time after which the side that opened a stream closes it, in ms. */
export const IDLE_TIMEOUT_MS = 60_000
const WRITE_TIMEOUT_MS = 10_000

export interface AggregateLinkOptions {
  /** Opens a stream to the peer. */
  open: () => Promise<FrameStream>
  /** A monotonic clock, in ms. */
  now: () => number
  onMessage: (message: AggregateMessage) => void
  /**
   * Called when the link breaks, after which sent messages may have been lost. `malformed` means that the
   * peer is at fault.
   */
  onBroken: (reason: 'broken' | 'malformed', error: unknown) => void
}

interface Queued {
  message: AggregateMessage
  at: number
}

export class AggregateLink {
  readonly #options: AggregateLinkOptions
  #queue: Queued[] = []
  #isWriting = false
  #hasEnded = false
  #usedAt: number
  #ours: FrameStream | undefined
  #theirs: FrameStream | undefined

  constructor(options: AggregateLinkOptions) {
    this.#options = options
    this.#usedAt = options.now()
  }

  /** Queues a message. Returns false if the queue is full or the link has ended. */
  send(message: AggregateMessage): boolean {
    if (this.#hasEnded || this.#queue.length >= MAX_QUEUED_MESSAGES) return false
    this.#queue.push({ message, at: this.#options.now() })
    if (!this.#isWriting) void this.#write()
    return true
  }

  /** Reads a stream that the peer opened, until it ends. */
  async accept(frames: FrameStream): Promise<void> {
    // A peer needs only one stream, so opening another means that it has lost the old one.
    this.#theirs?.abort('replaced')
    this.#theirs = frames
    await this.#read(frames)
    if (this.#theirs === frames) this.#theirs = undefined
    // The peer has finished sending, so our side of this stream is closed too.
    await frames.close().catch(() => frames.abort('cannot be closed'))
  }

  /** Closes our stream after `IDLE_TIMEOUT_MS` without traffic. */
  tick(): void {
    const ours = this.#ours
    if (ours === undefined || this.#isWriting || this.#options.now() - this.#usedAt < IDLE_TIMEOUT_MS) return
    this.#ours = undefined
    ours.close().catch(() => ours.abort('cannot be closed'))
  }

  end(): void {
    this.#hasEnded = true
    this.#reset('no neighbour any more')
  }

  async #write(): Promise<void> {
    this.#isWriting = true
    try {
      for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
        const frames = this.#writableStream() ?? (await this.#open())
        if (this.#hasEnded) return
        this.#queue.shift()
        this.#usedAt = this.#options.now()
        await frames.write(encodeAggregateMessage(this.#withTimeLeft(next)), { timeoutMs: WRITE_TIMEOUT_MS })
      }
    } catch (error) {
      this.#break('broken', error)
    } finally {
      this.#isWriting = false
    }
  }

  /**
   * Subtracts the time that an aggregate query spent in the queue from its `timeLeftMs`, so that the peer's
   * deadline is not extended.
   */
  #withTimeLeft({ message, at }: Queued): AggregateMessage {
    if (message.type !== 'question') return message
    const timeLeftMs = Math.max(1, Math.floor(message.timeLeftMs - (this.#options.now() - at)))
    return { ...message, timeLeftMs }
  }

  #writableStream(): FrameStream | undefined {
    return [this.#ours, this.#theirs].find(
      frames => frames?.isOpen && frames.stream.writeStatus === 'writable'
    )
  }

  async #open(): Promise<FrameStream> {
    const frames = await this.#options.open()
    if (this.#hasEnded) {
      frames.abort('no neighbour any more')
      return frames
    }
    this.#ours = frames
    void this.#read(frames).then(() => {
      // Only this node may end a stream that it opened. If the peer ends it, the aggregate answers still due
      // on it will not arrive.
      if (this.#ours === frames) this.#break('broken', new Error('the peer ended the stream'))
    })
    return frames
  }

  /** Reads messages until the stream ends. Never rejects. */
  async #read(frames: FrameStream): Promise<void> {
    try {
      for (;;) {
        const bytes = await frames.read()
        if (bytes === undefined || this.#hasEnded) return
        this.#usedAt = this.#options.now()
        this.#options.onMessage(decodeAggregateMessage(bytes))
      }
    } catch (error) {
      frames.abort('no more of this')
      const isCurrent = frames === this.#ours || frames === this.#theirs
      if (isCurrent) this.#break(isMalformed(error) ? 'malformed' : 'broken', error)
    }
  }

  #break(reason: 'broken' | 'malformed', error: unknown): void {
    if (this.#hasEnded) return
    this.#reset('broken')
    this.#options.onBroken(reason, error)
  }

  #reset(reason: string): void {
    const streams = [this.#ours, this.#theirs]
    this.#queue = []
    this.#ours = undefined
    this.#theirs = undefined
    for (const frames of streams) frames?.abort(reason)
  }
}
