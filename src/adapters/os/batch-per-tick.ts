/**
 * Combines the calls of one event-loop tick into one batch.
 */
import { setImmediate as yieldTurn } from 'node:timers/promises'

type ResultOf<Item, Result> = (item: Item, index: number) => Result | Promise<Result>

/** @param work - receives the items of a tick, and returns a function that gives the result of each */
export function batchPerTick<Item, Result>(
  work: (items: Item[]) => Promise<ResultOf<Item, Result>>
): (item: Item) => Promise<Result> {
  let batch: { items: Item[]; done: Promise<ResultOf<Item, Result>> } | undefined
  const run = async (items: Item[]): Promise<ResultOf<Item, Result>> => {
    await yieldTurn()
    batch = undefined
    return await work(items)
  }
  return item => {
    const items = batch?.items ?? []
    batch ??= { items, done: run(items) }
    const index = items.push(item) - 1
    return batch.done.then(resultOf => resultOf(item, index))
  }
}
