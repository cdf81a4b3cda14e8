/**
 * Explains why the node excluded a file, without the node's command-line advice.
 */
import type { ShareError } from '../../node/api/api.ts'
import { CLI_COMMAND_PATTERN } from '../ui/commands.ts'
import type { UiStrings } from '../words/en.ts'

export function exclusionText(
  { path, message, reason, rule = '' }: ShareError,
  { leftOut, causeOf }: UiStrings
): string {
  // A rule from an ignore file has the form `in FILE`.
  const key = reason === 'ignored' && rule.startsWith('in ') ? 'listed' : rule || (reason ?? '')
  const why = leftOut.reasons[key] ?? (reason === 'possible-secret' ? leftOut.secret : undefined)
  return why === undefined
    ? leftOut.other(path, CLI_COMMAND_PATTERN.test(message) ? undefined : message, causeOf(reason ?? ''))
    : leftOut.because(path, why)
}
