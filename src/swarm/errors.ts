/**
 * What can go wrong with a source of blocks.
 */
export type SourceFault =
  /** The peer broke the protocol; `reason` says how. */
  | { code: 'protocol'; reason: string }
  | { code: 'timeout'; afterMs: number }
  /** The stream or the connection ended, or could not be opened. */
  | { code: 'closed'; reason: string }
  /** This node is not connected with it, and does not dial it. */
  | { code: 'not-dialled'; reason: string }
  /** Nobody can call it, and no relay leads to it, or none that has quota left. */
  | {
      code: 'dial-timeout' | 'behind-router' | 'not-at-relay' | 'relay-used-up' | 'random-ports'
      reason: string
    }

/** A source that cannot be used any more; every open request to it fails with the same. Match on `fault.code`. */
export class SourceError extends Error {
  override readonly name = 'SourceError'
  readonly fault: SourceFault

  constructor(fault: SourceFault, options?: ErrorOptions) {
    super(fault.code === 'timeout' ? `no response within ${fault.afterMs} ms` : fault.reason, options)
    this.fault = fault
  }
}
