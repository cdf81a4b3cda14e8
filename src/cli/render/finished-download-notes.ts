/**
 * Notes for a finished download: files that were renamed or skipped, and the changes made by an update.
 */
import type { Download, UpdateReport } from '../../node/api/api.ts'
import { t } from '../language/language.ts'
import { escapeForTerminal } from './safe-text.ts'

/** The maximum number of replaced, removed or moved files listed; the JSON output includes all of them. */
const MAX_LISTED = 20

/** Returns one line for each renamed or skipped file, and for each pattern that matches nothing. */
export function finishedDownloadNotes({
  renamed = [],
  skipped = [],
  unmatched = [],
  updated,
  changed,
  trash
}: Pick<Download, 'changed' | 'trash' | 'renamed' | 'skipped' | 'unmatched' | 'updated'>): string[] {
  // Omits the renamed files that `get --update` already reports as conflicts.
  const shown = renamed.filter(({ path }) => !updated?.conflicts.some(({ savedAs }) => savedAs === path))
  return [
    ...(changed ? [t`the owner changed this content after you requested it; this is the new version`] : []),
    ...(trash === undefined
      ? []
      : [t`the files that the new version replaced are in ${escapeForTerminal(trash)}`]),
    ...unmatched.map(pattern => t`nothing in the folder matches ${escapeForTerminal(pattern)}`),
    ...shown.map(({ name, path, reason }) =>
      reason === 'exists'
        ? t`${escapeForTerminal(name)} already exists with different content; saved the new one as ${escapeForTerminal(path)}`
        : t`${escapeForTerminal(name)} would be invalid or clash with another name on some systems; saved as ${escapeForTerminal(path)}`
    ),
    ...(updated === undefined
      ? skipped.map(path => t`skipped ${escapeForTerminal(path)}: it already exists`)
      : updateNotes(updated, skipped))
  ]
}

function updateNotes(
  { added, replaced, removed, conflicts, edited = [], moved = [], trash }: UpdateReport,
  skipped: string[]
): string[] {
  const changes = [
    ...replaced.map(path => t`replaced ${escapeForTerminal(path)}`),
    ...removed.map(path => t`removed ${escapeForTerminal(path)}`),
    ...moved.map(({ from, to }) => t`moved ${escapeForTerminal(from)} to ${escapeForTerminal(to)}`)
  ]
  const lines = [
    ...changes.slice(0, MAX_LISTED),
    ...(changes.length > MAX_LISTED ? [t`and ${changes.length - MAX_LISTED} more files`] : []),
    ...skipped.map(path =>
      /[\\/]\.(git|p2pignore(\.txt)?|p2pnode-trash)([\\/]|$)/i.test(path)
        ? t`skipped ${escapeForTerminal(path)}: updates do not change .git, .p2pignore or the trash`
        : t`skipped ${escapeForTerminal(path)}: a symlink or a local file exists where its folder should be`
    ),
    ...edited.map(
      path => t`kept your edited ${escapeForTerminal(path)}; the update does not change this file`
    ),
    ...conflicts.map(({ path, savedAs }) =>
      savedAs === null
        ? t`conflict: kept the local ${escapeForTerminal(path)}; the new version of the folder no longer contains this file`
        : t`conflict: kept the local ${escapeForTerminal(path)}; the new version is saved as ${escapeForTerminal(savedAs)}`
    )
  ]
  if (lines.length === 0 && added === 0) return [t`already up to date`]
  const counts = [t`${added} added, ${replaced.length} replaced, ${removed.length} removed`]
  if (moved.length > 0) counts.push(t`${moved.length} moved`)
  if (conflicts.length > 0) counts.push(t`${conflicts.length} in conflict`)
  lines.push(counts.join(', '))
  return replaced.length + removed.length === 0
    ? lines
    : [...lines, t`old files are kept in ${escapeForTerminal(trash)} for up to 30 days`]
}
