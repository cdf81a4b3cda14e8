/**
 * Runs a user's application for one run of an in-memory node.
 */
import { debuglog, inspect } from 'node:util'
import { hasErrorCode } from '../node/api/errors.ts'
import type { MemoryNode } from './test-node.ts'
import type { NodeContext } from './time/node-context.ts'

export interface ApplicationRun {
  /** Aborts when the node stops or is killed. */
  signal: AbortSignal
  /** Fails the test with an error of background work, unless `signal` has aborted. */
  fail(error: unknown): void
}

type Started = Disposable | AsyncDisposable | undefined | ReturnType<() => void>

export type OnStart = (node: MemoryNode, run: ApplicationRun) => Started | Promise<Started>

const debug = debuglog('p2pnode')

export class ApplicationError extends Error {
  override name = 'ApplicationError'

  constructor(index: number, cause: unknown) {
    const reason = Error.isError(cause) ? cause.message : inspect(cause)
    super(`the application of node ${index} failed: ${reason}`, { cause })
  }
}

export class Application {
  readonly #node: MemoryNode
  readonly #context: NodeContext
  readonly #onFailure: (error: ApplicationError) => void
  readonly #ended = new AbortController()
  #starting: Promise<Started> | undefined
  #disposal: Promise<void> | undefined

  constructor(node: MemoryNode, context: NodeContext, onFailure: (error: ApplicationError) => void) {
    this.#node = node
    this.#context = context
    this.#onFailure = onFailure
  }

  /** Runs the application as its node, so that a pause also holds the application's timers. */
  async start(onStart: OnStart): Promise<void> {
    const { signal } = this.#ended
    if (signal.aborted) return

    const fail = (error: unknown): void => this.#report(error, signal.aborted)
    const starting = this.#context.run(async () => await onStart(this.#node, { signal, fail }))
    this.#starting = starting.catch(error => {
      if (!signal.aborted) throw new ApplicationError(this.#node.index, error)
      this.#report(error, true)
    })
    await this.#starting
  }

  /**
   * Aborts the application and disposes of it, once. Never rejects.
   *
   * @param killing - the node's kill, which the disposal waits for, so that it cannot send anything
   */
  end(killing?: Promise<void>): Promise<void> {
    this.#disposal ??= this.#context.run(async () => {
      // This wait lets an abort listener or a disposer call `leave`, and so this method again.
      await Promise.allSettled([killing, Promise.resolve().then(() => this.#ended.abort())])
      const [started] = await Promise.allSettled([this.#starting])

      try {
        const result: Partial<Disposable & AsyncDisposable> = Object('value' in started && started.value)
        await (result[Symbol.asyncDispose] ?? result[Symbol.dispose])?.call(result)
      } catch (error) {
        // A real kill runs no disposer, so its errors are not bugs.
        this.#report(error, killing !== undefined || hasErrorCode(error, 'stopping') || this.#isAbort(error))
      }
    })
    return this.#disposal
  }

  #isAbort(error: unknown): boolean {
    const { reason } = this.#ended.signal
    return error === reason || (Error.isError(error) && error.cause === reason)
  }

  #report(error: unknown, isExpected: boolean): void {
    if (isExpected) debug('the application of node %d ended with: %O', this.#node.index, error)
    else this.#onFailure(new ApplicationError(this.#node.index, error))
  }
}
