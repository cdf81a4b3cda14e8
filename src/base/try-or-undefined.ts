/** The result of `work`, or undefined if it throws an `expected` error. */
export function tryOrUndefined<T>(expected: new (...args: never[]) => Error, work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    if (error instanceof expected) return undefined
    throw error
  }
}
