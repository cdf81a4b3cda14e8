/**
 * Decodes pictures in a worker thread, which alone loads the decoder. The worker has no file: it is sent the blocks that it needs.
 */
import { abortable } from '../../../base/abort.ts'
import { isAudio } from '../../../base/hit-folders.ts'
import type { ThumbnailDecoder } from '../../../node/thumbnails/ports.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { ThumbnailSize } from '../../../wire/thumbnail-message.ts'
import { AnsweringThread } from '../../os/answering-thread.ts'
import { workerScript } from '../../os/workers.ts'

/** Of a picture, and of the parts of a track that hold its tags. */
const MAX_BLOCKS = { picture: 40, track: 18 }
/** Loading the decoder takes about half a second. */
const IDLE_MS = 15_000
const NONE = new Uint8Array()

export interface DecodeRequest {
  fileBytes: number
  /** Only for a track. */
  trackMime: string | undefined
  blocks: Map<number, Uint8Array>
  size: ThumbnailSize
}

export type DecodeAnswer =
  | { kind: 'made'; jpeg: Uint8Array }
  | { kind: 'needs'; blocks: number[] }
  | { kind: 'none' | 'unavailable'; problem: string }

export class ThumbnailThread implements ThumbnailDecoder {
  isAvailable = true
  readonly #onProblem: (problem: string) => void
  #thread: AnsweringThread<DecodeRequest, DecodeAnswer> | undefined

  constructor(onProblem: (problem: string) => void) {
    this.#onProblem = onProblem
  }

  async decode(...[file, size, signal]: Parameters<ThumbnailDecoder['decode']>): Promise<Uint8Array> {
    const trackMime = isAudio(file) ? file.mime : undefined
    const blocks = new Map<number, Uint8Array>()
    const count = Math.ceil(file.size / BLOCK_BYTES)
    if (!this.isAvailable) throw new Error('the picture decoder is not available')
    if (count === 0 || (trackMime === undefined && count > MAX_BLOCKS.picture)) return NONE
    // Tags are at the start or the end of a track.
    let needed = trackMime ? [...new Set([0, count - 1])] : Array.from({ length: count }, (_, i) => i)
    while (trackMime === undefined || blocks.size + needed.length <= MAX_BLOCKS.track) {
      for (const block of needed) {
        const start = block * BLOCK_BYTES
        const parts = await abortable(Array.fromAsync(file.read({ start, end: start + BLOCK_BYTES })), signal)
        blocks.set(block, Buffer.concat(parts))
      }
      const answer = await this.#ask({ fileBytes: file.size, trackMime, blocks, size }, signal)
      if (answer.kind === 'made') return answer.jpeg
      if (answer.kind === 'needs') needed = answer.blocks
      else if (answer.kind === 'none') {
        this.#onProblem(answer.problem)
        break
      } else {
        this.isAvailable = false
        await this.stop()
        throw new Error(`the picture decoder cannot be loaded: ${answer.problem}`)
      }
    }
    return NONE
  }

  async stop(): Promise<void> {
    const thread = this.#thread
    this.#thread = undefined
    await thread?.stop()
  }

  /** A worker that has failed or is too slow is ended, and the next picture gets a new one. */
  async #ask(request: DecodeRequest, signal: AbortSignal): Promise<DecodeAnswer> {
    signal.throwIfAborted()
    this.#thread ??= new AnsweringThread(workerScript('thumbnail-worker', import.meta), IDLE_MS)
    try {
      return await abortable(this.#thread.ask(request), signal)
    } catch (error) {
      await this.stop()
      throw error
    }
  }
}
