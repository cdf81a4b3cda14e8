/**
 * The node's events: numbered, remembered for a while so that a listener who was away can catch up.
 */
import type { Clock } from '../../base/ports.ts'
import type { NodeEvent, NumberedEvent } from './api.ts'

/** Events kept for replay. */
const MAX_REMEMBERED = 1_000
/** Events that a slow listener may be behind; beyond it the oldest are lost to that listener, which sees the gap in the ids. */
const MAX_BEHIND = 10_000

export class EventLog {
  readonly #clock: Clock
  readonly #remembered: NumberedEvent[] = []
  readonly #listeners = new Set<(event: NumberedEvent) => void>()
  /**
   * Ids go on from the time of the start, so that those of an earlier run are lower. It had fewer events than milliseconds, or the
   * machine would have done nothing else.
   */
  #lastId: number
  readonly #closing = new AbortController()

  constructor(clock: Clock) {
    this.#clock = clock
    this.#lastId = Math.max(0, Math.floor(clock.now()))
  }

  emit(event: NodeEvent): void {
    const numbered = { id: ++this.#lastId, at: this.#clock.now(), event }
    this.#remembered.push(numbered)
    if (this.#remembered.length > MAX_REMEMBERED) this.#remembered.shift()
    for (const listener of this.#listeners) listener(numbered)
  }

  /** Ends every `follow` after the events that it has not yielded yet. */
  close(): void {
    this.#closing.abort()
  }

  /** Calls `onEvent` from within `emit`, until `signal` aborts. */
  listen(onEvent: (event: NodeEvent) => void, signal: AbortSignal): void {
    const listener = ({ event }: NumberedEvent): void => onEvent(event)
    this.#listeners.add(listener)
    signal.addEventListener('abort', () => this.#listeners.delete(listener), { once: true })
  }

  /**
   * Events after `sinceId` that are remembered, then those to come; without it only those to come. Ends with `signal`. An id that was
   * not given yet is of an earlier run, when the clock was ahead: nothing of this one is known to its owner.
   */
  async *follow(options: { signal: AbortSignal; sinceId?: number }): AsyncGenerator<NumberedEvent> {
    const { signal, sinceId } = options
    const after = sinceId !== undefined && sinceId > this.#lastId ? 0 : sinceId
    const queue = after === undefined ? [] : this.#remembered.filter(({ id }) => id > after)
    let wake: (() => void) | undefined
    const onEvent = (event: NumberedEvent): void => {
      queue.push(event)
      if (queue.length > MAX_BEHIND) queue.shift()
      wake?.()
    }
    const onAbort = (): void => wake?.()
    this.#listeners.add(onEvent)
    const ended = AbortSignal.any([signal, this.#closing.signal])
    ended.addEventListener('abort', onAbort)
    try {
      while (!signal.aborted) {
        const next = queue.shift()
        if (next !== undefined) {
          yield next
          continue
        }
        if (ended.aborted) return
        await new Promise<void>(resolve => {
          wake = resolve
        })
      }
    } finally {
      this.#listeners.delete(onEvent)
      ended.removeEventListener('abort', onAbort)
    }
  }
}
