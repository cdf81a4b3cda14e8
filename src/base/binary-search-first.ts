/**
 * Binary search: returns the first index below `length` for which `isWanted` is true, or `length` if there is
 * none. `isWanted` must also be true for all later indexes.
 */
export function binarySearchFirst(length: number, isWanted: (index: number) => boolean): number {
  let low = 0
  let high = length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (isWanted(middle)) high = middle
    else low = middle + 1
  }
  return low
}
