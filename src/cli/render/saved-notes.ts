/**
 * What a finished download did not save under the expected name.
 */
import type { Download } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { safe } from './safe-text.ts'

/** One line for each renamed or skipped file. */
export function savedNotes({ renamed = [], skipped = [] }: Pick<Download, 'renamed' | 'skipped'>): string[] {
  return [
    ...renamed.map(({ name, path, reason }) =>
      reason === 'exists'
        ? t`${safe(name)} already exists with different content; saved the new one as ${safe(path)}`
        : t`${safe(name)} would be invalid or clash with another name on some systems; saved as ${safe(path)}`
    ),
    ...skipped.map(path => t`skipped ${safe(path)}: it already exists`)
  ]
}
