/**
 * Streamed responses: server-sent events, and long JSON lists.
 *
 * Both are pull-based: nothing is requested from the node until the client has consumed what was sent. Format
 * of the events: HTML Living Standard, section 9.2.
 */
import { Readable } from 'node:stream'
import { FIRST_EVENT_WAIT_MS } from './constants.ts'
import { errorBody } from './errors.ts'

/** One event: `data` is sent as JSON, its `type` is the event's name. */
export interface ServerSentEvent {
  id?: number
  data: { type: string } & object
}

const CHUNK_BYTES = 64 * 1024
const ENTRIES_PER_CHUNK = 256

/**
 * Returns a body of server-sent events. Unless `signal` has aborted, an error in `events` ends the stream
 * with two events: `failed`, then `error`, which a browser's EventSource cannot distinguish from a lost
 * connection. A client that closes the source on `failed` never receives `error`.
 *
 * @param heartbeatMs - idle time after which a comment is sent
 */
export function eventStream(
  events: AsyncIterator<ServerSentEvent>,
  { signal, heartbeatMs }: { signal: AbortSignal; heartbeatMs: number }
): Readable {
  async function* frames(): AsyncGenerator<string> {
    // Flushes the headers, however long the first event takes.
    yield ': p2pnode\n\n'
    try {
      for (let next = events.next(); ;) {
        const step = await withIdleTimeout(next, heartbeatMs)
        if (step === 'silence') {
          yield ': still here\n\n'
          continue
        }
        if (step.done === true) return
        yield frame(step.value)
        next = events.next()
      }
    } catch (error) {
      const data = errorBody(error)
      if (!signal.aborted) yield frame({ data }, 'failed') + frame({ data })
    } finally {
      await events.return?.()
    }
  }
  return Readable.from(frames(), { objectMode: false, highWaterMark: CHUNK_BYTES })
}

/**
 * Returns a body of the form `{"<name>":[…]}`, written as the items arrive. An error truncates the body, so
 * that it is not valid JSON.
 */
export function listStream<T>(name: string, items: AsyncIterator<T>, summary: object = {}): Readable {
  async function* parts(): AsyncGenerator<string> {
    let text = `{${JSON.stringify(name)}:[`
    let count = 0
    try {
      for (let step = await items.next(); step.done !== true; step = await items.next()) {
        text += count++ === 0 ? JSON.stringify(step.value) : `,${JSON.stringify(step.value)}`
        if (count % ENTRIES_PER_CHUNK > 0) continue
        yield text
        text = ''
      }
    } finally {
      await items.return?.()
    }
    const rest = JSON.stringify(summary).slice(1)
    yield `${text}]${rest === '}' ? '' : ','}${rest}`
  }
  return Readable.from(parts(), { objectMode: false, highWaterMark: CHUNK_BYTES })
}

/**
 * Requests the first item and waits briefly for it, so that an immediate error is thrown here, before an HTTP
 * status is sent.
 */
export async function prefetchFirst<T>(items: AsyncIterable<T>): Promise<AsyncIterator<T>> {
  const iterator = items[Symbol.asyncIterator]()
  const first = iterator.next()
  await withIdleTimeout(first, FIRST_EVENT_WAIT_MS)
  let pending: typeof first | undefined = first
  return {
    next: () => {
      const step = pending ?? iterator.next()
      pending = undefined
      return step
    },
    return: async () => (await iterator.return?.()) ?? { done: true, value: undefined }
  }
}

async function withIdleTimeout<T>(promise: Promise<T>, ms: number): Promise<T | 'silence'> {
  const silence = Promise.withResolvers<'silence'>()
  using _timer = setTimeout(silence.resolve, ms, 'silence').unref()
  return await Promise.race([promise, silence.promise])
}

function frame({ id, data }: ServerSentEvent, name = data.type): string {
  return `${id === undefined ? '' : `id: ${id}\n`}event: ${name}\ndata: ${JSON.stringify(data)}\n\n`
}
