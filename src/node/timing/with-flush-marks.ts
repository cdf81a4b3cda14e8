import type { Clock } from '../../base/ports.ts'
import { disposableTimer } from './timers.ts'

/**
 * Yields `items`, plus an `undefined` flush mark at most `ms` after each item. Items that arrive within that
 * time share one mark.
 */
export async function* withFlushMarks<Item>(
  items: AsyncIterable<Item>,
  clock: Clock,
  ms: number
): AsyncGenerator<Item | undefined> {
  const iterator = items[Symbol.asyncIterator]()
  let flushMark: Promise<undefined> | undefined
  let cancel = (): void => undefined
  using _timer = disposableTimer(() => cancel())
  try {
    for (let next = iterator.next(); ;) {
      const step = await (flushMark ? Promise.race([flushMark, next]) : next)
      if (step?.done) return
      if (step === undefined) flushMark = undefined
      else
        flushMark ??= new Promise(resolve => {
          cancel = clock.timers.after(ms, () => resolve(undefined))
        })
      yield step?.value
      if (step !== undefined) next = iterator.next()
    }
  } finally {
    await iterator.return?.()
  }
}
