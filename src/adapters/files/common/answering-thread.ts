/**
 * A worker thread that answers requests. It starts with the first one, and ends when it had none for a while: a node that is left
 * alone has none.
 */
import { parentPort, type Worker } from 'node:worker_threads'
import { startWorker } from '../../os/workers.ts'

/** By default, a thread without work ends after this, ms. */
const IDLE_MS = 3_000
const STOPS = new Error('the node is stopping')

interface Open<Answer> {
  resolve(answer: Answer): void
  reject(error: Error): void
}

/** @typeParam Request, Answer - survive a structured clone */
export class AnsweringThread<Request, Answer> {
  readonly #script: URL
  readonly #idleMs: number
  readonly #open = new Map<number, Open<Answer>>()
  #worker: Worker | undefined
  #idleTimer: NodeJS.Timeout | undefined
  #lastId = 0
  #isStopped = false

  /** @param script - calls `answerRequests` */
  constructor(script: URL, idleMs = IDLE_MS) {
    this.#script = script
    this.#idleMs = idleMs
  }

  /** Requests without an answer. */
  get open(): number {
    return this.#open.size
  }

  get isRunning(): boolean {
    return this.#worker !== undefined
  }

  /** Work is coming: to start takes a tenth of a second. */
  start(): void {
    if (this.#worker !== undefined || this.#isStopped) return
    const worker = startWorker(this.#script)
    this.#worker = worker
    worker.on('message', ([id, answer]: [number, Answer]) => this.#onAnswer(id, answer))
    worker.on('error', error => this.#end(worker, error instanceof Error ? error : new Error(String(error))))
    worker.on('exit', () => this.#end(worker, new Error('its worker thread exited')))
    this.#rest(worker)
  }

  /** @throws Error when the thread ends before it has answered */
  async ask(request: Request, transfer: readonly ArrayBuffer[] = []): Promise<Answer> {
    if (this.#isStopped) throw STOPS
    this.start()
    clearTimeout(this.#idleTimer)
    const id = ++this.#lastId
    const { promise, resolve, reject } = Promise.withResolvers<Answer>()
    this.#open.set(id, { resolve, reject })
    this.#worker?.ref()
    this.#worker?.postMessage([id, request], transfer)
    return await promise
  }

  /** What is open fails, and what is asked from now on. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#terminate()
  }

  async #terminate(): Promise<void> {
    const worker = this.#worker
    if (worker === undefined) return
    this.#end(worker, STOPS)
    await worker.terminate()
  }

  #onAnswer(id: number, answer: Answer): void {
    this.#open.get(id)?.resolve(answer)
    this.#open.delete(id)
    if (this.#open.size === 0 && this.#worker !== undefined) this.#rest(this.#worker)
  }

  #rest(worker: Worker): void {
    worker.unref()
    this.#idleTimer = setTimeout(() => void this.#terminate(), this.#idleMs).unref()
  }

  #end(worker: Worker, reason: Error): void {
    if (this.#worker !== worker) return
    this.#worker = undefined
    clearTimeout(this.#idleTimer)
    for (const { reject } of this.#open.values()) reject(reason)
    this.#open.clear()
  }
}

/** In a worker: answers each request, in any order. */
export function answerRequests<Request, Answer>(
  answer: (request: Request) => Answer | Promise<Answer>
): void {
  parentPort?.on('message', async ([id, request]: [number, Request]) => {
    parentPort?.postMessage([id, await answer(request)])
  })
}
