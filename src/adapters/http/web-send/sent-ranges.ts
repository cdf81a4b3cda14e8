/**
 * The bytes of a file that one browser was sent. Download managers request ranges in any order.
 */
import type { ByteRange } from '../byte-range.ts'

/** Disjoint ranges that are remembered; further ones are not counted. */
const MAX_RANGES = 256

export class SentRanges {
  #ranges: ByteRange[] = []

  get bytes(): number {
    return this.#ranges.reduce((sum, { start, end }) => sum + end - start, 0)
  }

  add(added: ByteRange): void {
    const merged = { ...added }
    const apart: ByteRange[] = []
    for (const range of this.#ranges) {
      if (range.end < added.start || added.end < range.start) apart.push(range)
      else {
        merged.start = Math.min(merged.start, range.start)
        merged.end = Math.max(merged.end, range.end)
      }
    }
    if (apart.length < MAX_RANGES) this.#ranges = [...apart, merged]
  }
}
