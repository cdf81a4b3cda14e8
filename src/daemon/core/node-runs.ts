/**
 * Starts, restarts and stops the parts of a node, one operation at a time.
 */

import { shortenDiskTimeouts } from '../../adapters/os/disk-gate.ts'
import { firstFailure, isDiskFailure, problemOf, reasonOf, withReason } from '../../base/reasons.ts'
import { NodeError, stoppingError } from '../../node/api/errors.ts'
import { TaskLanes } from '../../node/timing/task-lanes.ts'
import { type Feature, startFeatures } from './feature.ts'

/** @param closing - takes what must be closed after the features have stopped */
export type BuildParts<Parts> = (closing: AsyncDisposableStack, signal: AbortSignal) => Promise<Parts>

export class NodeRuns<Parts extends { features: readonly Feature[] }> {
  readonly #build: BuildParts<Parts>
  readonly #turns = new TaskLanes<'all'>(1)
  #parts: Parts | undefined
  #started: AsyncDisposableStack | undefined
  #failure: NodeError | undefined

  constructor(build: BuildParts<Parts>) {
    this.#build = build
  }

  get hasStarted(): boolean {
    return this.#parts !== undefined
  }

  /** Set when a restart has left the node stopped. */
  get failure(): NodeError | undefined {
    return this.#failure
  }

  /** Of the last run that has started. */
  get parts(): Parts {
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
   * @param between - runs while the node is stopped. The node starts again even if it fails.
   * @throws what `between` throws, or `failure`
   */
  async restart(between: (() => Promise<void>) | undefined): Promise<void> {
    await this.#turns.run('all', async () => {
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
        this.#failure = failedRestart(firstFailure(error), errors)
        throw this.#failure
      }
      if (errors.length > 0) throw errors[0]
    })
  }

  /** Resolves when no restart is under way; undefined when none is. */
  restarting(): Promise<void> | undefined {
    return this.#turns.isBusy('all') && this.hasStarted ? this.#turns.idle() : undefined
  }

  async stop(): Promise<void> {
    await this.#turns.run('all', () => this.#stop())
  }

  async #stop(): Promise<void> {
    const started = this.#started
    this.#started = undefined
    using _hurry = shortenDiskTimeouts()
    await started?.disposeAsync()
  }
}

/** The first failure behind `thrown`; a NodeError if the disk has caused it. */
function asFailure(thrown: unknown): unknown {
  const cause = firstFailure(thrown)
  if (cause instanceof NodeError || !isDiskFailure(cause)) return cause
  return new NodeError({ code: 'disk', message: problemOf(cause).message }, { cause })
}

/** Keeps the code and reason of `cause`. @param earlier - what had failed while the node was stopped */
function failedRestart(cause: unknown, earlier: readonly unknown[]): NodeError {
  const causes = [...earlier, cause].map(error => problemOf(error).message).join('; ')
  const message = `the node could not restart and has stopped: ${causes}`
  // SQLite does not always say that the disk is full.
  const reason = reasonOf(cause) ?? reasonOf(earlier.find(isDiskFailure))
  const code = reason === undefined ? 'stopping' : 'disk'
  const fault = cause instanceof NodeError ? cause.fault : ({ code } as const)
  return new NodeError({ ...fault, message, ...withReason(reason) }, { cause })
}
