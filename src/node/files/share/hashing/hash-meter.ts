/**
 * Measures the hashing rate of a share, and estimates the remaining time.
 */
import { RateMeter } from '../../../../swarm/index.ts'
import type { HashProgress } from '../../../api/api.ts'

export class HashMeter {
  readonly #uptime: () => number
  readonly #files: RateMeter
  readonly #bytes: RateMeter
  /** The bytes hashed so far of unfinished files. */
  #partialBytes = 0

  /** @param uptime - returns a monotonic time in ms */
  constructor(uptime: () => number) {
    this.#uptime = uptime
    this.#files = new RateMeter(uptime())
    this.#bytes = new RateMeter(uptime())
  }

  /** Records that part of a file was hashed. */
  add(bytes: number): void {
    this.#bytes.add(bytes, this.#uptime())
    this.#partialBytes += bytes
  }

  /**
   * Records that a file has finished, successfully or not. `bytes` is the total that was passed to `add` for
   * it.
   */
  finishFile(bytes: number): void {
    this.#files.add(1, this.#uptime())
    this.#partialBytes -= bytes
  }

  /** Returns the hashing progress. `done` counts only completely hashed files. */
  progress(total: { files: number; bytes: number }, done: { files: number; bytes: number }): HashProgress {
    const now = this.#uptime()
    const bytesDone = Math.min(total.bytes, done.bytes + this.#partialBytes)
    const filesPerS = this.#files.rate(now)
    const bytesPerS = this.#bytes.rate(now)
    const estimates = [secondsFor(total.bytes - bytesDone, bytesPerS)]
    // Files per second stays at zero for minutes while a large file is hashed, but predicts the remaining
    // time of many small files better than bytes per second.
    if (filesPerS > 0) estimates.push(secondsFor(total.files - done.files, filesPerS))
    const etaS = Math.max(...estimates)
    return {
      bytesDone,
      filesPerS: Math.round(filesPerS * 10) / 10,
      bytesPerS: Math.round(bytesPerS),
      etaS: Number.isFinite(etaS) ? Math.ceil(etaS) : null
    }
  }
}

function secondsFor(remaining: number, rate: number): number {
  return remaining <= 0 ? 0 : remaining / rate
}
