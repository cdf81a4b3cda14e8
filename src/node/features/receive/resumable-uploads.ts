/**
 * Uploads that may span several requests, keyed by sender-chosen ids. Between requests the byte stream pauses
 * instead of failing, so its consumer sees one continuous stream.
 */
import { crc32 } from 'node:zlib'
import { abortable } from '../../../base/abort.ts'
import type { Clock } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { badInputError } from '../../api/errors.ts'

/** Each paused upload has a part file. Beyond this limit, the oldest upload is deleted. */
export const MAX_PAUSED_UPLOADS = 16
/** The number of upload results that are retained, so that senders can request them again. */
const MAX_RESULTS = 256

/**
 * An upload's result, or the `offset` at which a paused upload resumes. Undefined if the upload is unknown.
 */
export type UploadState<Saved> = Saved | { offset: number } | undefined
export type UploadBytes = AsyncIterable<Uint8Array> & { onPause?: (offset: number) => void }

/** The body of one request. */
export interface UploadChunk {
  id: string
  /** The id of a paused upload to resume under the new id `id`. */
  from?: string | undefined
  /** Identifies the file. It is the same for all chunks of one file. */
  file: string
  /** The size of the complete file. */
  size: number
  offset: number
  bytes: AsyncIterable<Uint8Array>
  /** Aborts the request if its body is still arriving. */
  abort(): void
}

interface ResumableUploadsPorts {
  clock: Clock
  signal: AbortSignal
  onError(error: unknown): void
}

export class ResumableUploads<Saved> {
  readonly #ports: ResumableUploadsPorts
  readonly #results = new Map<string, Promise<Saved>>()
  /** The unfinished uploads, oldest first. `state` is the state after the latest chunk. */
  readonly #unfinished = new Map<
    string,
    { bytes: UploadStream; saved: Promise<Saved>; state: Promise<UploadState<Saved>> }
  >()

  constructor(ports: ResumableUploadsPorts) {
    this.#ports = ports
  }

  /**
   * Starts or resumes an upload. @param save - called for the first chunk only @throws any error from `save`
   */
  async put(chunk: UploadChunk, save: (bytes: UploadBytes) => Promise<Saved>): Promise<UploadState<Saved>> {
    const { id, from = id } = chunk
    const known = this.#unfinished.get(from)
    if (known?.bytes.chunk.file === chunk.file) {
      const state = await this.get(from)
      // The upload has ended, or another request has resumed it in the meantime.
      if (this.#unfinished.get(from) !== known) return await this.#results.get(from)
      if (known.bytes.offset !== chunk.offset) return state
      if (from !== id && this.#unfinished.has(id)) return undefined
      this.#unfinished.delete(from)
      return await this.#append(chunk, known.bytes, known.saved)
    }
    if (chunk.offset > 0 || this.#unfinished.has(id)) return undefined
    const bytes = new UploadStream(chunk, this.#ports)
    const saved = save(bytes)
    const end = (): void => {
      this.#unfinished.delete(bytes.chunk.id)
      void this.storeResult(bytes.chunk.id, saved)
    }
    saved.then(end, end)
    return await this.#append(chunk, bytes, saved)
  }

  /**
   * Returns an upload's state, and aborts its current request. A sender queries the state only after giving
   * up on that request, which may still appear open to this node.
   */
  async get(id: string): Promise<UploadState<Saved>> {
    const known = this.#unfinished.get(id)
    known?.bytes.chunk.abort()
    return await (known?.state ?? this.#results.get(id))
  }

  hasEnded(id: string): boolean {
    return this.#results.has(id)
  }

  storeResult(id: string, result: Promise<Saved>): Promise<Saved> {
    setMostRecent(this.#results, id, result, MAX_RESULTS)
    return result
  }

  /** Returns the paused uploads, oldest first. */
  pausedUploads(): UploadStream[] {
    return [...this.#unfinished.values()].flatMap(({ bytes }) => (bytes.pausedAt === undefined ? [] : bytes))
  }

  cancel(id: string): void {
    this.#unfinished.get(id)?.bytes.abandon()
  }

  abandonOverdue(deadlineOf: (pausedAt: number) => number): void {
    const now = this.#ports.clock.now()
    for (const [age, bytes] of this.pausedUploads().reverse().entries())
      if (now >= deadlineOf(bytes.pausedAt ?? now) || age >= MAX_PAUSED_UPLOADS) bytes.abandon()
  }

  #append(chunk: UploadChunk, bytes: UploadStream, saved: Promise<Saved>): Promise<UploadState<Saved>> {
    const state = Promise.race([saved, bytes.append(chunk)])
    this.#unfinished.set(chunk.id, { bytes, saved, state })
    return state
  }
}

class UploadStream implements UploadBytes {
  /** The most recent chunk. */
  chunk: UploadChunk
  /** The count and the CRC-32 of the bytes that the reader has consumed. */
  offset = 0
  checksum = 0
  /** The time at which the stream paused. Set only while it waits for the next chunk. */
  pausedAt: number | undefined
  onPause?: (offset: number) => void
  readonly #ports: ResumableUploadsPorts
  readonly #abandoned = new AbortController()
  #next = Promise.withResolvers<(state: { offset: number }) => void>()

  constructor(chunk: UploadChunk, ports: ResumableUploadsPorts) {
    this.chunk = chunk
    this.#ports = ports
  }

  /** Appends a chunk. Resolves only if the chunk ends before the end of the file. */
  append(chunk: UploadChunk): Promise<{ offset: number }> {
    this.chunk = chunk
    this.pausedAt = undefined
    return new Promise(this.#next.resolve)
  }

  abandon(): void {
    this.pausedAt = undefined
    this.#abandoned.abort(badInputError('body', 'the connection was lost during the upload'))
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const { clock, onError } = this.#ports
    const signal = AbortSignal.any([this.#ports.signal, this.#abandoned.signal])
    for (;;) {
      const reportPause = await abortable(this.#next.promise, signal)
      this.#next = Promise.withResolvers()
      try {
        for await (const data of this.chunk.bytes) {
          this.offset += data.byteLength
          this.checksum = crc32(data, this.checksum)
          yield data
        }
      } catch (error) {
        signal.throwIfAborted()
        onError(error)
      }
      if (this.offset >= this.chunk.size) return
      this.pausedAt = clock.now()
      this.onPause?.(this.offset)
      reportPause({ offset: this.offset })
    }
  }
}
