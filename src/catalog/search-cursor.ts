/**
 * The search cursor of an entry store. A search reads row ids in descending order, then the rows added in the
 * meantime, so a file that is moved during a search is found under its old or new path. Pure.
 */

/** The ids from `floor` (inclusive) to `below` (exclusive). */
export interface IdRange {
  floor: number
  below: number
}

/**
 * Runs one step of a search. Returns the cursor for the next step, or undefined if the search is complete.
 *
 * @param store.run - changes whenever row ids are invalidated; a cursor with a different `run` value restarts
 * the search
 * @param store.nextId - never decreases while `store.run` is unchanged
 * @param examine - reads the highest ids of a range, and returns the `below` of the unread remainder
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
