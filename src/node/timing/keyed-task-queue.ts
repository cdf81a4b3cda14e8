/**
 * Runs tasks in order of arrival, a limited number at a time for each key.
 */
interface Lane {
  running: number
  waiting: Array<() => void>
}

export class KeyedTaskQueue<Key = string> {
  readonly #width: number
  readonly #lanes = new Map<Key, Lane>()
  readonly #tasks = new Set<Promise<unknown>>()

  /** @param width - concurrent tasks for each key */
  constructor(width: number) {
    this.#width = width
  }

  /** The number of running and waiting tasks. */
  get size(): number {
    return this.#tasks.size
  }

  isBusy(key: Key): boolean {
    return this.#lanes.has(key)
  }

  async run<T>(key: Key, task: () => Promise<T>): Promise<T> {
    const result = this.#runInLane(key, task)
    this.#tasks.add(result)
    try {
      return await result
    } finally {
      this.#tasks.delete(result)
    }
  }

  /** Resolves when no task is running or waiting. Never rejects. */
  async whenIdle(): Promise<void> {
    while (this.#tasks.size > 0) await Promise.allSettled(this.#tasks)
  }

  async #runInLane<T>(key: Key, task: () => Promise<T>): Promise<T> {
    const lane = this.#lanes.get(key) ?? { running: 0, waiting: [] }
    this.#lanes.set(key, lane)
    if (lane.running < this.#width) lane.running++
    else await new Promise<void>(resolve => lane.waiting.push(resolve))
    try {
      return await task()
    } finally {
      const next = lane.waiting.shift()
      if (next !== undefined) next()
      else if (--lane.running === 0) this.#lanes.delete(key)
    }
  }
}
