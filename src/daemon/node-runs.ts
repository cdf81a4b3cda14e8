/**
 * Starts, restarts and stops the parts of a node, one operation at a time.
 */
import { nodeStops } from '../node/api/errors.ts'
import { TaskLanes } from '../node/timing/task-lanes.ts'
import { type Feature, startFeatures } from './feature.ts'

/** @param closing - takes what must be closed after the features have stopped @param before - of the last run */
export type Build<Parts> = (
  closing: AsyncDisposableStack,
  signal: AbortSignal,
  before?: Parts
) => Promise<Parts>

export class NodeRuns<Parts extends { features: readonly Feature[] }> {
  readonly #build: Build<Parts>
  readonly #turns = new TaskLanes<'all'>(1)
  #parts: Parts | undefined
  #started: AsyncDisposableStack | undefined

  constructor(build: Build<Parts>) {
    this.#build = build
  }

  /** Of the last run that has started. */
  get parts(): Parts {
    if (this.#parts === undefined) throw new Error('the node has not started')
    return this.#parts
  }

  async start(): Promise<void> {
    const stopping = new AbortController()
    await using starting = new AsyncDisposableStack()
    const parts = await this.#build(starting, stopping.signal, this.#parts)
    await startFeatures(parts.features, starting, stopping.signal)
    starting.defer(() => stopping.abort(nodeStops()))
    this.#parts = parts
    this.#started = starting.move()
  }

  /**
   * @param between - runs while the node is stopped. The node starts again even if it fails.
   * @param onFailed - the node could not start again
   */
  async restart(
    between: (() => Promise<void>) | undefined,
    onFailed: (error: unknown) => void
  ): Promise<void> {
    await this.#turns.run('all', async () => {
      if (this.#started === undefined) throw nodeStops()
      try {
        await this.#stop()
        await between?.()
      } finally {
        await this.start().catch(error => {
          onFailed(error)
          throw error
        })
      }
    })
  }

  /** Resolves when no restart is under way; undefined when none is. */
  restarting(): Promise<void> | undefined {
    return this.#turns.isBusy('all') && this.#parts !== undefined ? this.#turns.idle() : undefined
  }

  async stop(): Promise<void> {
    await this.#turns.run('all', () => this.#stop())
  }

  async #stop(): Promise<void> {
    const started = this.#started
    this.#started = undefined
    await started?.disposeAsync()
  }
}
