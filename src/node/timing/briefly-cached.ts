/** Calls `compute` again only when its last result is `maxAgeMs` old. */
export function brieflyCached<T>(maxAgeMs: number, compute: () => T): () => T {
  let last: { at: number; value: T } | undefined
  return () => {
    const now = performance.now()
    if (last === undefined || now - last.at >= maxAgeMs) last = { at: now, value: compute() }
    return last.value
  }
}
