/**
 * Errors of a block source.
 */
export type SourceFault =
  /** The peer violated the protocol; `reason` describes the violation. */
  | { code: 'protocol'; reason: string }
  | { code: 'timeout'; afterMs: number }
  /** The stream or the connection ended, or could not be opened. */
  | { code: 'closed'; reason: string }
  /** This node is not connected to the peer, and is not allowed to dial it. */
  | { code: 'not-dialled'; reason: string }
  /**
   * The peer is unreachable: it cannot be dialled directly, and no relay with remaining quota leads to it.
   */
  | {
      code: 'dial-timeout' | 'behind-router' | 'not-at-relay' | 'relay-used-up' | 'random-ports'
      reason: string
    }

/**
 * Thrown when a source is no longer usable. All its outstanding requests fail with the same error. Match on
 * `fault.code`.
 */
export class SourceError extends Error {
  override readonly name = 'SourceError'
  readonly fault: SourceFault

  constructor(fault: SourceFault, options?: ErrorOptions) {
    super(fault.code === 'timeout' ? `no response within ${fault.afterMs} ms` : fault.reason, options)
    this.fault = fault
  }
}
