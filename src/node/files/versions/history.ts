/**
 * Determines whether a folder version descends from an earlier one, as Couchbase's failover log does. A
 * higher sequence number does not prove that, because the author may have been restored from a backup. Pure.
 */
import { type FolderVersion, MAX_RUN_CHECKPOINTS, type RunCheckpoint } from '../../../wire/follow-message.ts'

/** The run id (see `RunCheckpoint`) of all folder versions without a history. */
export const FIRST_RUN_ID = '0000000000000000'

/** Returns the history checkpoint of the latest share change that a folder version contains. */
export function historyPointOf({ history, seq }: FolderVersion): RunCheckpoint {
  return history?.[0] ?? { run: FIRST_RUN_ID, seq }
}

/**
 * Whether a folder version's history includes the checkpoint `earlier`. A version without a history is
 * assumed to include every checkpoint.
 */
export function continuesHistory(
  { history }: Pick<FolderVersion, 'history'>,
  earlier: RunCheckpoint
): boolean {
  return history?.some(({ run, seq }) => run === earlier.run && seq >= earlier.seq) ?? true
}

export function addHistoryPoint(history: readonly RunCheckpoint[], change: RunCheckpoint): RunCheckpoint[] {
  return [change, ...history.filter(({ run }) => run !== change.run)].slice(0, MAX_RUN_CHECKPOINTS)
}
