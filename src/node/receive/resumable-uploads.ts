/**
 * Uploads that may arrive in several requests, by the ids that their senders chose. Between two requests the bytes wait instead
 * of failing, so whatever saves them sees one stream.
 */
import { crc32 } from 'node:zlib'
import { abortable } from '../../base/abort.ts'
import type { Clock } from '../../base/ports.ts'
import { setMostRecent } from '../../base/set-most-recent.ts'
import { badInput } from '../api/errors.ts'

/** Each has a part file; beyond this number the oldest is deleted. */
export const MAX_PAUSED_UPLOADS = 16
/** Results that can be requested again. */
const MAX_RESULTS = 256

/** `offset`: the upload is paused, and continues there. Undefined: it is unknown. */
export type UploadState<Saved> = Saved | { offset: number } | undefined
export type UploadBytes = AsyncIterable<Uint8Array> & { onPause?: (offset: number) => void }

/** The body of one request. */
export interface Piece {
  id: string
  /** The id of a paused upload that this one takes over. */
  from?: string | undefined
  /** Equal for the pieces of one file. */
  file: string
  /** Of the whole file. */
  size: number
  offset: number
  bytes: AsyncIterable<Uint8Array>
  /** Ends the request if it is still arriving. */
  cut(): void
}

interface Ports {
  clock: Clock
  signal: AbortSignal
  onError(error: unknown): void
}

export class ResumableUploads<Saved> {
  readonly #ports: Ports
  readonly #results = new Map<string, Promise<Saved>>()
  /** Oldest first. `state` is that after the latest piece. */
  readonly #unfinished = new Map<
    string,
    { bytes: JoinedBytes; saved: Promise<Saved>; state: Promise<UploadState<Saved>> }
  >()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** @param save - called for the first piece only @throws what `save` throws */
  async put(piece: Piece, save: (bytes: UploadBytes) => Promise<Saved>): Promise<UploadState<Saved>> {
    const { id, from = id } = piece
    const known = this.#unfinished.get(from)
    if (known?.bytes.piece.file === piece.file) {
      const state = await this.get(from)
      // It has ended, or another request has continued it in the meantime.
      if (this.#unfinished.get(from) !== known) return await this.#results.get(from)
      if (known.bytes.offset !== piece.offset) return state
      if (from !== id && this.#unfinished.has(id)) return undefined
      this.#unfinished.delete(from)
      return await this.#append(piece, known.bytes, known.saved)
    }
    if (piece.offset > 0 || this.#unfinished.has(id)) return undefined
    const bytes = new JoinedBytes(piece, this.#ports)
    const saved = save(bytes)
    const end = (): void => {
      this.#unfinished.delete(bytes.piece.id)
      void this.remember(bytes.piece.id, saved)
    }
    saved.then(end, end)
    return await this.#append(piece, bytes, saved)
  }

  /** The sender asks once it has given up on a request, which may still look open from here. So that request is ended. */
  async get(id: string): Promise<UploadState<Saved>> {
    const known = this.#unfinished.get(id)
    known?.bytes.piece.cut()
    return await (known?.state ?? this.#results.get(id))
  }

  hasEnded(id: string): boolean {
    return this.#results.has(id)
  }

  remember(id: string, result: Promise<Saved>): Promise<Saved> {
    setMostRecent(this.#results, id, result, MAX_RESULTS)
    return result
  }

  /** Oldest first. */
  paused(): JoinedBytes[] {
    return [...this.#unfinished.values()].flatMap(({ bytes }) => (bytes.pausedAt === undefined ? [] : bytes))
  }

  cancel(id: string): void {
    this.#unfinished.get(id)?.bytes.abandon()
  }

  abandonOverdue(deadlineOf: (pausedAt: number) => number): void {
    const now = this.#ports.clock.now()
    for (const [age, bytes] of this.paused().reverse().entries())
      if (now >= deadlineOf(bytes.pausedAt ?? now) || age >= MAX_PAUSED_UPLOADS) bytes.abandon()
  }

  #append(piece: Piece, bytes: JoinedBytes, saved: Promise<Saved>): Promise<UploadState<Saved>> {
    const state = Promise.race([saved, bytes.append(piece)])
    this.#unfinished.set(piece.id, { bytes, saved, state })
    return state
  }
}

class JoinedBytes implements UploadBytes {
  /** The latest. */
  piece: Piece
  /** The number and the CRC-32 of the bytes that the reader has taken. */
  offset = 0
  checksum = 0
  /** Set while the stream waits for the next piece. */
  pausedAt: number | undefined
  onPause?: (offset: number) => void
  readonly #ports: Ports
  readonly #abandoned = new AbortController()
  #next = Promise.withResolvers<(state: { offset: number }) => void>()

  constructor(piece: Piece, ports: Ports) {
    this.piece = piece
    this.#ports = ports
  }

  /** Resolves only if the piece ends before the file does. */
  append(piece: Piece): Promise<{ offset: number }> {
    this.piece = piece
    this.pausedAt = undefined
    return new Promise(this.#next.resolve)
  }

  abandon(): void {
    this.pausedAt = undefined
    this.#abandoned.abort(badInput('body', 'the connection was lost during the upload'))
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const { clock, onError } = this.#ports
    const signal = AbortSignal.any([this.#ports.signal, this.#abandoned.signal])
    for (;;) {
      const answer = await abortable(this.#next.promise, signal)
      this.#next = Promise.withResolvers()
      try {
        for await (const chunk of this.piece.bytes) {
          this.offset += chunk.byteLength
          this.checksum = crc32(chunk, this.checksum)
          yield chunk
        }
      } catch (error) {
        signal.throwIfAborted()
        onError(error)
      }
      if (this.offset >= this.piece.size) return
      this.pausedAt = clock.now()
      this.onPause?.(this.offset)
      answer({ offset: this.offset })
    }
  }
}
