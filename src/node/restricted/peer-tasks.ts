/**
 * Runs a task for a peer, one at a time per peer. Requests that arrive during a run or the pause after it cause one more run.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { PeerKey } from '../../base/ports.ts'

const MIN_PAUSE_MS = 1_000
/** The pause in multiples of the run, so that a peer cannot keep this node busy. */
const PAUSE_FACTOR = 10

type Task = (peer: PeerKey, signal: AbortSignal) => Promise<void>

export class PeerTasks {
  readonly #task: Task
  readonly #onError: (error: unknown) => void
  readonly #maxPauseMs: number
  readonly #due = new Set<PeerKey>()
  readonly #working = new Set<PeerKey>()
  readonly #running = new Map<PeerKey, Promise<void>>()
  readonly #stopping = new AbortController()

  constructor(task: Task, onError: (error: unknown) => void, maxPauseMs = Number.POSITIVE_INFINITY) {
    this.#task = task
    this.#maxPauseMs = maxPauseMs
    this.#onError = onError
  }

  request(peer: PeerKey): void {
    if (this.#stopping.signal.aborted) return
    this.#due.add(peer)
    if (!this.#running.has(peer)) this.#running.set(peer, this.#run(peer))
  }

  /** The peers whose task is due or in progress. */
  pending(): Set<PeerKey> {
    return this.#due.union(this.#working)
  }

  async stop(): Promise<void> {
    this.#due.clear()
    this.#stopping.abort()
    await Promise.all(this.#running.values())
  }

  async #run(peer: PeerKey): Promise<void> {
    const { signal } = this.#stopping
    while (this.#due.delete(peer)) {
      const start = performance.now()
      this.#working.add(peer)
      await this.#task(peer, signal).catch(this.#onError)
      this.#working.delete(peer)
      const pauseMs = Math.max(
        MIN_PAUSE_MS,
        Math.min(this.#maxPauseMs, PAUSE_FACTOR * (performance.now() - start))
      )
      // Only `stop` makes it reject, which also ends the loop.
      await wait(pauseMs, undefined, { signal }).catch(() => undefined)
    }
    this.#running.delete(peer)
  }
}
