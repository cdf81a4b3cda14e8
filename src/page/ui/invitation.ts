/**
 * An invitation on its way to the Group view. It is a secret, so it is kept in memory and never in the URL.
 */
import { signal } from '@preact/signals'
import { parseText } from '../../typed/parse-target.ts'
import { navigate } from './routes.ts'

export const pastedInvitation = signal('')

/** Opens Join when the text contains an invitation. @returns whether it does */
export function divertInvitation(typed: string): boolean {
  const { kind, text } = parseText(typed)
  if (kind !== 'invitation') return false
  pastedInvitation.value = text
  navigate('group')
  return true
}
