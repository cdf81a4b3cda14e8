/**
 * Makes a source prefer blocks that it has not sent to any peer yet (first copies). Concurrent downloaders
 * can get the other blocks from one another, so the source's uplink needs to carry each block only once.
 *
 * While first copies are being sent, one repeated block at a time is admitted. That costs a saturated uplink
 * little, and keeps it busy when the receivers of the first copies are slow.
 */
import type { PeerKey } from '../base/ports.ts'
import { setMostRecent } from '../base/set-most-recent.ts'
import { MAX_TRACKED_SENT_BLOCKS } from './constants.ts'

/** The upload state of one peer. Lasts as long as the peer has an open stream. */
interface PeerSession {
  firstCopies: number
  repeats: number
  isOver: boolean
}

export class UnsentBlocksFirstPolicy {
  readonly #sessions = new Map<PeerKey, PeerSession>()
  readonly #receivers = new Map<string, PeerSession>()

  /**
   * Decides whether to send `block` to `peer`.
   *
   * @param mayRefuse - whether the peer has other sources
   * @returns a function to call when the block has been sent or abandoned; undefined if the peer should
   * request another block
   */
  claim(peer: PeerKey, block: string, mayRefuse: boolean): ((isSent: boolean) => void) | undefined {
    const session = this.#sessions.get(peer) ?? { firstCopies: 0, repeats: 0, isOver: false }
    this.#sessions.set(peer, session)
    const receiver = this.#receivers.get(block)
    if (receiver === undefined || receiver === session || receiver.isOver) {
      setMostRecent(this.#receivers, block, session, MAX_TRACKED_SENT_BLOCKS)
      session.firstCopies++
      return isSent => {
        session.firstCopies--
        if (!isSent && this.#receivers.get(block) === session) this.#receivers.delete(block)
      }
    }
    const isAny = (kind: 'firstCopies' | 'repeats'): boolean =>
      this.#sessions.values().some(each => each[kind] > 0)
    if (mayRefuse && isAny('firstCopies') && isAny('repeats')) return undefined
    session.repeats++
    return () => void session.repeats--
  }

  /** Forgets a peer's upload state. Other downloaders are no longer expected to get blocks from that peer. */
  endSession(peer: PeerKey): void {
    const session = this.#sessions.get(peer)
    if (session !== undefined) session.isOver = true
    this.#sessions.delete(peer)
  }
}
