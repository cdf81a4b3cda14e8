/**
 * Frames and raw bytes over a libp2p stream, with back-pressure in both directions. Only this module handles
 * stream events, because js-libp2p 3 loses data or leaks memory under many other call orders (attaching a
 * reader late, treating `drain` as free buffer space, treating the end of a stream as success).
 */

import type { Stream, StreamCloseEvent, StreamMessageEvent } from '@libp2p/interface'
import { varint } from 'multiformats'
import { Uint8ArrayList } from 'uint8arraylist'
import { chunkAppender } from '../../base/read-buffers.ts'
import { WireError } from '../../wire/errors.ts'

/**
 * The number of unread bytes at which a stream is paused. Below yamux's read buffer size, and above one block
 * plus its header.
 */
const READ_HIGH_BYTES = 1025 * 1024
/**
 * Writing resumes when a stream has at most this many unsent bytes. Above zero, so that the connection does
 * not go idle between writes.
 */
const WRITE_LOW_BYTES = 256 * 1024
/**
 * The polling interval of a waiting reader or writer, in ms, so that an event that libp2p fails to emit
 * cannot cause a hang.
 */
const RECHECK_MS = 5_000
/** The maximum size of a frame's varint length prefix. Four bytes can encode more than any frame limit. */
const MAX_VARINT_BYTES = 4

export type StreamFault =
  | { code: 'closed'; message: string }
  | { code: 'reset'; message: string }
  | { code: 'truncated'; message: string }
  | { code: 'frame-too-long'; message: string; limit: number }
  | { code: 'timeout'; message: string; afterMs: number }

/** Thrown when a stream ends unexpectedly, times out or violates the framing. */
export class StreamError extends Error {
  override readonly name = 'StreamError'
  readonly fault: StreamFault

  constructor(fault: StreamFault, options?: ErrorOptions) {
    super(fault.message, options)
    this.fault = fault
  }
}

/** Whether `err` is a protocol violation by the peer, rather than a network failure. */
export function isMalformed(err: unknown): boolean {
  return err instanceof WireError || (err instanceof StreamError && err.fault.code === 'frame-too-long')
}

export interface StreamWaitOptions {
  signal?: AbortSignal | undefined
  /** The idle timeout, in ms, after which the wait fails with `timeout`. */
  timeoutMs?: number | undefined
}

export interface WriteOptions extends StreamWaitOptions {
  /** Called with the number of bytes sent as the write buffer drains. */
  onBytesSent?: ((bytes: number) => void) | undefined
}

export interface RawReadOptions extends StreamWaitOptions {
  /** Called with the number of bytes received since the previous call. */
  onBytes?: ((bytes: number) => void) | undefined
  /** The destination buffer. Its length must equal the number of bytes to read. */
  into?: Uint8Array | undefined
}

/** Receives whole messages (frames and their raw bytes), and returns what to send instead. */
export type Interceptor = (parts: Uint8Array[]) => Uint8Array[]

const interceptors = new WeakMap<Stream, Interceptor>()

/** Only the nodes of a test network have interceptors. */
export function setInterceptor(stream: Stream, interceptor: Interceptor): void {
  interceptors.set(stream, interceptor)
}

/**
 * Reads and writes frames (an unsigned varint length, then that many bytes) and raw bytes between frames.
 *
 * Construct it before the first `await` after the stream opens. It supports one reader and one writer at a
 * time.
 */
export class FrameStream {
  readonly stream: Stream
  readonly #maxFrameBytes: number
  #chunks: Uint8Array[] = []
  /** The read offset in the first chunk. */
  #offset = 0
  #unread = 0
  #resuming = false
  #error: Error | undefined
  #wakeReader: (() => void) | undefined
  readonly #wakeWriters = new Set<() => void>()

  constructor(stream: Stream, options: { maxFrameBytes: number }) {
    this.stream = stream
    this.#maxFrameBytes = options.maxFrameBytes
    stream.addEventListener('message', this.#onMessage)
    stream.addEventListener('remoteCloseWrite', this.#onChange)
    stream.addEventListener('drain', this.#onDrain)
    stream.addEventListener('idle', this.#onDrain)
    stream.addEventListener('close', this.#onClose)
  }

  /** Reads the next frame. Returns undefined if the peer closed its write side at a frame boundary. */
  async read(options: StreamWaitOptions = {}): Promise<Uint8Array | undefined> {
    const length = await this.#readLength(options)
    if (length === undefined) return undefined
    if (length > this.#maxFrameBytes) {
      const message = `a frame of ${length} bytes is over the limit of ${this.#maxFrameBytes}`
      throw new StreamError({ code: 'frame-too-long', message, limit: this.#maxFrameBytes })
    }
    const parts = await this.readRaw(length, options)
    return parts.length === 1 ? parts[0] : Buffer.concat(parts, length)
  }

  /**
   * Reads exactly `length` bytes. Returns the chunks as they were received, without copying, or a single
   * buffer if `into` is given.
   *
   * @throws StreamError `truncated` if the stream ends early
   */
  async readRaw(length: number, options: RawReadOptions = {}): Promise<Uint8Array[]> {
    const { into } = options
    const parts: Uint8Array[] = []
    const keep = into === undefined ? (part: Uint8Array) => parts.push(part) : chunkAppender(into)
    let missing = length
    while (missing > 0) {
      if (this.#chunks.length === 0) await this.#waitForBytes(options, 'in the middle of a message')
      const before = missing
      while (missing > 0 && this.#chunks.length > 0) {
        const part = this.#take(missing)
        missing -= part.byteLength
        keep(part)
      }
      options.onBytes?.(before - missing)
    }
    return into === undefined ? parts : [into]
  }

  /**
   * Pushes `bytes` back onto the front of the read buffer.
   *
   * @returns a function that reports whether any of these bytes are still unread
   */
  unread(bytes: Uint8Array): () => boolean {
    const [first] = this.#chunks
    if (first !== undefined) this.#chunks[0] = first.subarray(this.#offset)
    this.#offset = 0
    this.#chunks.unshift(bytes)
    this.#unread += bytes.byteLength
    return () => this.#chunks[0] === bytes
  }

  /** Sends one frame. Resolves when the stream can accept more data. */
  async write(payload: Uint8Array, options: WriteOptions = {}): Promise<void> {
    await this.writeRaw(this.intercepted([encodeFrame(payload)]), options)
  }

  /** Callers of `writeRaw` pass whole messages through this method, before they compress or split them. */
  intercepted(parts: Uint8Array[]): Uint8Array[] {
    return interceptors.get(this.stream)?.(parts) ?? parts
  }

  /**
   * Sends unframed bytes, with all parts in one `send`. Resolves when the stream can accept more data. The
   * parts must not be reused. They are all queued together, so their total size should not be much more than
   * one block.
   */
  async writeRaw(parts: readonly Uint8Array[], options: WriteOptions = {}): Promise<void> {
    if (parts.length === 0) return
    await this.#waitForCapacity(options)
    const only = parts.length === 1 ? parts[0] : undefined
    this.stream.send(only ?? new Uint8ArrayList(...parts))
    await this.#waitForCapacity(options)
  }

  /** Closes the write side. The peer may continue to send. */
  async close(options: { signal?: AbortSignal } = {}): Promise<void> {
    if (this.stream.writeStatus !== 'writable') return
    try {
      await this.stream.close(options)
    } catch (cause) {
      if (Error.isError(cause)) throw cause
      // libp2p throws the event that reported the reset, which is not an Error.
      throw new StreamError({ code: 'reset', message: 'the stream was reset' }, { cause })
    }
  }

  /** Resets the stream in both directions immediately. */
  abort(reason: string): void {
    if (this.stream.status === 'open' || this.stream.status === 'closing')
      this.stream.abort(new Error(reason))
    this.#wakeAll()
  }

  get isOpen(): boolean {
    return this.stream.status === 'open' && this.#error === undefined
  }

  readonly #onMessage = (event: StreamMessageEvent): void => {
    const { data } = event
    if (data instanceof Uint8Array) this.#chunks.push(data)
    else for (const part of data) this.#chunks.push(part)
    this.#unread += data.byteLength
    this.#pauseIfFull()
    this.#wakeReader?.()
  }

  readonly #onChange = (): void => {
    this.#wakeReader?.()
  }

  readonly #onDrain = (): void => {
    for (const wake of this.#wakeWriters) wake()
  }

  readonly #onClose = (event: StreamCloseEvent): void => {
    this.#error = event.error
    this.stream.removeEventListener('message', this.#onMessage)
    this.stream.removeEventListener('remoteCloseWrite', this.#onChange)
    this.stream.removeEventListener('drain', this.#onDrain)
    this.stream.removeEventListener('idle', this.#onDrain)
    this.stream.removeEventListener('close', this.#onClose)
    this.#wakeAll()
  }

  #wakeAll(): void {
    this.#wakeReader?.()
    for (const wake of this.#wakeWriters) wake()
  }

  #pauseIfFull(): void {
    if (this.#resuming || this.#unread < READ_HIGH_BYTES) return
    if (this.#isRemoteWritable() && this.stream.readStatus === 'readable') this.stream.pause()
  }

  #resumeIfPaused(): void {
    if (this.stream.readStatus !== 'paused') return
    // `resume` dispatches the buffered data. Pausing during that dispatch would withhold the window update
    // and leave the connection idle.
    this.#resuming = true
    try {
      this.stream.resume()
    } finally {
      this.#resuming = false
    }
    this.#pauseIfFull()
  }

  #isRemoteWritable(): boolean {
    return this.stream.status === 'open' && this.stream.remoteWriteStatus === 'writable'
  }

  /** Consumes up to `maxBytes` bytes of the first chunk. */
  #take(maxBytes: number): Uint8Array {
    const chunk = this.#chunks[0] as Uint8Array
    const end = Math.min(chunk.byteLength, this.#offset + maxBytes)
    const part = this.#offset === 0 && end === chunk.byteLength ? chunk : chunk.subarray(this.#offset, end)
    if (end === chunk.byteLength) {
      this.#chunks.shift()
      this.#offset = 0
    } else {
      this.#offset = end
    }
    this.#unread -= part.byteLength
    if (this.#unread < READ_HIGH_BYTES / 2) this.#resumeIfPaused()
    return part
  }

  async #readLength(options: StreamWaitOptions): Promise<number | undefined> {
    let length = 0
    for (let i = 0; i < MAX_VARINT_BYTES; i++) {
      if (this.#chunks.length === 0) {
        const ended = await this.#waitForBytes(options, i === 0 ? undefined : 'in the length of a frame')
        if (ended) return undefined
      }
      const byte = this.#take(1)[0] as number
      length += (byte & 0x7f) * 2 ** (7 * i)
      if (byte < 0x80) return length
    }
    const message = 'the length of a frame takes more than 4 bytes'
    throw new StreamError({ code: 'frame-too-long', message, limit: this.#maxFrameBytes })
  }

  /**
   * Waits until a chunk is available. Returns true at a clean end of stream: the peer closed its write side
   * and `where` is undefined.
   */
  async #waitForBytes(options: StreamWaitOptions, where: string | undefined): Promise<boolean> {
    const start = performance.now()
    while (this.#chunks.length === 0) {
      options.signal?.throwIfAborted()
      this.#resumeIfPaused()
      if (this.#chunks.length > 0) break
      this.#throwIfBroken()
      if (!this.#isRemoteWritable() && this.stream.readBufferLength === 0) {
        if (where === undefined) return true
        throw new StreamError({ code: 'truncated', message: `the stream ended ${where}` })
      }
      await this.#sleep(options, start, wake => {
        this.#wakeReader = wake
        return () => {
          this.#wakeReader = undefined
        }
      })
    }
    return false
  }

  /**
   * Waits until the write buffer has capacity. A `drain` event alone is not enough: it fires on every window
   * update, however small, so a peer that opens its window byte by byte would make the buffer grow without
   * limit.
   */
  async #waitForCapacity(options: WriteOptions): Promise<void> {
    let start = performance.now()
    let queued = this.stream.writeBufferLength
    for (;;) {
      options.signal?.throwIfAborted()
      this.#throwIfBroken()
      if (this.stream.writeStatus !== 'writable') {
        throw new StreamError({ code: 'closed', message: 'the stream is closed for writing' })
      }
      const left = this.stream.writeBufferLength
      if (!this.stream.writableNeedsDrain && left <= WRITE_LOW_BYTES) return
      if (left < queued) {
        start = performance.now()
        options.onBytesSent?.(queued - left)
      }
      queued = left
      await this.#sleep(options, start, wake => {
        this.#wakeWriters.add(wake)
        return () => this.#wakeWriters.delete(wake)
      })
    }
  }

  #throwIfBroken(): void {
    const { status } = this.stream
    if (this.#error === undefined && status !== 'reset' && status !== 'aborted') return
    const message = `the stream was ${status === 'aborted' ? 'aborted' : 'reset'}`
    throw new StreamError({ code: 'reset', message }, { cause: this.#error })
  }

  /**
   * Sleeps until woken or aborted, for at most `RECHECK_MS`. Throws if `timeoutMs` has elapsed since `start`.
   */
  async #sleep(
    options: StreamWaitOptions,
    start: number,
    register: (wake: () => void) => () => void
  ): Promise<void> {
    const { signal, timeoutMs } = options
    const left = timeoutMs === undefined ? RECHECK_MS : timeoutMs - (performance.now() - start)
    if (left <= 0) {
      const message = `timed out: the peer sent nothing for ${timeoutMs} ms`
      throw new StreamError({ code: 'timeout', message, afterMs: timeoutMs as number })
    }
    const { promise, resolve } = Promise.withResolvers<void>()
    const unregister = register(resolve)
    const timer = setTimeout(resolve, Math.min(left, RECHECK_MS))
    timer.unref()
    signal?.addEventListener('abort', resolve as () => void)
    try {
      await promise
    } finally {
      clearTimeout(timer)
      signal?.removeEventListener('abort', resolve as () => void)
      unregister()
    }
  }
}

/** Returns `payload` with its length prefix, in a single buffer. */
export function encodeFrame(payload: Uint8Array): Uint8Array {
  const start = varint.encodingLength(payload.byteLength)
  const bytes = varint.encodeTo(payload.byteLength, new Uint8Array(start + payload.byteLength))
  bytes.set(payload, start)
  return bytes
}
