/**
 * Errors for an invalid query, whether typed by the user or sent by a peer.
 */
export type QueryFault =
  /** The query has no words and no filters. */
  | { code: 'empty' }
  | { code: 'too-long'; bytes: number; limit: number }
  /** `field` is the name of the filter, and `example` a valid use of it. */
  | { code: 'bad-filter'; field: string; value: string; example: string }
  | { code: 'bad-text'; problem: keyof typeof TEXT_PROBLEMS }

const TEXT_PROBLEMS = {
  'no-word': 'text: needs a word to search for, such as: text:finger table',
  excluded:
    '-text: is not supported; to exclude a word from a page, put it after text:, such as: text:chord -finger',
  'too-many-words':
    'a search inside documents takes at most 8 words, or 32 pairs of Chinese, Japanese or Korean characters',
  'single-character':
    'a search inside documents needs another word, or at least two adjacent Chinese, Japanese or Korean characters',
  prefix:
    'a search inside documents takes only one prefix, which needs at least five letters, such as: text:replic*'
}

/** An invalid query. Match on `fault.code`, not on the message. */
export class QueryError extends Error {
  override readonly name = 'QueryError'
  readonly fault: QueryFault

  constructor(fault: QueryFault) {
    super(describe(fault))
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
    case 'bad-text':
      return TEXT_PROBLEMS[fault.problem]
  }
}
