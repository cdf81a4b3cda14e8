/**
 * The cursor of an entry store. A search reads row ids downwards, and then those that were added meanwhile, so that a file which
 * is moved during a search is found at one of its places. Pure.
 */

/** Ids from `floor` up to, and without, `below`. */
export interface IdRange {
  floor: number
  below: number
}

/**
 * Takes one step of a search. @returns the cursor for the next, if there is one
 *
 * @param store.run - changes whenever ids lose their meaning; a cursor of another run starts again
 * @param store.nextId - never decreases within a run
 * @param examine - reads the top of a range, and returns the `below` of what is left of it
 */
export function stepSearch(
  store: { run: string; nextId: number },
  cursor: string | undefined,
  examine: (range: IdRange) => number | undefined
): string | undefined {
  const [, run, ...ids] = /^(\w+):(\d{1,15}):(\d{1,15}):(\d{1,15})$/.exec(cursor ?? '') ?? []
  let [floor = 0, below = store.nextId, top = store.nextId] = run === store.run ? ids.map(Number) : []
  let rest = examine({ floor, below })
  if (rest === undefined && top < store.nextId) {
    floor = top
    top = store.nextId
    rest = examine({ floor, below: top })
  }
  return rest === undefined ? undefined : `${store.run}:${floor}:${rest}:${top}`
}
