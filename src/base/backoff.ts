/**
 * Exponential backoff: `firstMs` for attempt 0, then twice as long for each further attempt, up to `maxMs`.
 */
export function backoffMs(attempt: number, firstMs: number, maxMs: number): number {
  return Math.min(maxMs, firstMs * 2 ** attempt)
}
