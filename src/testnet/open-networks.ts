/**
 * The test networks that are open in this thread.
 */

export interface OpenNetwork extends AsyncDisposable {
  /** Describes what the test has broken, such as `cut links: 0-1`. */
  faults(): string[]
}

export const openNetworks = new Set<OpenNetwork>()

/** Returns the faults of all open networks, to be appended to the message of a timeout. */
export function faultSuffix(): string {
  const faults = [...openNetworks].flatMap(network => network.faults())
  return faults.length === 0 ? '' : ` (${faults.join('; ')})`
}
