/**
 * A pasted invitation for the Group view to pick up. It is a secret, so it is kept in memory and never in the URL.
 */
import { signal } from '@preact/signals'
import { parseText } from '../../typed/parse-target.ts'
import { navigate } from './routes.ts'

export const pastedInvitation = signal('')

/** Opens the Group view to join if the text contains an invitation. @returns whether the text contains one */
export function divertInvitation(typed: string): boolean {
  const { kind, text } = parseText(typed)
  if (kind !== 'invitation') return false
  pastedInvitation.value = text
  navigate('group')
  return true
}
