/**
 * Adds a waiting reason to the progress events of a stalled download that was started with a send code.
 */

import type { Clock } from '../../../base/ports.ts'
import type { GetEvent } from '../../api/api.ts'
import { disposableTimer, KEEP_ALIVE } from '../../timing/timers.ts'

/** How long a download must receive nothing before its progress events explain why it is waiting, in ms. */
const STALL_MS = 8_000

/**
 * Sets `waiting` on a stalled download's progress events, and repeats the last event while no new one
 * arrives.
 */
export async function* withWaitingReason(
  clock: Clock,
  events: AsyncIterator<GetEvent>
): AsyncGenerator<GetEvent> {
  let last: GetEvent | undefined
  let progressedAt = clock.timers.uptime()
  for (let next = events.next(); ;) {
    const timeout = Promise.withResolvers<undefined>()
    using _ = disposableTimer(clock.timers.after(STALL_MS / 4, () => timeout.resolve(undefined), KEEP_ALIVE))
    const step = await Promise.race([next, timeout.promise])
    if (step?.done === true) return
    if (step !== undefined && hasProgressed(last, step.value)) progressedAt = clock.timers.uptime()
    last = step?.value ?? last
    const isStalled =
      clock.timers.uptime() - progressedAt >= STALL_MS &&
      (last?.state === 'finding' || last?.state === 'downloading')
    if (isStalled && last?.type === 'progress') yield { ...last, waiting: 'waiting for the sender' }
    else if (step !== undefined) yield step.value
    if (step !== undefined) next = events.next()
  }
}

/**
 * Whether the download has progressed. On a slow connection, only the rate reflects the bytes of an
 * unfinished block.
 */
function hasProgressed(before: GetEvent | undefined, now: GetEvent): boolean {
  return now.bytesDone !== before?.bytesDone || now.rate > before.rate
}
