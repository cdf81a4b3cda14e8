/**
 * Explains why the node left out a file, without its advice for the command line.
 */
import type { ShareError } from '../../node/api/api.ts'
import type { Words } from '../words/en.ts'

export function leftOutText({ path, message }: ShareError, { leftOut }: Words): string {
  const [, secret, ignored] = /^it looks like ([^;]+)|^ignored \((.+)\)$/.exec(message) ?? []
  const key = ignored?.startsWith('in ') ? 'listed' : (secret ?? ignored)
  const reason = leftOut.reasons[key ?? ''] ?? (secret === undefined ? undefined : leftOut.secret)
  return reason === undefined ? leftOut.other(path, message) : leftOut.because(path, reason)
}
