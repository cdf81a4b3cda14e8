/**
 * The header that identifies the user's terminal, so that row numbers refer to the results shown in that
 * terminal.
 */
import type { IncomingHttpHeaders } from 'node:http'

export const TERMINAL_HEADER = 'p2pnode-terminal'
const MAX_TERMINAL_LENGTH = 64

/**
 * Returns the request's terminal id. Undefined if the header is absent; empty if the client has no terminal.
 */
export function terminalIdOf({ headers }: { headers: IncomingHttpHeaders }): string | undefined {
  const given = headers[TERMINAL_HEADER]
  return typeof given === 'string' ? given.slice(0, MAX_TERMINAL_LENGTH) : undefined
}
