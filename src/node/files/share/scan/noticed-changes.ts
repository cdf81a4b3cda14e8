/**
 * Decides when a share scans the changes that it notices. A folder version needs a moment in which no change
 * is in progress, so changes that are noticed while a version is being prepared wait for the next one.
 */
import type { Clock } from '../../../../base/ports.ts'
import { DelayedTask } from '../../../timing/delayed-task.ts'

/** The maximum wait, in ms. It exceeds the time for which a version waits for a file that is being written. */
const MAX_WAIT_MS = 3_000

export class NoticedChanges {
  readonly #waiting = new Set<string>()
  readonly #scan: DelayedTask

  /** @param scan - starts a scan, which must call `take` */
  constructor(clock: Clock, scan: () => void, onError: (error: unknown) => void) {
    this.#scan = new DelayedTask(clock, () => void (this.#waiting.size > 0 && scan()), onError)
  }

  add(paths: readonly string[]): void {
    for (const path of paths) this.#waiting.add(path)
    if (paths.length > 0) this.#scan.scheduleWithin(MAX_WAIT_MS)
  }

  take(): string[] {
    const paths = [...this.#waiting]
    this.#waiting.clear()
    void this.#scan.cancel()
    return paths
  }

  /** The scan starts in a later tick, so that waiting followers get the version first. */
  onVersionComplete(): void {
    if (this.#waiting.size > 0) this.#scan.scheduleWithin(0)
  }
}
