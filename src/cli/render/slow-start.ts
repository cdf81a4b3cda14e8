/**
 * Explains the wait for the first event of a stream.
 */
const EXPLAIN_AFTER_MS = 3_000

/** Passes `events` through, and calls `explain` once if the first event is slow to arrive. */
export async function* explainSlowStart<Event>(
  events: AsyncIterable<Event>,
  explain: () => void
): AsyncGenerator<Event> {
  using timer = setTimeout(explain, EXPLAIN_AFTER_MS)
  for await (const event of events) {
    clearTimeout(timer)
    yield event
  }
}
