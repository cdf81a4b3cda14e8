/**
 * Content errors: an invalid cid, link, node or block, or a source file that changed after it was hashed.
 */
import type { Reason } from '../base/reasons.ts'

/**
 * The reason an inner DAG node was rejected. `wrong-hash`, `too-long` and `unexpected` are the sender's
 * fault. With any other flaw the node matches its cid, so no other peer can send a valid one.
 */
export type InvalidNodeReason =
  | 'wrong-hash'
  | 'too-long'
  | 'unexpected'
  | 'not-dag-pb'
  | 'not-unixfs'
  | 'not-a-file'
  | 'a-folder'
  | 'not-a-folder'
  | 'not-this-profile'
  | 'too-many-blocks'
  | 'too-many-entries'

export type ContentFault =
  | { code: 'bad-cid'; text: string; reason: string }
  | { code: 'bad-link'; reason: string }
  | { code: 'missing-key' }
  | { code: 'bad-node'; root: string; flaw: InvalidNodeReason; detail: string }
  | { code: 'bad-block'; root: string; block: number }
  /**
   * The file has changed since it was hashed: its size or timestamps differ, or another file has replaced it.
   */
  | { code: 'changed'; name: string }
  | { code: 'vanished'; name: string }

const REASON_BY_CODE: Partial<Record<ContentFault['code'], Reason>> = {
  'bad-cid': 'invalid-link',
  'bad-link': 'invalid-link',
  'missing-key': 'invalid-link',
  vanished: 'path-missing'
}

/** An error for invalid or changed content. Match on `fault.code`, not on the message. */
export class ContentError extends Error {
  override readonly name = 'ContentError'
  readonly fault: ContentFault
  readonly reason: Reason | undefined

  constructor(fault: ContentFault, options?: ErrorOptions) {
    super(describe(fault), options)
    this.fault = fault
    this.reason = REASON_BY_CODE[fault.code]
  }
}

/** Whether `error` was caused by the peer that sent the data, so that another source may succeed. */
export function isSendersFault(error: unknown): boolean {
  if (!(error instanceof ContentError)) return false
  const { fault } = error
  if (fault.code === 'bad-block') return true
  return fault.code === 'bad-node' && ['wrong-hash', 'too-long', 'unexpected'].includes(fault.flaw)
}

function describe(fault: ContentFault): string {
  switch (fault.code) {
    case 'bad-cid':
      return `${JSON.stringify(fault.text)} is not a content id: ${fault.reason}`
    case 'bad-link':
      return `not a p2p: link: ${fault.reason}`
    case 'missing-key':
      return 'this p2pe: link is incomplete: its key is missing or truncated'
    case 'bad-node':
      return `the metadata of ${fault.root} was refused (${fault.flaw}): ${fault.detail}`
    case 'bad-block':
      return `block ${fault.block} of ${fault.root} does not match its cid`
    case 'changed':
      return `${fault.name} has changed since it was hashed`
    case 'vanished':
      return `${fault.name} no longer exists`
  }
}
