/**
 * Numbers the node's events and buffers the latest ones, so that a listener that reconnects can catch up.
 */
import type { Clock } from '../../base/ports.ts'
import type { NodeEvent, NumberedEvent } from './api.ts'

/** Events kept for replay. */
const MAX_BUFFERED = 1_000
/**
 * The maximum number of events queued for a slow listener. Beyond it, the oldest are dropped, and the
 * listener sees a gap in the ids.
 */
const MAX_QUEUED = 10_000

export class EventLog {
  readonly #clock: Clock
  readonly #buffered: NumberedEvent[] = []
  readonly #listeners = new Set<(event: NumberedEvent) => void>()
  readonly #trafficListeners = new Set<(event: NumberedEvent) => void>()
  /**
   * Ids begin at the node's start time in ms, so ids from before a restart are lower, assuming that the node
   * averaged less than one event per ms.
   */
  #lastId: number
  readonly #closing = new AbortController()

  constructor(clock: Clock) {
    this.#clock = clock
    this.#lastId = Math.max(0, Math.floor(clock.now()))
  }

  emit(event: NodeEvent): void {
    const numbered = { id: ++this.#lastId, at: this.#clock.now(), event }
    this.#buffered.push(numbered)
    if (this.#buffered.length > MAX_BUFFERED) this.#buffered.shift()
    for (const listener of this.#listeners) listener(numbered)
  }

  /** Emits an event that only some listeners request. It uses up no id, so the others see no gap. */
  emitTraffic(event: NodeEvent): void {
    for (const listener of this.#trafficListeners)
      listener({ id: this.#lastId, at: this.#clock.now(), event })
  }

  /** Ends every `follow` iterator once it has yielded its queued events. */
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
   * Yields the buffered events after `sinceId`, if given, then new events until `signal` aborts. A `sinceId`
   * that has not been issued yet is from an earlier node process whose clock was ahead, so all buffered
   * events are replayed.
   */
  async *follow(options: {
    signal: AbortSignal
    sinceId?: number
    traffic?: boolean
  }): AsyncGenerator<NumberedEvent> {
    const { signal, sinceId } = options
    const after = sinceId !== undefined && sinceId > this.#lastId ? 0 : sinceId
    const queue = after === undefined ? [] : this.#buffered.filter(({ id }) => id > after)
    let wake: (() => void) | undefined
    const onEvent = (event: NumberedEvent): void => {
      queue.push(event)
      if (queue.length > MAX_QUEUED) queue.shift()
      wake?.()
    }
    const onAbort = (): void => wake?.()
    this.#listeners.add(onEvent)
    if (options.traffic) this.#trafficListeners.add(onEvent)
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
      this.#trafficListeners.delete(onEvent)
      ended.removeEventListener('abort', onAbort)
    }
  }
}
