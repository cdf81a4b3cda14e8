/** Splits items into lists of at most `size`, and reads only as many as the next list needs. */
export function* batchesOf<Item>(items: Iterable<Item>, size: number): Generator<Item[]> {
  const batch: Item[] = []
  for (const item of items) if (batch.push(item) === size) yield batch.splice(0)
  yield batch
}
