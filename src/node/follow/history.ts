/**
 * Determines whether a version descends from an earlier one, as Couchbase's failover log does. A higher sequence number does not
 * prove that, because the author may have been restored from a backup. Pure.
 */
import { type FolderVersion, MAX_RUN_CHECKPOINTS, type RunCheckpoint } from '../../wire/follow-message.ts'

/** The run id (see `RunCheckpoint`) of all versions without a history. */
export const FIRST_RUN_ID = '0000000000000000'

/** Returns the history point of the latest share change that a version contains. */
export function historyPointOf({ history, seq }: FolderVersion): RunCheckpoint {
  return history?.[0] ?? { run: FIRST_RUN_ID, seq }
}

/** Whether a version's history includes the point `earlier`. A version without a history is assumed to include every point. */
export function continuesHistory(
  { history }: Pick<FolderVersion, 'history'>,
  earlier: RunCheckpoint
): boolean {
  return history?.some(({ run, seq }) => run === earlier.run && seq >= earlier.seq) ?? true
}

export function addHistoryPoint(history: readonly RunCheckpoint[], change: RunCheckpoint): RunCheckpoint[] {
  return [change, ...history.filter(({ run }) => run !== change.run)].slice(0, MAX_RUN_CHECKPOINTS)
}
