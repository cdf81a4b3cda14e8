/**
 * The pending responses of a file stream, and the single writer that sends them.
 *
 * Responses are sent in order, and the next one is read from disk while the previous one is in flight. So at
 * most one block, or a batch of small ones, is queued at the socket, and one more is held in memory.
 */

import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { Uploads } from '../../../node/network/upload/uploads.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { sleep } from '../../../node/timing/timers.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { pacedConnectionOf } from '../pacing/paced-connection.ts'
import type { FrameStream } from '../streams.ts'
import { compressResponses } from './packing.ts'

/** A client that reads nothing of a response for this long is considered dead, in ms. */
const WRITE_TIMEOUT_MS = 30_000
/** The maximum number of small blocks that are sent and compressed together. */
const MAX_BATCH_BLOCKS = 64
/**
 * The send rate above which compression costs more time than it saves, in bytes/s: a fraction of one core's
 * compression rate.
 */
const FAST_LINK_RATE = 25e6

export interface Request {
  readonly id: number
  /** The cids whose content the responses carry. */
  readonly roots: string[]
  /** The number of responses not sent yet. */
  left: number
  /** Bytes of blocks not sent yet. */
  cost: number
  /** Called once, when the last response has been sent or will not be sent. */
  onEnd?: ((isSent: boolean) => void) | undefined
}

/** One message to send, with the raw bytes that follow it. */
export interface QueuedResponse {
  request: Request
  /** The length of the block; 0 for other responses. */
  cost: number
  prepare(): Promise<Uint8Array[]> | Uint8Array[]
  /** Called when the block has been sent. Set only for blocks. */
  onSent?(): void
  /** Called when part of the block has been sent. Set only for blocks. */
  onProgress?(bytes: number): void
}

interface Ready {
  responses: QueuedResponse[]
  parts: Uint8Array[]
}

export class ResponseQueue {
  /** Whether the client accepts compressed responses. */
  mayPack = false
  readonly #frames: FrameStream
  readonly #peer: PeerKey
  readonly #uploads: Uploads
  readonly #requests = new Map<number, Request>()
  #responses: QueuedResponse[] = []
  #sending: readonly QueuedResponse[] = []
  #requestedBytes = 0
  /** The number of blocks that were requested and have not been sent yet. */
  #dueBlocks = 0
  #ended = false
  #wake: (() => void) | undefined
  #signal = AbortSignal.abort()

  constructor(frames: FrameStream, peer: PeerKey, uploads: Uploads) {
    this.#frames = frames
    this.#peer = peer
    this.#uploads = uploads
  }

  /** The number of open requests. */
  get size(): number {
    return this.#requests.size
  }

  /** Bytes of the blocks that were requested and have not been sent yet. */
  get requestedBytes(): number {
    return this.#requestedBytes
  }

  get isIdle(): boolean {
    return this.#requests.size === 0 && this.#sending.length === 0
  }

  requestedCids(): Set<string> {
    return new Set(this.#listUnfinishedRequests().flatMap(({ roots }) => roots))
  }

  has(id: number): boolean {
    return this.#requests.has(id)
  }

  /** Whether the request is neither complete nor cancelled. */
  isOpen(request: Request): boolean {
    return this.#requests.get(request.id) === request
  }

  /** Registers a new request. Its responses are queued with `add`, and sending the last one completes it. */
  open(id: number): Request {
    const request = { id, roots: [], left: 0, cost: 0 }
    this.#requests.set(id, request)
    return request
  }

  add(response: QueuedResponse): void {
    const { request, cost, onSent } = response
    request.left++
    request.cost += cost
    this.#requestedBytes += cost
    if (onSent !== undefined) this.#adjustDueBlocks(1)
    this.#responses.push(response)
    this.#wake?.()
  }

  /** Adds responses to the request that is being served, at the front of the queue. */
  prepend(request: Request, responses: ReadonlyArray<Uint8Array[]>): void {
    this.#responses = [
      ...responses.map(parts => ({ request, cost: 0, prepare: () => parts })),
      ...this.#responses
    ]
    request.left += responses.length
  }

  /**
   * Drops the request's unsent responses. Frees its capacity immediately, even for a block in flight, because
   * the client does the same.
   */
  cancel(id: number): void {
    const request = this.#requests.get(id)
    if (request === undefined) return
    const dropped = this.#responses.filter(response => response.request === request)
    this.#responses = this.#responses.filter(response => response.request !== request)
    this.#adjustDueBlocks(-dropped.filter(response => response.onSent !== undefined).length)
    this.#releaseRequest(request)
    end(request, false)
  }

  /** Signals that no more responses will be added. */
  end(): void {
    this.#ended = true
    this.#wake?.()
  }

  /**
   * Sends responses until `end` is called and the queue is empty, then closes our side of the stream.
   *
   * @throws StreamError, or the reason of `signal`
   */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal
    try {
      let ahead = this.#prepareNext()
      for (;;) {
        const ready = await ahead
        if (ready === undefined) {
          if (this.#ended && this.#responses.length === 0) break
          if (this.#responses.length === 0) await this.#untilWoken()
          ahead = this.#prepareNext()
          continue
        }
        ahead = this.#prepareNext()
        await this.#send(ready)
      }
      await this.#frames.close({ signal })
    } finally {
      this.#adjustDueBlocks(-this.#dueBlocks)
      for (const request of this.#listUnfinishedRequests()) end(request, false)
    }
  }

  #listUnfinishedRequests(): Request[] {
    return [...this.#requests.values(), ...this.#sending.map(({ request }) => request)]
  }

  /** Updates the count of unsent blocks. A peer with no unsent blocks does not need its upload slot. */
  #adjustDueBlocks(change: number): void {
    const before = this.#dueBlocks
    this.#dueBlocks += change
    if (before === 0 && this.#dueBlocks > 0) this.#uploads.trackSending(this.#peer, 'begins')
    if (before > 0 && this.#dueBlocks === 0) this.#uploads.trackSending(this.#peer, 'ends')
  }

  #releaseRequest(request: Request): void {
    if (this.isOpen(request)) this.#requests.delete(request.id)
    this.#requestedBytes -= request.cost
    request.cost = 0
  }

  /**
   * Prepares the next batch of responses. Small blocks are batched, which costs both sides little more than a
   * single block.
   */
  async #prepareNext(): Promise<Ready | undefined> {
    if (this.#responses.length === 0) return undefined
    let bytes = 0
    const end = this.#responses.findIndex(({ onSent, cost }, i) => {
      bytes += cost
      return onSent === undefined || bytes > BLOCK_BYTES || i === MAX_BATCH_BLOCKS
    })
    const responses = this.#responses.splice(0, end === -1 ? this.#responses.length : Math.max(1, end))
    const prepared = await Promise.all(responses.map(response => response.prepare()))
    const parts = this.#frames.intercepted(prepared.flat())
    const packed = this.#isSlow()
      ? await compressResponses((responses[0] as QueuedResponse).request.id, parts)
      : undefined
    return { responses, parts: packed ?? parts }
  }

  #isSlow(): boolean {
    const linkRate = pacedConnectionOf(this.#frames.stream)?.sendRate ?? Number.POSITIVE_INFINITY
    return this.mayPack && Math.min(linkRate, this.#uploads.maxRate) < FAST_LINK_RATE
  }

  async #send({ responses, parts }: Ready): Promise<void> {
    const isCancelled = responses.every(({ request }) => !this.isOpen(request))
    if (isCancelled)
      return this.#adjustDueBlocks(-responses.filter(({ onSent }) => onSent !== undefined).length)
    this.#sending = responses
    for (const response of responses) this.#countAsSent(response)
    const { chunkBytes } = this.#uploads
    const onProgress = (bytes: number): void => responses[0]?.onProgress?.(bytes)
    if (chunkBytes === undefined || responses.every(({ cost }) => cost === 0))
      await this.#write(parts, onProgress)
    else
      for (const chunk of splitIntoChunks(parts, chunkBytes)) {
        await this.#throttle(chunk)
        await this.#write(chunk)
        onProgress(chunk[0]?.length ?? 0)
      }
    this.#sending = []
    for (const response of responses) this.#onResponseSent(response)
  }

  #onResponseSent({ request, onSent }: QueuedResponse): void {
    if (request.left === 0) end(request, true)
    if (onSent === undefined) return
    this.#adjustDueBlocks(-1)
    onSent()
  }

  async #write(parts: readonly Uint8Array[], onProgress?: (bytes: number) => void): Promise<void> {
    // Keeps the upload slot active during the write, because on a slow link one block can take longer than
    // the slot's idle timeout.
    const onBytesSent = (bytes = 0): void => {
      this.#uploads.touch(this.#peer)
      if (bytes > 0) onProgress?.(bytes)
    }
    await this.#frames.writeRaw(parts, { signal: this.#signal, timeoutMs: WRITE_TIMEOUT_MS, onBytesSent })
    if (this.#dueBlocks > 0) onBytesSent()
  }

  async #throttle(parts: readonly Uint8Array[]): Promise<void> {
    const bytes = parts.reduce((sum, part) => sum + part.byteLength, 0)
    const waitMs = this.#uploads.sendWaitMs(this.#peer, bytes)
    if (waitMs > 0) await sleep(systemClock, waitMs, { signal: this.#signal })
  }

  /**
   * Counts a response as sent when it is written to the stream, not when the stream drains, because by then
   * the client may have received it and sent its next request.
   */
  #countAsSent({ request, cost }: QueuedResponse): void {
    if (request.cost > 0) {
      request.cost -= cost
      this.#requestedBytes -= cost
    }
    if (--request.left === 0) this.#releaseRequest(request)
  }

  async #untilWoken(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#wake = resolve
    await abortable(promise, this.#signal)
    this.#wake = undefined
  }
}

function end(request: Request, isSent: boolean): void {
  request.onEnd?.(isSent)
  request.onEnd = undefined
}

/** Splits buffers into chunks of at most `bytes`. */
function splitIntoChunks(parts: readonly Uint8Array[], bytes: number): Uint8Array[][] {
  return parts.flatMap(part => {
    const count = Math.ceil(part.byteLength / bytes)
    return Array.from({ length: count }, (_, i) => [part.subarray(i * bytes, (i + 1) * bytes)])
  })
}
