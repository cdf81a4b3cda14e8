/**
 * The pieces that a running download can serve, in the order in which it obtained them, for other downloaders
 * to subscribe to. The pieces of a file are its blocks; those of a folder are groups of its small files.
 */
import { Bitset } from '../../../../base/bitset.ts'
import type { PeerKey } from '../../../../base/ports.ts'
import type { PieceRun } from '../../../../wire/file-message.ts'
import { ChangeSignal } from '../../../timing/change-signal.ts'

export interface PieceLogSource {
  /**
   * Returns the piece log of `root`, or undefined unless it is being downloaded and served. The download then
   * also tries `follower` as a source.
   */
  pieceLogFor(root: string, follower: PeerKey): FollowedPieceLog | undefined
}

export interface FollowedPieceLog {
  log: PieceLog
  /** Whether the follower may still read the download. */
  isAllowed(): boolean
}

export class PieceLog {
  readonly #pieces: Bitset
  readonly #order: number[] = []
  readonly #changes = new ChangeSignal()
  #isClosed = false
  #followers = 0

  constructor(total: number) {
    this.#pieces = new Bitset(total)
  }

  get total(): number {
    return this.#pieces.size
  }

  get subscriberCount(): number {
    return this.#followers
  }

  add(piece: number): void {
    if (this.#isClosed || this.#pieces.has(piece)) return

    this.#pieces.add(piece)
    this.#order.push(piece)
    this.#changes.notify()
  }

  /** Closes the log, so that no more pieces are reported. */
  close(): void {
    this.#isClosed = true
    this.#changes.notify()
  }

  /** Yields the current pieces, even if there are none, and then each addition. */
  async *subscribe(maxRuns: number, signal: AbortSignal): AsyncGenerator<PieceRun[]> {
    using following = new DisposableStack()
    this.#followers++
    following.defer(() => void this.#followers--)

    for (let at = 0; !signal.aborted;) {
      const runs: PieceRun[] = []
      for (; at < this.#order.length && runs.length < maxRuns; at++) {
        const piece = this.#order[at] as number
        const last = runs.at(-1)
        const extendsLastRun = last !== undefined && last.first + last.count === piece
        if (extendsLastRun) last.count++
        else runs.push({ first: piece, count: 1 })
      }

      yield runs
      if (at === this.#order.length && !this.#isClosed)
        await this.#changes.waitForChange(this.#changes.count, signal)
      if (at === this.#order.length) return
    }
  }
}
