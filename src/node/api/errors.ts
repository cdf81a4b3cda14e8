/**
 * What can go wrong with a request to a node. HTTP statuses and exit codes are mapped from `code` at their edges.
 */
import { type Reason, reasonOf, withReason } from '../../base/reasons.ts'

/** `code` is the category of the error, and `reason` its cause. */
export type NodeFault = Category & { reason?: Reason }

type Category =
  | { code: 'bad-input'; field: string; message: string }
  | { code: 'not-found'; message: string }
  | { code: 'forbidden'; message: string }
  /** `missing`: the paths in a folder that have not arrived. */
  | { code: 'no-source'; message: string; missing?: string[] }
  | { code: 'bad-content'; message: string }
  /** `isLasting`: waiting for the disk does not help, as with a name that is too long for it. `isAway`: it is not mounted, or not responding. */
  | { code: 'disk'; message: string; isLasting?: true; isAway?: true }
  /** `field`: the option that overrides the refusal, or `network` while the node switches networks. */
  | { code: 'conflict'; message: string; field?: string }
  /** It would go later: others take all the room now. */
  | { code: 'busy'; message: string }
  /** Only a part was delivered. */
  | { code: 'incomplete'; message: string }
  | { code: 'unreachable'; message: string }
  | { code: 'stopping'; message: string }

/** Characters of a wrong value that an error repeats. */
const MAX_SHOWN = 200

export class NodeError extends Error {
  override readonly name = 'NodeError'
  readonly fault: NodeFault

  /** A fault without a reason takes that of `options.cause`. */
  constructor(fault: NodeFault, options?: ErrorOptions) {
    super(fault.message, options)
    this.fault = { ...fault, ...withReason(fault.reason ?? reasonOf(options?.cause)) }
  }

  get code(): NodeFault['code'] {
    return this.fault.code
  }

  get reason(): Reason | undefined {
    return this.fault.reason
  }

  /** The input that was refused. */
  get field(): string | undefined {
    return 'field' in this.fault ? this.fault.field : undefined
  }
}

/**
 * @param message - says what would do instead
 * @param why - the reason, or the error that caused this one
 */
export function badInput(field: string, message: string, why?: Reason | Error): NodeError {
  return explained({ code: 'bad-input', field, message }, why)
}

export const badContent = errorWith('bad-content')
export const conflict = errorWith('conflict')
export const forbidden = errorWith('forbidden')
export const notFound = errorWith('not-found')
export const unreachable = errorWith('unreachable')

function errorWith(code: Exclude<NodeFault['code'], 'bad-input'>) {
  return (message: string, why?: Reason | Error): NodeError => explained({ code, message }, why)
}

function explained(fault: Category, why: Reason | Error | undefined): NodeError {
  if (typeof why === 'string') return new NodeError({ ...fault, reason: why })
  return new NodeError(fault, why === undefined ? undefined : { cause: why })
}

/** Names the field, the value that was given and a valid one. */
export function badValue(
  field: string,
  value: string,
  expected: string,
  example: string,
  reason?: Reason
): NodeError {
  const shown = JSON.stringify(value.length > MAX_SHOWN ? `${value.slice(0, MAX_SHOWN)}…` : value)
  return badInput(
    field.replace(/^--/, ''),
    `${field} must be ${expected}, got ${shown}; for example: ${example}`,
    reason
  )
}

export function hasFault(error: unknown, code: NodeFault['code']): error is NodeError {
  return error instanceof NodeError && error.fault.code === code
}

/** The disk takes nothing now, and may do so later: it is full, or away. */
export function isDiskPause(error: unknown): boolean {
  return error instanceof NodeError && error.fault.code === 'disk' && error.fault.isLasting !== true
}

/** Why everything under way ends when the node does. */
export function stoppingError(): NodeError {
  return new NodeError({ code: 'stopping', message: 'the node is stopping' })
}

/**
 * Why a download has no source.
 *
 * - `lied`: what each of them sent was wrong
 * - `refused`: somebody was reached, and does not offer it any more
 * - `not-dialled`: this node is connected with none of them, and may not dial them
 * - `behind-router`: nobody can call any of them, and no relay leads there
 * - `not-at-relay`: this node has a relay, but none of them has a reservation there
 * - `relay-used-up`: the relay between them and us passes on no more today
 * - `random-ports`: they were found through the DHT, but the routers of both sides use random ports
 */
export type NoSourceReason =
  | 'lied'
  | 'refused'
  | 'not-dialled'
  | 'behind-router'
  | 'not-at-relay'
  | 'relay-used-up'
  | 'random-ports'
  | 'unreachable'

const SOURCE_REASONS = {
  refused: 'not-offered',
  'not-dialled': 'dialling-disabled',
  'behind-router': 'behind-routers',
  'not-at-relay': 'not-at-relay',
  'relay-used-up': 'relay-quota-used',
  'random-ports': 'random-ports',
  unreachable: 'sources-unreachable'
} as const

export const RANDOM_PORTS =
  'both sides are behind routers that use random ports, which prevents a direct connection; move one side to another network, or connect both to a node with a public address'

/** @param who - one who has it */
export function noSource(name: string, trouble: NoSourceReason, who = 'somebody'): NodeError {
  if (trouble === 'lied') return badContent(`every source of ${name} sent corrupt data`, 'corrupt-sources')
  const messages = {
    refused: `${name} has changed or is not shared with you; search for it again`,
    'not-dialled': `this node does not dial the peers that have ${name} (for example, because of --no-dial); connect to one of those peers with: p2pnode connect ADDRESS`,
    'behind-router': `${who} has ${name}, but that node and yours are both behind routers that block inbound connections; both must be connected to the same relay (a node with a public address and relaying enabled), or both must be in a group with the Internet option (see: p2pnode doctor)`,
    'not-at-relay': `${who} has ${name}, but cannot be reached through your relay; that node may be offline or use another relay, or the relay may be full`,
    'relay-used-up': `${who} has ${name}, but the relay between you has used up its daily quota; try again later (the quota refills over 24 hours), or ask the owner of the relay to stop it and start it with a larger quota (--relay SIZE); a direct connection has no quota (to set one up, see: p2pnode doctor)`,
    'random-ports': `${who} has ${name}, but ${RANDOM_PORTS}`,
    unreachable: `no source of ${name} could be reached`
  }
  return new NodeError({ code: 'no-source', reason: SOURCE_REASONS[trouble], message: messages[trouble] })
}

export function blockedContent(name: string): NodeError {
  return badInput('target', `${name} is blocked on this node; see: p2pnode blocks`, 'blocked-content')
}

/** Where a file is to be read, and the cid is that of a folder. */
export function notAFileError(cid: string): NodeError {
  const message = `${cid} is a folder, and only files can be read`
  return badInput('target', message)
}

/** Paths spelled out in one message; the rest are counted. */
const MAX_LISTED = 50

export function formatPathList(paths: readonly string[], total = paths.length): string {
  const shown = paths.slice(0, MAX_LISTED)
  return shown.join(', ') + (total > shown.length ? ` and ${total - shown.length} more` : '')
}

/** Part of the message for a name that was not found, when the search had gaps. */
export const INCOMPLETE_SEARCH = ', but not every node could be searched'
