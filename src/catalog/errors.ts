/**
 * What can be wrong with a query that somebody typed, or that a peer sent.
 */
export type QueryFault =
  /** Nothing to look for: no word and no filter. */
  | { code: 'empty' }
  | { code: 'too-long'; bytes: number; limit: number }
  /** `field`: name of the filter. `example`: one that would do. */
  | { code: 'bad-filter'; field: string; value: string; example: string }

/** A query that cannot be asked. Match on `fault.code`, not on the text. */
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
