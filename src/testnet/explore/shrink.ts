/**
 * Delta debugging: removes ever smaller runs of items from a list, as long as it still fails. Pure.
 */

export interface Shrunk<Item> {
  items: readonly Item[]
  runs: number
  /** False if `maxRuns` ended the search. Otherwise, no single item can be removed. */
  isMinimal: boolean
}

/** @param fails - is called once at most for equal lists; the last list that fails is the result */
export async function shrink<Item>(
  failing: readonly Item[],
  fails: (candidate: readonly Item[]) => Promise<boolean>,
  maxRuns: number
): Promise<Shrunk<Item>> {
  const passing = new Set<string>()
  let items = failing
  let runs = 0

  for (let size = items.length; items.length > 0; size = Math.ceil(Math.min(size, items.length) / 2)) {
    const lengthBefore = items.length

    for (let end = items.length; end > 0; end -= size) {
      const candidate = [...items.slice(0, Math.max(0, end - size)), ...items.slice(end)]
      const key = JSON.stringify(candidate)
      if (passing.has(key)) continue
      if (runs === maxRuns) return { items, runs, isMinimal: false }

      runs++
      if (await fails(candidate)) items = candidate
      else passing.add(key)
    }

    if (size === 1 && items.length === lengthBefore) break
  }
  return { items, runs, isMinimal: true }
}
