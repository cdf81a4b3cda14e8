/**
 * Starts, restarts and stops a node's components, one operation at a time.
 */

import { shortenDiskTimeouts } from '../../adapters/os/disk-gate.ts'
import { isDiskFailure, problemOf, reasonOf, unwrapSuppressedError, withReason } from '../../base/reasons.ts'
import { NodeError, stoppingError } from '../../node/api/errors.ts'
import { KeyedTaskQueue } from '../../node/timing/keyed-task-queue.ts'
import { type Feature, startFeatures } from './feature.ts'

/** @param closing - collects the resources to close after the features have stopped */
export type ComponentFactory<Parts> = (closing: AsyncDisposableStack, signal: AbortSignal) => Promise<Parts>

export class NodeLifecycle<Parts extends { features: readonly Feature[] }> {
  readonly #build: ComponentFactory<Parts>
  readonly #queue = new KeyedTaskQueue<'all'>(1)
  #parts: Parts | undefined
  #started: AsyncDisposableStack | undefined
  #failure: NodeError | undefined

  constructor(build: ComponentFactory<Parts>) {
    this.#build = build
  }

  get hasStarted(): boolean {
    return this.#parts !== undefined
  }

  /** The error of a failed restart that left the node stopped. */
  get failure(): NodeError | undefined {
    return this.#failure
  }

  /** The components built by the most recent start or restart. */
  get components(): Parts {
    if (this.#parts === undefined) throw new Error('the node has not started')
    return this.#parts
  }

  async start(): Promise<void> {
    const stopping = new AbortController()
    await using starting = new AsyncDisposableStack()
    const parts = await this.#build(starting, stopping.signal)
    await startFeatures(parts.features, starting, stopping.signal)
    starting.defer(() => stopping.abort(stoppingError()))
    this.#parts = parts
    this.#started = starting.move()
  }

  /**
   * @param between - runs while the node is stopped. The node starts again even if `between` fails.
   * @throws the error from `between`, or `failure`
   */
  async restart(between: (() => Promise<void>) | undefined): Promise<void> {
    await this.#queue.run('all', async () => {
      if (this.#started === undefined) throw this.#failure ?? stoppingError()

      const errors: unknown[] = []
      try {
        await this.#stop()
        await between?.()
      } catch (error) {
        errors.push(asFailure(error))
      }

      try {
        await this.start()
      } catch (error) {
        this.#failure = failedRestartError(unwrapSuppressedError(error), errors)
        throw this.#failure
      }

      if (errors.length > 0) throw errors[0]
    })
  }

  /**
   * Returns a promise that resolves when restarting has finished, or undefined if no restart is in progress.
   */
  pendingRestart(): Promise<void> | undefined {
    return this.#queue.isBusy('all') && this.hasStarted ? this.#queue.whenIdle() : undefined
  }

  async stop(): Promise<void> {
    await this.#queue.run('all', () => this.#stop())
  }

  async #stop(): Promise<void> {
    const started = this.#started
    this.#started = undefined
    using _shortTimeouts = shortenDiskTimeouts()
    await started?.disposeAsync()
  }
}

/** Returns the first failure behind `thrown`, wrapped in a NodeError if it is a disk failure. */
function asFailure(thrown: unknown): unknown {
  const cause = unwrapSuppressedError(thrown)
  if (cause instanceof NodeError || !isDiskFailure(cause)) return cause
  return new NodeError({ code: 'disk', message: problemOf(cause).message }, { cause })
}

/**
 * Creates the error for a failed restart, preserving the code and reason of `cause`.
 *
 * @param earlier - the errors that occurred while the node was stopped
 */
function failedRestartError(cause: unknown, earlier: readonly unknown[]): NodeError {
  const causes = [...earlier, cause].map(error => problemOf(error).message).join('; ')
  const message = `the node could not restart and has stopped: ${causes}`
  // SQLite does not always report a full disk as such.
  const reason = reasonOf(cause) ?? reasonOf(earlier.find(isDiskFailure))
  const code = reason === undefined ? 'stopping' : 'disk'
  const fault = cause instanceof NodeError ? cause.fault : ({ code } as const)
  return new NodeError({ ...fault, message, ...withReason(reason) }, { cause })
}
