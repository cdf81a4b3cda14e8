/**
 * Iteration with limited concurrency.
 */

/**
 * Calls `work` for every item, `count` at a time. After a call throws, no new calls start, and running calls
 * are awaited.
 *
 * @throws the first error that `work` threw
 */
export async function forEachLimit<T>(
  items: readonly T[],
  count: number,
  work: (item: T) => Promise<void>
): Promise<void> {
  const iterator = items[Symbol.iterator]()
  let failure: { error: unknown } | undefined
  const next = async (): Promise<void> => {
    for (const item of iterator) {
      if (failure !== undefined) return
      try {
        await work(item)
      } catch (error) {
        failure ??= { error }
      }
    }
  }
  await Promise.all(Array.from({ length: Math.min(count, items.length) }, next))
  if (failure !== undefined) throw failure.error
}
