/** The result of `work`, or undefined if it throws an `expected` error. */
export function tryOrUndefined<T>(expected: new (...args: never[]) => Error, work: () => T): T | undefined {
  try {
    return work()
  } catch (error) {
    // A test runner may replace the global classes, but Node.js still throws its own.
    if (error instanceof expected || (error as Error | undefined)?.name === expected.name) return undefined
    throw error
  }
}
