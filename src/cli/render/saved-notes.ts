/**
 * What a finished download did not save under the expected name, and what an update changed.
 */
import type { Download, UpdateReport } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { safe } from './safe-text.ts'

/** Replaced or removed files that are named; the JSON output has all of them. */
const MAX_LISTED = 20

/** One line for each renamed or skipped file. */
export function savedNotes({
  renamed = [],
  skipped = [],
  updated
}: Pick<Download, 'renamed' | 'skipped' | 'updated'>): string[] {
  return [
    ...renamed.map(({ name, path, reason }) =>
      reason === 'exists'
        ? t`${safe(name)} already exists with different content; saved the new one as ${safe(path)}`
        : t`${safe(name)} would be invalid or clash with another name on some systems; saved as ${safe(path)}`
    ),
    ...skipped.map(path =>
      updated === undefined
        ? t`skipped ${safe(path)}: it already exists`
        : t`skipped ${safe(path)}: updates do not change .git or .p2pignore, or write where a symlink or your own file takes the place of a folder`
    ),
    ...(updated === undefined ? [] : updateNotes(updated))
  ]
}

function updateNotes({ replaced, removed, conflicts, trash }: UpdateReport): string[] {
  const changes = [
    ...replaced.map(path => t`replaced ${safe(path)}`),
    ...removed.map(path => t`removed ${safe(path)}`)
  ]
  return [
    ...changes.slice(0, MAX_LISTED),
    ...conflicts.map(path => t`conflict: kept ${safe(path)}, which was changed or created on this machine`),
    changes.length === 0
      ? t`no files were replaced or removed`
      : t`${replaced.length} replaced, ${removed.length} removed; the old files stay in ${safe(trash)} for 30 days`
  ]
}
