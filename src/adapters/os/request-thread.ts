/**
 * A worker thread that serves requests. It starts with the first request and ends after an idle period, so an
 * idle node has no such thread.
 */
import { parentPort, type Worker } from 'node:worker_threads'
import { setRealTimeout, trackBackgroundWork } from './background-work.ts'
import type { DiskGate } from './disk-gate.ts'
import { keepSpareWorker, takeSpareWorker } from './spare-workers.ts'
import { startWorker } from './workers.ts'

/** The default idle time after which the thread ends, in ms. */
const IDLE_MS = 3_000
const STOPPING_ERROR = new Error('the node is stopping')

interface PendingRequest<Reply> {
  resolve(reply: Reply): void
  reject(error: Error): void
  gate: DiskGate | undefined
}

/** Requests, replies and notices must be structured-cloneable. */
export class RequestThread<Request, Result, Notice = never> {
  readonly #script: URL
  readonly #idleMs: number
  readonly #maxHeapMb: number | undefined
  readonly #pending = new Map<number, PendingRequest<Result>>()
  readonly #onNotice: ((notice: Notice) => void) | undefined
  #worker: Worker | undefined
  #idleTimer: NodeJS.Timeout | undefined
  #lastId = 0
  #awaitedCount = 0
  #isStopped = false

  /** @param script - the worker's script, which calls `serveRequests` */
  constructor(script: URL, idleMs = IDLE_MS, onNotice?: (notice: Notice) => void, maxHeapMb?: number) {
    this.#maxHeapMb = maxHeapMb
    this.#onNotice = onNotice
    this.#script = script
    this.#idleMs = idleMs
  }

  /**
   * The requests whose callers have not received a reply. In virtual time, that happens later than the
   * thread's response.
   */
  get pendingCount(): number {
    return this.#awaitedCount
  }

  get isRunning(): boolean {
    return this.#worker !== undefined
  }

  /**
   * Starts the thread if it is not running. Call it ahead of expected work, because startup takes about 100
   * ms.
   */
  start(): void {
    if (this.#worker !== undefined || this.#isStopped) return
    const worker = takeSpareWorker(this.#script) ?? startWorker(this.#script, this.#maxHeapMb)
    this.#worker = worker
    worker.on('message', ([id, body]: [number, Result] | [null, Notice]) =>
      id === null ? this.#onNotice?.(body) : this.#onResponse(id, body)
    )
    worker.on('error', error => this.#end(worker, Error.isError(error) ? error : new Error(String(error))))
    worker.on('exit', () => this.#end(worker, new Error('a worker thread exited unexpectedly')))
    this.#onIdle(worker)
  }

  /**
   * @param gate - the gate of the network disk that the request uses
   * @throws Error when the thread ends before it has responded, or the disk stops responding
   */
  request(request: Request, transfer: readonly ArrayBuffer[] = [], gate?: DiskGate): Promise<Result> {
    const send = (): Promise<Result> => this.#send(request, transfer, gate)
    return gate === undefined ? send() : gate.runWithHangTimeout(send)
  }

  async #send(
    request: Request,
    transfer: readonly ArrayBuffer[],
    gate: DiskGate | undefined
  ): Promise<Result> {
    if (this.#isStopped) throw STOPPING_ERROR
    this.start()
    clearTimeout(this.#idleTimer)
    const id = ++this.#lastId
    const { promise, resolve, reject } = Promise.withResolvers<Result>()
    this.#pending.set(id, { resolve, reject, gate })
    this.#worker?.ref()
    this.#worker?.postMessage([id, request], transfer)
    this.#awaitedCount++
    try {
      return await trackBackgroundWork(promise)
    } finally {
      this.#awaitedCount--
    }
  }

  /** Stops the thread. Later requests fail, and so do pending ones unless one of them uses a network disk. */
  async stop(): Promise<void> {
    this.#isStopped = true
    // A thread cannot be terminated while it waits for a disk. It ends after its last response.
    if (this.#pending.values().some(({ gate }) => gate !== undefined)) this.#worker?.unref()
    else await this.#terminate()
  }

  /** Ends the thread for good, even if it is busy. The next request starts a new one. */
  async discard(): Promise<void> {
    await this.#terminate(false)
  }

  async #terminate(mayReuse = true): Promise<void> {
    const worker = this.#worker
    if (worker === undefined) return

    // A thread without an idle time holds state, such as watches.
    const isReusable = mayReuse && this.#pending.size === 0 && this.#idleMs < Infinity
    this.#end(worker, STOPPING_ERROR)
    if (isReusable && keepSpareWorker(this.#script, worker)) return
    await trackBackgroundWork(worker.terminate())
  }

  #onResponse(id: number, reply: Result): void {
    this.#pending.get(id)?.resolve(reply)
    this.#pending.delete(id)
    if (this.#pending.size === 0 && this.#worker !== undefined) this.#onIdle(this.#worker)
  }

  #onIdle(worker: Worker): void {
    worker.unref()
    if (this.#isStopped) void this.#terminate()
    else if (this.#idleMs < Infinity)
      this.#idleTimer = setRealTimeout(() => void this.#terminate(), this.#idleMs).unref()
  }

  #end(worker: Worker, reason: Error): void {
    if (this.#worker !== worker) return
    this.#worker = undefined
    clearTimeout(this.#idleTimer)
    for (const { reject } of this.#pending.values()) reject(reason)
    this.#pending.clear()
  }
}

/** Serves requests inside a worker. Responses may be sent in any order. */
export function serveRequests<Request, Reply>(handle: (request: Request) => Reply | Promise<Reply>): void {
  parentPort?.on('message', async ([id, request]: [number, Request]) => {
    parentPort?.postMessage([id, await handle(request)])
  })
}

/** Sends a notification from a worker to the main thread, independently of any request. */
export function notifyMainThread(notice: unknown): void {
  parentPort?.postMessage([null, notice])
}
