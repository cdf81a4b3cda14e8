import type { Clock } from '../../base/ports.ts'
import { disposableTimer } from './timers.ts'

/** The same items, and `undefined` at most `ms` after each. Items that arrive within that time share one. */
export async function* withFlushMarks<Item>(
  items: AsyncIterable<Item>,
  clock: Clock,
  ms: number
): AsyncGenerator<Item | undefined> {
  const iterator = items[Symbol.asyncIterator]()
  let pause: Promise<undefined> | undefined
  let cancel = (): void => undefined
  using _timer = disposableTimer(() => cancel())
  try {
    for (let next = iterator.next(); ; ) {
      const step = await (pause ? Promise.race([pause, next]) : next)
      if (step?.done) return
      if (step === undefined) pause = undefined
      else
        pause ??= new Promise(resolve => {
          cancel = clock.timers.after(ms, () => resolve(undefined))
        })
      yield step?.value
      if (step !== undefined) next = iterator.next()
    }
  } finally {
    await iterator.return?.()
  }
}
