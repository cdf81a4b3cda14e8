/**
 * Errors for an invalid query, whether typed by the user or sent by a peer.
 */
export type QueryFault =
  /** The query has no words and no filters. */
  | { code: 'empty' }
  | { code: 'too-long'; bytes: number; limit: number }
  /** `field` is the name of the filter, and `example` a valid use of it. */
  | { code: 'bad-filter'; field: string; value: string; example: string }

/** An invalid query. Match on `fault.code`, not on the message. */
export class QueryError extends Error {
  override readonly name = 'QueryError'
  readonly fault: QueryFault

  constructor(fault: QueryFault, options?: ErrorOptions) {
    super(describe(fault), options)
    this.fault = fault
  }
}

function describe(fault: QueryFault): string {
  switch (fault.code) {
    case 'empty':
      return 'nothing to search for: enter at least one word or filter, such as: holiday ext:jpg'
    case 'too-long':
      return `the query is too long: ${fault.bytes} bytes (limit: ${fault.limit})`
    case 'bad-filter':
      return `invalid ${fault.field} filter "${fault.value}"; for example: ${fault.example}`
  }
}
