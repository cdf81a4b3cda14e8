/**
 * Explains the wait for the first event of a stream.
 */
const PATIENCE_MS = 3_000

/** Passes `events` through, and calls `explain` once if the first is slow to come. */
export async function* explainSlowStart<Event>(
  events: AsyncIterable<Event>,
  explain: () => void
): AsyncGenerator<Event> {
  using timer = setTimeout(explain, PATIENCE_MS)
  for await (const event of events) {
    clearTimeout(timer)
    yield event
  }
}
