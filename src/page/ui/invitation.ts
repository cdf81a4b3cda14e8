/**
 * A pasted invitation for the Group view to pick up. It is a secret, so it is kept in memory and never in the
 * URL.
 */

import { signal } from '@preact/signals'
import { invitationIn, parseReceivedInvitation } from '../../typed/invitation-text.ts'
import { parseQueryOrTarget } from '../../typed/parse-target.ts'
import { fetchContent } from '../api/client.ts'
import { navigate } from './routes.ts'

export const pastedInvitation = signal('')
/** The invitation that was last received with a one-time code. */
export const invitationOfSpentCode = signal<string | undefined>(undefined)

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
 * Reads the invitation that a founder sends with a code, which spends a one-time code. A file's code fails,
 * and stays unused.
 */
export async function receiveInvitation(code: string, signal: AbortSignal): Promise<string> {
  const bytes = await fetchContent({ params: { cid: code }, query: { invitation: true }, signal })
  const { link, isSpent } = parseReceivedInvitation(new TextDecoder().decode(bytes))

  const invitation = invitationIn(link) ?? link
  invitationOfSpentCode.value = isSpent ? invitation : undefined
  return invitation
}
