/**
 * Reports a download's progress to a caller, who may give up when it has no source. The download continues.
 */
import type { Clock } from '../../base/ports.ts'
import { withReason } from '../../base/reasons.ts'
import type { GetEvent } from '../api/api.ts'
import { NodeError, noSource } from '../api/errors.ts'
import { timeLimit } from '../timing/time-limit.ts'
import { sleep } from '../timing/timers.ts'
import type { DownloadItem } from './download-item.ts'
import type { DownloadView } from './download-view.ts'

/** Interval between checks for a stalled download, ms. */
const STALL_CHECK_MS = 500
/** For another source to be found when the known ones cannot be dialled, ms. */
const CUT_OFF_MS = 3_000

/** @throws NodeError when it has failed, or has had no source for `timeoutMs`; or the reason of `signal` */
export async function* waitFor(
  item: DownloadItem,
  view: DownloadView,
  { timeoutMs, clock, signal }: { timeoutMs?: number; clock: Clock; signal: AbortSignal }
): AsyncGenerator<GetEvent> {
  const since = clock.steadyNow()
  for (let seen: number | undefined; ; ) {
    signal.throwIfAborted()
    const { state } = item
    if (state.status === 'failed') throw failureOf(item)
    if (state.status === 'done')
      return yield { type: 'done', ...view.render(), ...(state.wasThere && { alreadySaved: true }) }
    if (item.changes.count !== seen) {
      seen = item.changes.count
      const isWaiting = item.job?.pool.awaitsPath === true && clock.steadyNow() - since >= CUT_OFF_MS
      const waiting = isWaiting ? `${item.job?.trouble.message}; retrying until the timeout` : undefined
      yield { type: 'progress', ...view.render(), ...(waiting !== undefined && { waiting }) }
      await Promise.race([item.ended, sleep(clock, view.progressMs)])
    } else if (timeoutMs === undefined || (stalledSince(item) === Infinity && item.run === undefined))
      await item.changes.after(seen, signal)
    else {
      using limit = timeLimit(clock, STALL_CHECK_MS, signal)
      await item.changes.after(seen, limit.signal)
    }
    if (timeoutMs === undefined) continue
    const patience = item.job?.pool.isCutOff === true ? Math.min(timeoutMs, CUT_OFF_MS) : timeoutMs
    const stuck = whyStuck(item, view, Math.max(since, stalledSince(item)) + patience <= clock.steadyNow())
    if (stuck !== undefined) throw stuck
  }
}

/** Why it has failed. */
export function failureOf({ state, problem }: DownloadItem): unknown {
  const { message = 'the download has failed', reason } = problem ?? {}
  return (
    ('error' in state && state.error) || new NodeError({ code: 'conflict', message, ...withReason(reason) })
  )
}

/** Why it waits for the disk. */
export function diskFaultOf({ problem }: DownloadItem): NodeError {
  return new NodeError({
    code: 'disk',
    message: problem?.message ?? 'cannot write to disk',
    ...withReason(problem?.reason)
  })
}

/** Waiting for a turn counts towards no timeout. Nor does waiting for a first search, unless its known sources are offline. */
function stalledSince({ isUnresolved, job, state, wait, hasSearched }: DownloadItem): number {
  if (isUnresolved) return -Infinity
  if (state.status === 'searching' || state.status === 'running') return job?.fedAt ?? Infinity
  return wait?.reason === 'no-source' && (hasSearched || wait.peers.length > 0) ? wait.since : Infinity
}

/** Before the first byte, a full disk is reported at once; later there may be room again. */
function whyStuck(item: DownloadItem, view: DownloadView, isLate: boolean): NodeError | undefined {
  const { job, state, record } = item
  if (item.isWaitingForDisk)
    return record.bytesDone === 0 && !('isAway' in state && state.isAway) ? diskFaultOf(item) : undefined
  if (!isLate) return undefined
  if (item.isUnresolved) {
    const message = `${view.render().waitingFor?.[0]?.nickname || record.place?.peer} cannot be reached`
    return new NodeError({ code: 'unreachable', reason: 'peer-unreachable', message })
  }
  return job?.trouble ?? noSource(record.name, 'unreachable', undefined)
}
