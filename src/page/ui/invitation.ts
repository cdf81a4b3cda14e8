/**
 * An invitation on its way to the Group view. It is a secret, so it is kept in memory and never in the URL.
 */
import { signal } from '@preact/signals'
import { invitationIn } from './invitation-text.ts'
import { go } from './places.ts'

export const pastedInvitation = signal('')

/** Opens Join when the text contains an invitation. @returns whether it does */
export function divertInvitation(typed: string): boolean {
  const link = invitationIn(typed)
  if (link === undefined) return false
  pastedInvitation.value = link
  go('group')
  return true
}
