/**
 * Runs a task for each peer, never concurrently for the same peer. If the task is requested while it is
 * running, or during the cooldown that follows, it runs once more.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { sleep } from '../../timing/timers.ts'

const MIN_DELAY_MS = 1_000
/**
 * The delay after each run of a task, as a multiple of its duration, so that a peer cannot keep this node
 * busy.
 */
const DELAY_FACTOR = 10

type Task = (peer: PeerKey, signal: AbortSignal) => Promise<void>

export class PeerTasks {
  readonly #clock: Clock
  readonly #task: Task
  readonly #onError: (error: unknown) => void
  readonly #maxDelayMs: number
  readonly #due = new Set<PeerKey>()
  readonly #working = new Set<PeerKey>()
  readonly #running = new Map<PeerKey, Promise<void>>()
  readonly #stopping = new AbortController()

  constructor(
    clock: Clock,
    task: Task,
    onError: (error: unknown) => void,
    maxDelayMs = Number.POSITIVE_INFINITY
  ) {
    this.#clock = clock
    this.#task = task
    this.#maxDelayMs = maxDelayMs
    this.#onError = onError
  }

  schedule(peer: PeerKey): void {
    if (this.#stopping.signal.aborted) return
    this.#due.add(peer)
    if (!this.#running.has(peer)) this.#running.set(peer, this.#run(peer))
  }

  /** The peers whose task is due or in progress. */
  pendingPeers(): Set<PeerKey> {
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
      const start = this.#clock.timers.uptime()
      this.#working.add(peer)
      await this.#task(peer, signal).catch(this.#onError)
      this.#working.delete(peer)
      const delayMs = Math.max(
        MIN_DELAY_MS,
        Math.min(this.#maxDelayMs, DELAY_FACTOR * (this.#clock.timers.uptime() - start))
      )
      // The sleep rejects only on `stop`, which also ends the loop.
      await sleep(this.#clock, delayMs, { signal }).catch(() => undefined)
    }
    this.#running.delete(peer)
  }
}
