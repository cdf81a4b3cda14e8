/**
 * Builds the result of a folder download: its files, the renamed files, and the error for any missing files.
 */

import { basename, join, posix } from 'node:path'
import { isTransient, reasonOf } from '../../../../base/reasons.ts'
import type { UpdateReport } from '../../../api/api.ts'
import { isTemporaryDiskError, NodeError } from '../../../api/errors.ts'
import { unescapeSourcePath } from '../../downloaded-files/downloaded-file-index.ts'
import type { DownloadedFolder } from '../download-ports.ts'
import { renamedFilesIn } from '../finished-result.ts'
import type { JobPorts } from '../job-ports.ts'
import type { FolderPlan } from './folder-plan.ts'

/** The maximum number of renamed files listed in the record of a follow's update. */
const MAX_LISTED = 1_000

/** Returns the result of a folder download. Also creates the empty folders. */
export async function resultOf(
  plan: FolderPlan,
  { files, downloadedFiles }: JobPorts,
  signal: AbortSignal
): Promise<DownloadedFolder> {
  const { path, folders, nodes, updater } = plan
  const { copy } = updater
  const renamed = renamedFilesIn(copy, downloadedFiles, copy.follow && MAX_LISTED)
  for (const { source, path } of updater.numberedFiles())
    renamed.push({ name: unescapeSourcePath(source), path, reason: 'exists' })

  for (const folder of folders.filter(({ isEmpty }) => isEmpty)) {
    if (await updater.isProtected(folder.path)) continue
    signal.throwIfAborted()
    const opened = await files.openFolder(join(path, folder.path))
    if (basename(opened.path) !== posix.basename(folder.path))
      renamed.push({ name: unescapeSourcePath(folder.source), path: opened.path, reason: 'exists' })
  }

  return {
    path,
    files: updater.files(),
    isAllFound: plan.files.length + updater.skippedPaths().length === 0 && plan.there.length > 0,
    nodes,
    renamed: [...new Map(renamed.map(each => [each.name, each])).values()],
    skipped: updater.skippedPaths(),
    updated: updater.report(),
    trash: await updater.trashFolderIfUsed(),
    failure: withChangeCounts(failureOf(plan), copy.follow ? undefined : updater.report())
  }
}

/**
 * Adds the number of changed files to the error, because a failed update prints no report, and the retry's
 * report omits those changes.
 */
function withChangeCounts(
  failure: NodeError | undefined,
  report: UpdateReport | undefined
): NodeError | undefined {
  if (failure === undefined || report === undefined) return failure

  const { replaced, removed, trash } = report
  if (replaced.length + removed.length === 0) return failure

  const message = `${failure.message} (files changed so far: ${replaced.length} replaced, ${removed.length} removed; the old files are in ${trash})`
  return new NodeError({ ...failure.fault, message }, { cause: failure })
}

/**
 * Returns the error to report for the run, if any. A full or unavailable disk, or a transient error, pauses the
 * download, which then resumes by itself. Any other error in a single file fails the download.
 */
export function failureOf(plan: FolderPlan): NodeError | undefined {
  const all = plan.updater.failures()
  const { confirmation } = plan.updater
  const passing = all.find(isUnavailableError) ?? all.find(error => reasonOf(error) === 'disk-full')
  const first =
    passing ??
    confirmation ??
    all.find(error => isTemporaryDiskError(error) && isTransient(error)) ??
    all.find(error => !isLostFileError(error)) ??
    all[0]

  if (first === confirmation) return confirmation
  if (!(first instanceof NodeError)) throw first

  const isLasting = first.fault.code === 'disk' && first !== passing && !isTransient(first)
  return multiFileError(
    plan,
    isLasting ? new NodeError({ ...first.fault, isLasting }, { cause: first }) : first,
    all.length
  )
}

/** @param first - the error of one of the `count` failed files */
export function multiFileError(plan: FolderPlan | undefined, first: NodeError, count: number): NodeError {
  const total = plan === undefined ? 0 : plan.files.length + plan.there.length + plan.unread.length
  if (total < 2) return first

  const message = `${count} of ${total} files could not be downloaded: ${first.message}`
  return new NodeError({ ...first.fault, message }, { cause: first })
}

export const isUnavailableError = (error: unknown): boolean =>
  error instanceof NodeError && 'isAway' in error.fault

export const isLostFileError = (error: unknown): boolean => reasonOf(error) === 'sent-file-changed'
