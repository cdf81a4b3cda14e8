/**
 * Lists the running transfers of the `send` command, without their secret transfer codes.
 */
import type { OpenSend, SendEvent } from '../api/api.ts'

export class ActiveSends {
  readonly #open = new Map<object, OpenSend>()
  readonly #onChange: () => void

  constructor(onChange: () => void) {
    this.#onChange = onChange
  }

  list(): OpenSend[] {
    return [...this.#open.values()]
  }

  /**
   * Forwards the events of an outgoing transfer, and lists the transfer as active until the events end or
   * `signal` aborts.
   */
  async *track(
    events: AsyncIterable<SendEvent>,
    name: string,
    signal: AbortSignal
  ): AsyncGenerator<SendEvent> {
    const end = (): void => {
      if (this.#open.delete(events)) this.#onChange()
    }
    signal.addEventListener('abort', end)
    try {
      for await (const event of events) {
        if (event.type === 'code') this.#update(events, { name, size: null, state: 'hashing' })
        else if (event.type === 'progress') this.#update(events, event)
        else if (event.type === 'done') end()
        yield event
      }
    } finally {
      signal.removeEventListener('abort', end)
      end()
    }
  }

  #update(key: object, { name, size, state }: OpenSend): void {
    const before = this.#open.get(key)
    this.#open.set(key, { name, size, state })
    if (before?.state !== state) this.#onChange()
  }
}
