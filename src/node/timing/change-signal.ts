/**
 * Lets observers wait for the next change of some state instead of polling it.
 */
export class ChangeSignal {
  readonly #waiting = new Set<() => void>()
  #count = 0

  /**
   * The number of changes so far. Read the count before reading the state, and pass it to `waitForChange`.
   */
  get count(): number {
    return this.#count
  }

  notify(): void {
    this.#count++
    for (const wake of this.#waiting) wake()
  }

  /** Calls `listener` synchronously after every change, for the lifetime of this object. */
  onChange(listener: () => void): void {
    this.#waiting.add(listener)
  }

  /** Resolves once there have been more than `seen` changes, or when `signal` aborts. Never rejects. */
  async waitForChange(seen: number, signal: AbortSignal): Promise<void> {
    if (this.#count > seen || signal.aborted) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const wake = (): void => resolve()
    this.#waiting.add(wake)
    signal.addEventListener('abort', wake)
    await promise
    this.#waiting.delete(wake)
    signal.removeEventListener('abort', wake)
  }
}
