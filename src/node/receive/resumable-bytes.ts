/**
 * The bytes of one upload, which may arrive in several requests. Between two of them the stream waits instead of failing.
 */
import { abortable } from '../../base/abort.ts'
import type { Clock } from '../../base/ports.ts'

interface Piece {
  bytes: AsyncIterable<Uint8Array>
  onPause(): void
}

export interface ResumablePorts {
  clock: Clock
  signal: AbortSignal
  onError(error: unknown): void
}

export class ResumableBytes {
  /** Bytes that the reader has taken. */
  offset = 0
  /** Set while the stream waits for the next piece. */
  pausedAt: number | undefined
  readonly #size: number
  readonly #ports: ResumablePorts
  readonly #abandoned = new AbortController()
  #next = Promise.withResolvers<Piece>()

  constructor(size: number, ports: ResumablePorts) {
    this.#size = size
    this.#ports = ports
  }

  /** Call it once at first, and once after each pause. Resolves only if `bytes` end before the file does. */
  append(bytes: AsyncIterable<Uint8Array>): Promise<void> {
    this.pausedAt = undefined
    return new Promise(onPause => this.#next.resolve({ bytes, onPause }))
  }

  /** Makes a paused stream fail. */
  abandon(reason: Error): void {
    this.pausedAt = undefined
    this.#abandoned.abort(reason)
  }

  async *read(onPause: (offset: number) => void): AsyncGenerator<Uint8Array> {
    const { clock, onError } = this.#ports
    const signal = AbortSignal.any([this.#ports.signal, this.#abandoned.signal])
    for (;;) {
      const piece = await abortable(this.#next.promise, signal)
      this.#next = Promise.withResolvers()
      try {
        for await (const chunk of piece.bytes) {
          this.offset += chunk.byteLength
          yield chunk
        }
      } catch (error) {
        signal.throwIfAborted()
        onError(error)
      }
      if (this.offset >= this.#size) return
      this.pausedAt = clock.now()
      onPause(this.offset)
      piece.onPause()
    }
  }
}
