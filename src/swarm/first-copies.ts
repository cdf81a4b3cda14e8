/**
 * Makes a source prefer blocks that it has not sent yet. Downloaders in a crowd can get every other block from one another,
 * so the source's uplink needs to carry each block only once (decision 29).
 *
 * While first copies are being sent, one repeated block at a time is admitted. That costs a saturated uplink little, and
 * keeps it busy when the receivers of the first copies are slow.
 */
import type { PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import { MAX_FIRST_COPIES } from './constants.ts'

/** Lasts for as long as the peer has a stream. */
interface Visit {
  firstCopies: number
  repeats: number
  isOver: boolean
}

export class FirstCopies {
  readonly #visits = new Map<PeerKey, Visit>()
  readonly #receivers = new Map<string, Visit>()

  /**
   * @param mayRefuse - the peer has other sources
   * @returns what to call when the block is sent or abandoned; undefined when the peer should ask for another one
   */
  claim(peer: PeerKey, block: string, mayRefuse: boolean): ((isSent: boolean) => void) | undefined {
    const visit = this.#visits.get(peer) ?? { firstCopies: 0, repeats: 0, isOver: false }
    this.#visits.set(peer, visit)
    const receiver = this.#receivers.get(block)
    if (receiver === undefined || receiver === visit || receiver.isOver) {
      setMostRecent(this.#receivers, block, visit, MAX_FIRST_COPIES)
      visit.firstCopies++
      return isSent => {
        visit.firstCopies--
        if (!isSent && this.#receivers.get(block) === visit) this.#receivers.delete(block)
      }
    }
    const isAny = (kind: 'firstCopies' | 'repeats'): boolean =>
      this.#visits.values().some(each => each[kind] > 0)
    if (mayRefuse && isAny('firstCopies') && isAny('repeats')) return undefined
    visit.repeats++
    return () => void visit.repeats--
  }

  /** What the peer received no longer counts as available from it. */
  leave(peer: PeerKey): void {
    const visit = this.#visits.get(peer)
    if (visit !== undefined) visit.isOver = true
    this.#visits.delete(peer)
  }
}
