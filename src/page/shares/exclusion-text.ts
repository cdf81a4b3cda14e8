/**
 * Explains why the node excluded a file.
 */
import type { ShareError } from '../../node/api/api.ts'
import type { UiStrings } from '../words/en.ts'

export function exclusionText(
  { path, reason, rule = '' }: ShareError,
  { leftOut, causeOf }: UiStrings
): string {
  // A rule from an ignore file has the form `in FILE`.
  const key = reason === 'ignored' && rule.startsWith('in ') ? 'listed' : rule || (reason ?? '')
  const why = leftOut.reasons[key] ?? (reason === 'possible-secret' ? leftOut.secret : undefined)
  return why === undefined ? leftOut.other(path, causeOf(reason ?? '')) : leftOut.because(path, why)
}
