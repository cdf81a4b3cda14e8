/**
 * Parses an address typed by the user. A single word counts as a host name only if it resolves, because it
 * may be a nickname or a typo.
 */
import { lookup } from 'node:dns/promises'
import { abortable } from '../../base/abort.ts'
import { badValueError } from '../../node/api/errors.ts'
import { EXAMPLE_ADDRESS, parseMultiaddr, withDefaultPort } from '../../node/api/typed-values.ts'

/** @returns a multiaddr @throws NodeError `bad-input` */
export async function parseHostAddress(field: string, text: string, signal: AbortSignal): Promise<string> {
  const address = withDefaultPort(text)
  if (address !== text)
    await abortable(lookup(text.trim()), signal).catch(({ code }) => {
      signal.throwIfAborted()
      throw badValueError(
        field,
        text,
        `HOST:PORT, or a host name that can be resolved (${code})`,
        EXAMPLE_ADDRESS,
        'invalid-address'
      )
    })
  return parseMultiaddr(field, address, EXAMPLE_ADDRESS)
}
