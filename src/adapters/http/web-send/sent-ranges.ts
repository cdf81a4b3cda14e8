/**
 * Tracks which bytes of a file have been sent to one browser. Download managers request ranges in any order.
 */
import type { ByteRange } from '../byte-range.ts'

/** The maximum number of disjoint ranges that are tracked. Further ranges are not counted. */
const MAX_RANGES = 256

export class SentRanges {
  #ranges: ByteRange[] = []

  get bytes(): number {
    return this.#ranges.reduce((sum, { start, end }) => sum + end - start, 0)
  }

  add(added: ByteRange): void {
    const merged = { ...added }
    const disjoint: ByteRange[] = []
    for (const range of this.#ranges) {
      if (range.end < added.start || added.end < range.start) disjoint.push(range)
      else {
        merged.start = Math.min(merged.start, range.start)
        merged.end = Math.max(merged.end, range.end)
      }
    }
    if (disjoint.length < MAX_RANGES) this.#ranges = [...disjoint, merged]
  }
}
