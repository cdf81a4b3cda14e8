/**
 * Multi-object responses: streams that last while the client listens, and the single JSON objects that
 * replace them for clients that do not accept streams.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Download, GetEvent, Hit, NumberedEvent, SearchEvent } from '../../node/api/api.ts'
import { sortDeniedLast } from '../../node/network/search/hit-order.ts'
import type { Entry } from '../../wire/entry.ts'
import { HttpError } from './errors.ts'
import { eventStream, listStream, prefetchFirst, type ServerSentEvent } from './sse.ts'

export type SearchDoneEvent = Extract<SearchEvent, { type: 'done' }>

export interface SearchResult {
  hits: Hit[]
  updated?: Hit[]
  done: SearchDoneEvent
}

/**
 * Sends streamed responses, and stops each when the server closes, the client disconnects or its source ends.
 */
export class StreamedResponses {
  /** Aborts when the server closes. */
  readonly closing: AbortSignal
  readonly #heartbeatMs: number
  readonly #controllers = new WeakMap<FastifyReply, AbortController>()

  constructor(closing: AbortSignal, heartbeatMs: number) {
    this.closing = closing
    this.#heartbeatMs = heartbeatMs
  }

  /** Returns a signal that aborts when the response is closed or the server closes. */
  abortSignalFor(reply: FastifyReply): AbortSignal {
    const controller = this.#controllers.get(reply) ?? new AbortController()
    this.#controllers.set(reply, controller)
    reply.raw.once('close', () => controller.abort())
    return AbortSignal.any([controller.signal, this.closing])
  }

  /**
   * Stops a response immediately. An event stream ends normally; any other response is aborted, so that it
   * cannot be mistaken for a complete one.
   */
  interrupt(reply: FastifyReply): void {
    this.#controllers.get(reply)?.abort(new HttpError('not-authorised', 'this session has ended'))
    if (!String(reply.getHeader('content-type')).startsWith('text/event-stream')) reply.raw.destroy()
  }

  /**
   * Sends an event stream.
   * @throws an error that `events` throws immediately; later errors become the last event
   */
  async sendEvents(
    reply: FastifyReply,
    signal: AbortSignal,
    events: AsyncIterable<ServerSentEvent>
  ): Promise<FastifyReply> {
    const body = eventStream(await prefetchFirst(events), { signal, heartbeatMs: this.#heartbeatMs })
    return reply
      .code(200)
      .header('content-type', 'text/event-stream; charset=utf-8')
      .header('cache-control', 'no-store')
      .header('x-accel-buffering', 'no')
      .header('connection', 'close')
      .send(body)
  }

  /** Streams the events of a call that runs for as long as the client listens. */
  stream(
    reply: FastifyReply,
    call: (signal: AbortSignal) => AsyncIterable<{ type: string }>
  ): Promise<FastifyReply> {
    const signal = this.abortSignalFor(reply)
    return this.sendEvents(reply, signal, asEvents(call(signal)))
  }

  /** Streams a JSON list. @param summary - further fields, which are read after the last item */
  async sendList<T>(
    reply: FastifyReply,
    name: string,
    items: AsyncIterable<T>,
    summary?: object
  ): Promise<FastifyReply> {
    const body = listStream(name, await prefetchFirst(items), summary)
    return reply.code(200).header('content-type', 'application/json; charset=utf-8').send(body)
  }
}

/**
 * Whether the client accepts an event stream. The same URL responds with events or with one object, depending
 * on that.
 */
export function acceptsEventStream(request: FastifyRequest): boolean {
  return (request.headers.accept ?? '').includes('text/event-stream')
}

/** Collects a search into one object, with every hit once, in its latest state. */
export async function collectSearch(events: AsyncIterable<SearchEvent>): Promise<SearchResult> {
  const hits = new Map<number, Hit>()
  const updated = new Map<number, Hit>()
  for await (const event of events) {
    if (event.type === 'done')
      return {
        hits: sortDeniedLast(hits.values()),
        ...(updated.size > 0 && { updated: [...updated.values()] }),
        done: event
      }
    const { type, ...hit } = event
    const rows = type === 'hit' || hits.has(hit.row) ? hits : updated
    rows.set(hit.row, hit)
  }
  throw new Error('the search ended unexpectedly')
}

/**
 * Returns the first state of a download, which then continues without a listener.
 *
 * @throws errors that prevent it from starting; later errors are reported in `Download.error`
 */
export async function startDownload(events: AsyncIterable<GetEvent>): Promise<Download> {
  const iterator = events[Symbol.asyncIterator]()
  const first = await iterator.next()
  if (first.done === true) throw new Error('the download ended unexpectedly')
  const { type: _, ...download } = first.value
  const drain = async () => {
    while ((await iterator.next()).done !== true);
  }
  // A later failure of the download is ignored here, because the list of downloads reports it.
  drain().catch(() => undefined)
  return download
}

async function* asEvents<T extends { type: string }>(
  events: AsyncIterable<T>
): AsyncGenerator<ServerSentEvent> {
  for await (const data of events) yield { data }
}

/**
 * Converts the node's events to server-sent events with ids for Last-Event-ID, and adds the time `at` to each
 * event's fields.
 */
export async function* withEventIds(events: AsyncIterable<NumberedEvent>): AsyncGenerator<ServerSentEvent> {
  for await (const { id, at, event } of events) {
    const data = { ...event, at }
    yield { id, data }
  }
}

/** Yields the entries as `entry` events, followed by a `done` event with their count. */
export async function* asEntryEvents(
  entries: AsyncIterable<Entry>,
  summary?: object
): AsyncGenerator<ServerSentEvent> {
  let count = 0
  for await (const entry of entries) {
    count++
    const data = { type: 'entry', ...entry }
    yield { data }
  }
  const done = { type: 'done', entries: count, ...summary }
  yield { data: done }
}

export async function* asAsyncIterable<T>(items: Iterable<T>): AsyncGenerator<T> {
  yield* items
}
