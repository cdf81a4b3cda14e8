/**
 * Virtual time for a whole thread: it stands still while work is pending, and then jumps to the next timer.
 * Reasons: docs/decisions/048-virtual-time.md.
 */
import { setMaxListeners } from 'node:events'
import { setRealTimeout } from '../../adapters/os/background-work.ts'
import { PendingWork } from './pending-work.ts'
import { VirtualClock } from './virtual-clock.ts'
import { installVirtualGlobals } from './virtual-globals.ts'

/** The real interval between checks while a disk or a thread is working, in ms. */
const POLL_MS = 1

export class VirtualTime implements Disposable {
  static current: VirtualTime | undefined

  readonly #clock = new VirtualClock()
  readonly #work = new PendingWork()
  readonly #installed = new DisposableStack()
  readonly #ended = new AbortController()

  static start(): VirtualTime {
    if (VirtualTime.current !== undefined) throw new Error('this process already runs in virtual time')

    const time = new VirtualTime()
    VirtualTime.current = time
    setMaxListeners(0, time.ended)
    time.#installed.use(time.#work).start()
    time.#installed.use(installVirtualGlobals(time.#clock))
    setImmediate(time.#step)
    return time
  }

  /** Aborts when real time has been restored. */
  get ended(): AbortSignal {
    return this.#ended.signal
  }

  get firedTimers(): number {
    return this.#clock.firedTimers
  }

  get pendingTimers(): number {
    return this.#clock.queue.size
  }

  [Symbol.dispose](): void {
    if (this.ended.aborted) return

    VirtualTime.current = undefined
    this.#installed.dispose()
    this.#clock.release()
    this.#ended.abort(new Error('virtual time has ended, because its network has been stopped'))
  }

  readonly #step = (): void => {
    if (this.ended.aborted) return

    const work = this.#work.location()
    if (work === 'event-loop' || (work === undefined && this.#clock.advance())) setImmediate(this.#step)
    // Immediates run after the event loop has delivered the events of file watchers.
    else setRealTimeout(() => setImmediate(this.#step), POLL_MS)
  }
}

/** @throws Error in virtual time, which sockets and other processes cannot follow */
export function refuseInVirtualTime(subject: string): void {
  if (VirtualTime.current !== undefined)
    throw new Error(`${subject} needs real time, because sockets and processes do not support virtual time`)
}
