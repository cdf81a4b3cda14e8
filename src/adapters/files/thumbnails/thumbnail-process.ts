/**
 * Decodes pictures in a child process, which exits when idle. A thread would leave tens of megabytes in this
 * process's heap. The child opens no file: it requests the picture's blocks from this process, and receives
 * them on its standard input.
 */
import { on } from 'node:events'
import { fileURLToPath } from 'node:url'
import { abortable } from '../../../base/abort.ts'
import { isAudio } from '../../../base/hit-folders.ts'
import type { PictureFile, ThumbnailDecoder } from '../../../node/features/thumbnails/ports.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import type { ThumbnailSize } from '../../../wire/thumbnail-message.ts'
import { trackBackgroundWork } from '../../os/background-work.ts'
import { type ChildProcess, spawn } from '../../os/programs.ts'
import { workerEnvironment, workerScript } from '../../os/workers.ts'

/** Idle time before the child is stopped. Restarting the decoder takes about a second. */
const IDLE_MS = 15_000

export interface DecodeRequest {
  fileBytes: number
  /** The media type of an audio track. Undefined for other files. */
  trackMime: string | undefined
  size: ThumbnailSize
}

export type DecoderMessage =
  | { kind: 'made'; jpeg: Uint8Array }
  | { kind: 'needs'; block: number }
  | { kind: 'none' | 'unavailable'; problem: string }

interface Running {
  child: ChildProcess
  /** The buffer that is reused for every block, so that reading creates no garbage. */
  buffer: Uint8Array
}

/** A thumbnail decoder in a child process. Decodes one picture at a time. */
export class ThumbnailProcess implements ThumbnailDecoder {
  isAvailable = true
  readonly #onProblem: (problem: unknown) => void
  #running: Running | undefined
  #idleTimer: NodeJS.Timeout | undefined

  constructor(onProblem: (problem: unknown) => void) {
    this.#onProblem = onProblem
  }

  async decode(file: PictureFile, size: ThumbnailSize, signal: AbortSignal): Promise<Uint8Array> {
    signal.throwIfAborted()
    if (!this.isAvailable) throw new Error('the picture decoder is not available')
    clearTimeout(this.#idleTimer)
    const running = this.#running ?? this.#start()
    try {
      const jpeg = await abortable(this.#request(running, file, size, signal), signal)
      this.#idleTimer = setTimeout(() => this.stop(), IDLE_MS).unref()
      return jpeg
    } catch (error) {
      // Stops the child process, because it may still be decoding or waiting for a block. The next picture
      // starts a new process.
      this.stop()
      throw error
    }
  }

  stop(): void {
    clearTimeout(this.#idleTimer)
    this.#running?.child.kill('SIGKILL')
    this.#running = undefined
  }

  async #request(
    { child, buffer }: Running,
    file: PictureFile,
    size: ThumbnailSize,
    signal: AbortSignal
  ): Promise<Uint8Array> {
    const messages = on(child, 'message', { signal, close: ['exit'] }) as AsyncIterator<[DecoderMessage]>
    const request: DecodeRequest = {
      fileBytes: file.size,
      trackMime: isAudio(file) ? file.mime : undefined,
      size
    }
    child.send(request)
    for await (const [message] of asBackgroundWork(messages)) {
      if (message.kind === 'made') return message.jpeg
      if (message.kind === 'needs') {
        const bytes = await file.read(message.block, buffer)
        await trackBackgroundWork(new Promise(resolve => child.stdin?.write(bytes, resolve)))
      } else if (message.kind === 'none') {
        this.#onProblem(message.problem)
        return new Uint8Array()
      } else {
        this.isAvailable = false
        throw new Error(`the picture decoder cannot be loaded: ${message.problem}`)
      }
    }
    throw new Error('the picture decoder has exited')
  }

  #start(): Running {
    const script = fileURLToPath(workerScript('thumbnail-worker', import.meta))
    const child = spawn(process.execPath, [script], {
      // `ELECTRON_RUN_AS_NODE` is needed when the node is embedded in Electron.
      env: { ...workerEnvironment(), ELECTRON_RUN_AS_NODE: '1' },
      stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
      serialization: 'advanced',
      windowsHide: true
    })
    const running = { child, buffer: Buffer.allocUnsafeSlow(BLOCK_BYTES) }
    for (const each of [child, child.stdin]) each?.on('error', this.#onProblem)
    child.on('exit', () => this.#running === running && this.stop())
    this.#running = running
    return running
  }
}

/** Tracks only the waits for the child's messages. Between them, a block may have to cross the network. */
async function* asBackgroundWork<T>(messages: AsyncIterator<T>): AsyncGenerator<T> {
  try {
    for (;;) {
      const next = await trackBackgroundWork(messages.next())
      if (next.done) return
      yield next.value
    }
  } finally {
    await messages.return?.()
  }
}
