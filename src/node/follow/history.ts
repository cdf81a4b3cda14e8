/**
 * Whether an author knew an earlier version, as in Couchbase's failover log. A higher number does not show that: the author may
 * have been restored from a backup. Pure.
 */
import { type FolderVersion, type HistoryPoint, MAX_RUNS } from '../../wire/follow-message.ts'

/** The run to which all versions without a history belong. */
export const FIRST_RUN = '0000000000000000'

/** The change of the share that a version shows. */
export function historyPointOf({ history, seq }: FolderVersion): HistoryPoint {
  return history?.[0] ?? { run: FIRST_RUN, seq }
}

/** A version without a history is taken to continue everything. */
export function continuesHistory(
  { history }: Pick<FolderVersion, 'history'>,
  earlier: HistoryPoint
): boolean {
  return history?.some(({ run, seq }) => run === earlier.run && seq >= earlier.seq) ?? true
}

export function withChange(history: readonly HistoryPoint[], change: HistoryPoint): HistoryPoint[] {
  return [change, ...history.filter(({ run }) => run !== change.run)].slice(0, MAX_RUNS)
}
