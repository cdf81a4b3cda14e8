/**
 * Explains a download by code that stands still.
 */
import type { GetEvent } from '../api/api.ts'

/** Time without new bytes after which the reason is shown, ms. */
const STALL_MS = 8_000

/** Sets `waiting` on progress events during a stall, and repeats the last one when none arrives. */
export async function* withWaitingReason(events: AsyncIterator<GetEvent>): AsyncGenerator<GetEvent> {
  let last: GetEvent | undefined
  let movedAt = performance.now()
  for (let next = events.next(); ; ) {
    const silence = Promise.withResolvers<undefined>()
    using _ = setTimeout(() => silence.resolve(undefined), STALL_MS / 4)
    const step = await Promise.race([next, silence.promise])
    if (step?.done === true) return
    if (step !== undefined && hasMoved(last, step.value)) movedAt = performance.now()
    last = step?.value ?? last
    const isStalled =
      performance.now() - movedAt >= STALL_MS && (last?.state === 'finding' || last?.state === 'downloading')
    if (isStalled && last?.type === 'progress') yield { ...last, waiting: 'waiting for the sender' }
    else if (step !== undefined) yield step.value
    if (step !== undefined) next = events.next()
  }
}

/** On a slow line only the rate shows the bytes of an unfinished block. */
function hasMoved(before: GetEvent | undefined, now: GetEvent): boolean {
  return now.bytesDone !== before?.bytesDone || now.rate > before.rate
}
