/**
 * A pasted invitation for the join form to pick up. It is a secret, so it is kept in memory and never in the
 * URL.
 */

import { effect, signal } from '@preact/signals'
import { invitationIn, parseReceivedInvitation } from '../../typed/invitation-text.ts'
import { parseQueryOrTarget } from '../../typed/parse-target.ts'
import { fetchContent, isAdmin } from '../api/client.ts'
import { hasSeveralNodes } from '../api/group-nodes.ts'
import { status } from '../api/live.ts'
import { navigate } from './routes.ts'

export const pastedInvitation = signal('')
export const isAddingGroup = signal(false)
/** The invitation that was last received with a one-time code. */
export const invitationOfSpentCode = signal<string | undefined>(undefined)

/**
 * If the text contains an invitation, opens the form for joining.
 * @returns whether it contains one
 */
export function openIfInvitation(typed: string): boolean {
  const { kind, text } = parseQueryOrTarget(typed)
  if (kind !== 'invitation') return false
  openJoinForm(text)
  return true
}

/** @param text - an invitation, or its code */
export function openJoinForm(text: string): void {
  pastedInvitation.value = text

  // The right form depends on the node's group, which is unknown just after the page has loaded.
  effect(function (this: { dispose(): void }) {
    if (status.value === undefined) return

    this.dispose()
    if (isAdmin.value && (hasSeveralNodes.value || status.value.group?.isRemoved === false))
      isAddingGroup.value = true
    else navigate('group')
  })
}

/**
 * Reads the invitation that a founder sends with a code, which spends a one-time code. A file's code fails,
 * and stays unused.
 */
export async function receiveInvitation(code: string, signal: AbortSignal, node?: string): Promise<string> {
  const bytes = await fetchContent({ params: { cid: code }, query: { invitation: true }, signal, node })
  const { link, isSpent } = parseReceivedInvitation(new TextDecoder().decode(bytes))

  const invitation = invitationIn(link) ?? link
  invitationOfSpentCode.value = isSpent ? invitation : undefined
  return invitation
}
