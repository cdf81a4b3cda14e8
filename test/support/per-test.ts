/**
 * Disposes of the resources that a test opens.
 */

export interface PerTest {
  /** Registers a resource for disposal after the test, in reverse order of registration. */
  use<T extends AsyncDisposable>(resource: T): T
}

/**
 * Sets up per-test cleanup, and must be called in `describe`. Unlike `await using`, it also cleans up after a
 * test that timed out and never returns, whose leftover process would keep the test run from exiting.
 */
export function perTest(): PerTest {
  let stack = new AsyncDisposableStack()
  afterEach(async () => {
    const used = stack
    stack = new AsyncDisposableStack()
    await used.disposeAsync()
  })
  return { use: resource => stack.use(resource) }
}
