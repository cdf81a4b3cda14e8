/**
 * Validation errors for incoming and outgoing messages.
 */

export interface WireFault {
  code: 'malformed' | 'too-long' | 'too-many' | 'out-of-range' | 'unknown-message'
  /** Name of the field as in the message type; `frame` for the message as a whole. */
  field: string
  /**
   * The limit that was exceeded: bytes with `too-long`, items with `too-many`, the nearest bound with
   * `out-of-range`.
   */
  limit?: number
}

/**
 * Thrown for a message that violates SPEC.md. Codecs throw no other error. Match on `fault.code`, not on the
 * text.
 */
export class WireError extends Error {
  override readonly name = 'WireError'
  readonly fault: WireFault

  constructor(fault: WireFault, options?: ErrorOptions) {
    super(describe(fault), options)
    this.fault = fault
  }
}

function describe({ code, field, limit }: WireFault): string {
  switch (code) {
    case 'malformed':
      return `${field} is malformed`
    case 'too-long':
      return `${field} is longer than ${limit} bytes`
    case 'too-many':
      return `${field} has more than ${limit} items`
    case 'out-of-range':
      return `${field} is out of range${limit === undefined ? '' : `: the limit is ${limit}`}`
    case 'unknown-message':
      return 'unknown message type'
  }
}
