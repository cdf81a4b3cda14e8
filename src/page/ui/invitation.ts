/**
 * A pasted invitation for the Group view to pick up. It is a secret, so it is kept in memory and never in the
 * URL.
 */

import { signal } from '@preact/signals'
import { parseQueryOrTarget } from '../../typed/parse-target.ts'
import { fetchContent } from '../api/client.ts'
import { navigate } from './routes.ts'

export const pastedInvitation = signal('')

/**
 * If the text contains an invitation, opens the Group view so that the user can join.
 * @returns whether it contains one
 */
export function openIfInvitation(typed: string): boolean {
  const { kind, text } = parseQueryOrTarget(typed)
  if (kind !== 'invitation') return false
  pastedInvitation.value = text
  navigate('group')
  return true
}

/**
 * Reads the invitation that a founder sends with a code, which uses the code up. A file's code fails, and
 * stays unused.
 */
export async function receiveInvitation(code: string, signal: AbortSignal): Promise<string> {
  return new TextDecoder().decode(
    await fetchContent({ params: { cid: code }, query: { invitation: true }, signal })
  )
}
