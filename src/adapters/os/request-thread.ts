/**
 * A worker thread that answers requests. It starts with the first one, and ends when it had none for a while: a node that is left
 * alone has none.
 */
import { parentPort, type Worker } from 'node:worker_threads'
import type { DiskGate } from './disk-gate.ts'
import { startWorker } from './workers.ts'

/** By default, a thread without work ends after this, ms. */
const IDLE_MS = 3_000
const STOPS = new Error('the node is stopping')

interface Open<Answer> {
  resolve(answer: Answer): void
  reject(error: Error): void
  gate: DiskGate | undefined
}

/** @typeParam Request, Answer - survive a structured clone */
export class RequestThread<Request, Answer, Notice = never> {
  readonly #script: URL
  readonly #idleMs: number
  readonly #open = new Map<number, Open<Answer>>()
  readonly #onNotice: ((notice: Notice) => void) | undefined
  #worker: Worker | undefined
  #idleTimer: NodeJS.Timeout | undefined
  #lastId = 0
  #isStopped = false

  /** @param script - calls `serveRequests` */
  constructor(script: URL, idleMs = IDLE_MS, onNotice?: (notice: Notice) => void) {
    this.#onNotice = onNotice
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
    worker.on('message', ([id, body]: [number, Answer] | [null, Notice]) =>
      id === null ? this.#onNotice?.(body) : this.#onAnswer(id, body)
    )
    worker.on('error', error => this.#end(worker, error instanceof Error ? error : new Error(String(error))))
    worker.on('exit', () => this.#end(worker, new Error('a worker thread exited unexpectedly')))
    this.#rest(worker)
  }

  /**
   * @param gate - of the network disk that the request uses
   * @throws Error when the thread ends before it has answered, or the disk stops responding
   */
  ask(request: Request, transfer: readonly ArrayBuffer[] = [], gate?: DiskGate): Promise<Answer> {
    const send = (): Promise<Answer> => this.#send(request, transfer, gate)
    return gate === undefined ? send() : gate.supervise(send)
  }

  async #send(
    request: Request,
    transfer: readonly ArrayBuffer[],
    gate: DiskGate | undefined
  ): Promise<Answer> {
    if (this.#isStopped) throw STOPS
    this.start()
    clearTimeout(this.#idleTimer)
    const id = ++this.#lastId
    const { promise, resolve, reject } = Promise.withResolvers<Answer>()
    this.#open.set(id, { resolve, reject, gate })
    this.#worker?.ref()
    this.#worker?.postMessage([id, request], transfer)
    return await promise
  }

  /** What is open fails, and what is asked from now on. */
  async stop(): Promise<void> {
    this.#isStopped = true
    // A thread cannot be ended while it waits for a disk. It ends after its last answer.
    if (this.#open.values().some(({ gate }) => gate !== undefined)) this.#worker?.unref()
    else await this.#terminate()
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
    if (this.#isStopped) void this.#terminate()
    else if (this.#idleMs < Infinity)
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
export function serveRequests<Request, Answer>(answer: (request: Request) => Answer | Promise<Answer>): void {
  parentPort?.on('message', async ([id, request]: [number, Request]) => {
    parentPort?.postMessage([id, await answer(request)])
  })
}

/** In a worker: sends a message that answers no request. */
export function notify(notice: unknown): void {
  parentPort?.postMessage([null, notice])
}
