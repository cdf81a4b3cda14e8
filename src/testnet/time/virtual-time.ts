/**
 * Virtual time for a whole thread: it stands still while work is pending, and then jumps to the next timer.
 * Reasons: docs/decisions/048-virtual-time-replaces-the-process-timers.md.
 */
import { setMaxListeners } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { setRealTimeout } from '../../adapters/os/background-work.ts'
import { fixDateOfSavedFiles } from '../../adapters/os/file-dates.ts'
import { FileEventBarrier } from './file-event-barrier.ts'
import { PendingWork } from './pending-work.ts'
import { ResultOrder } from './result-order.ts'
import { VirtualClock } from './virtual-clock.ts'
import { installVirtualGlobals } from './virtual-globals.ts'

/** The real interval between checks while a disk or a thread is working, in ms. */
const POLL_MS = 1
/**
 * After this many busy turns of the event loop, results are delivered anyway, because a loop may be polling
 * for one.
 */
const MAX_BUSY_TURNS = 1_000

/** A timeout may set another one. */
const MAX_EXPIRY_ROUNDS = 10
const DAY_MS = 86_400_000

export interface ReplayDates {
  start: number
  files: number
}

/**
 * Returns dates that do not depend on the time of day. The disk's times stay real, so the clock starts a day
 * or two later: every file then looks old, however much real time the test has taken.
 */
export function replayDates(): ReplayDates {
  const today = Math.floor(Date.now() / DAY_MS) * DAY_MS
  return { start: today + 2 * DAY_MS, files: today }
}

export class VirtualTime implements Disposable {
  static current: VirtualTime | undefined

  readonly #clock = new VirtualClock()
  readonly #work = new PendingWork()
  readonly #results = new ResultOrder(() => this.#resume())
  readonly #installed = new DisposableStack()
  readonly #ended = new AbortController()
  #fileEvents: FileEventBarrier | undefined
  #poll: NodeJS.Timeout | undefined
  #busyTurns = 0

  /**
   * @param seed - of `Math.random`
   * @param dates - where `Date` starts, and the date of saved files that have none; by default, both are real
   */
  static start(seed = 1, dates?: ReplayDates): VirtualTime {
    if (VirtualTime.current !== undefined) throw new Error('this process already runs in virtual time')

    const time = new VirtualTime()
    VirtualTime.current = time
    setMaxListeners(0, time.ended)
    if (process.platform !== 'linux') time.#fileEvents = time.#installed.use(new FileEventBarrier())
    time.#installed.use(time.#work).start()
    time.#installed.use(time.#results).start()
    time.#installed.use(installVirtualGlobals(time.#clock, seed, dates?.start))
    if (dates !== undefined) time.#installed.use(fixDateOfSavedFiles(dates.files))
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

  /** The number of requests to disks and threads whose results have been put in order. */
  get orderedRequests(): number {
    return this.#results.requestCount
  }

  get pendingTimers(): number {
    return this.#clock.queue.size
  }

  /** Stops the clock until the nodes have been notified of the files that the test has changed. */
  awaitFileEvents(): void {
    if (!this.ended.aborted) this.#fileEvents?.hold()
  }

  /**
   * Runs out the timeouts that stopped nodes have left. They would otherwise fire at a random moment of the
   * next network, with which they share caches and libp2p's locks.
   */
  async expireTimeoutsOfNodes(): Promise<void> {
    for (let round = 0; round < MAX_EXPIRY_ROUNDS && this.#clock.expireTimeoutsOfNodes(); round++)
      await nextTurn()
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
    this.#busyTurns = work === 'event-loop' ? (this.#busyTurns + 1) % MAX_BUSY_TURNS : 0
    if (this.#busyTurns === MAX_BUSY_TURNS - 1) this.#results.deliver()

    const isBusy =
      work === 'event-loop' || (work === undefined && (this.#results.deliver() || this.#clock.advance()))
    if (isBusy) setImmediate(this.#step)
    else this.#poll = setRealTimeout(() => this.#resume(), POLL_MS)
  }

  #resume(): void {
    if (this.#poll === undefined) return

    this.#poll.close()
    this.#poll = undefined
    // Immediates run after the event loop has delivered the events of file watchers.
    setImmediate(this.#step)
  }
}

/** @throws Error in virtual time, which sockets and other processes cannot follow */
export function refuseInVirtualTime(subject: string): void {
  if (VirtualTime.current !== undefined)
    throw new Error(`${subject} needs real time, because sockets and processes do not support virtual time`)
}
