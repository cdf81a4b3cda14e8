/**
 * When to ask and when to answer on one link, by RFC 6762. Pure.
 */

import { backoffMs } from '../../../base/backoff.ts'
import type { Random } from '../../../base/ports.ts'

/** Pause after the first question, ms. Each is twice as long as the one before (section 5.2). */
const FIRST_PAUSE_MS = 1_000
const LONGEST_PAUSE_MS = 60 * 60_000
/** The pause is no longer than this within the first minute, ms. */
const FREQUENT_PAUSE_MS = 64_000
/** What many may send at the same time waits for a random part of this, ms (sections 5.2 and 6). */
const DELAY_MS: Range = [20, 120]
/** The same where the asker goes on to say whom it knows (section 7.2). */
const UNFINISHED_DELAY_MS: Range = [400, 500]
/** Between two answers, ms (section 6). */
const ANSWER_PAUSE_MS = 1_000

type Range = readonly [from: number, to: number]

/** What somebody sent who looks for nodes. */
export interface MdnsQuestion {
  /** Its address. */
  from: string
  /** False: it only goes on to say whom it knows. */
  isQuestion: boolean
  isUnfinished: boolean
  /** It has our answer, with half of its life left at least. */
  knowsUs: boolean
}

export class MdnsSchedule {
  readonly #random: Random
  #askAt = 0
  /** Questions since the last restart. */
  #asked = 0
  #answerAt = Number.POSITIVE_INFINITY
  #answeredAt = Number.NEGATIVE_INFINITY
  /** Questions that wait for the next answer, by their sender: nodes of one machine have the same. */
  readonly #open = new Map<string, number>()

  constructor(random: Random, now: number) {
    this.#random = random
    this.restart(now)
  }

  /** The network has changed: asks as if for the first time. */
  restart(now: number): void {
    this.#askAt = now + this.#within(DELAY_MS)
    this.#asked = 0
  }

  /** Nobody is left whom it found: asks anew, unless it has begun to within the last minute. Says whether it does. */
  startOver(now: number): boolean {
    if (this.#pauseMs <= FREQUENT_PAUSE_MS) return false
    this.restart(now)
    return true
  }

  get #pauseMs(): number {
    return backoffMs(this.#asked, FIRST_PAUSE_MS, LONGEST_PAUSE_MS)
  }

  /** When `take` has something to do, ms. */
  get nextAt(): number {
    return Math.min(this.#askAt, this.#answerAt)
  }

  /** What is to be sent now. */
  take(now: number): { asks: boolean; answers: boolean } {
    const asks = now >= this.#askAt
    if (asks) {
      this.#askAt = now + this.#pauseMs
      this.#asked++
    }
    const answers = now >= this.#answerAt
    if (answers) {
      this.#answeredAt = now
      this.#answerAt = Number.POSITIVE_INFINITY
      this.#open.clear()
    }
    return { asks, answers }
  }

  onQuestion({ from, isQuestion, isUnfinished, knowsUs }: MdnsQuestion, now: number): void {
    if (isQuestion && !knowsUs) {
      const at = now + this.#within(isUnfinished ? UNFINISHED_DELAY_MS : DELAY_MS)
      this.#answerAt = Math.min(this.#answerAt, Math.max(at, this.#answeredAt + ANSWER_PAUSE_MS))
      this.#open.set(from, (this.#open.get(from) ?? 0) + 1)
    } else if (!isQuestion && knowsUs) {
      const left = (this.#open.get(from) ?? 0) - 1
      if (left > 0) this.#open.set(from, left)
      else this.#open.delete(from)
      if (this.#open.size === 0) this.#answerAt = Number.POSITIVE_INFINITY
    }
  }

  #within([from, to]: Range): number {
    return from + (to - from) * this.#random.next()
  }
}
