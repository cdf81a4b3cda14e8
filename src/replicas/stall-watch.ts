/**
 * Finds holders whose copies are on their way for ever. They would count as copies, and never be asked for a proof.
 */
import type { PeerKey } from '../base/ports.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { ReplicaOptions } from './options.ts'
import type { ReplicatedFile } from './replicated-file.ts'

export class StallWatch {
  /** For each holder with copies on their way: the most that it has reported, and when. */
  #marks = new Map<PeerKey, { progress: number; files: number; at: number }>()

  /**
   * Holders that have received neither a block nor a whole file for twice the time after which an honest one gives up. All files
   * count together, because a holder fetches a few at a time.
   */
  stalled(
    files: readonly ReplicatedFile[],
    now: number,
    { reserveMs }: Pick<ReplicaOptions, 'reserveMs'>
  ): PeerKey[] {
    const copies = files.flatMap(({ order, holders }) =>
      holders.flatMap(({ peer, hasAll, bytes, verdict }) =>
        verdict === 'failed' ? [] : { peer, hasAll, bytes, size: order.size }
      )
    )
    const before = this.#marks
    this.#marks = new Map()
    const stalled: PeerKey[] = []
    for (const [peer, held] of Map.groupBy(copies, ({ peer }) => peer)) {
      if (held.every(({ hasAll }) => hasAll)) continue
      const progress = held.reduce(
        (sum, { hasAll, bytes, size }) =>
          sum + Number(hasAll) + Math.floor(Math.min(bytes, size) / BLOCK_BYTES),
        0
      )
      const mark = before.get(peer)
      if (mark === undefined || progress > mark.progress || held.length < mark.files)
        this.#marks.set(peer, { progress, files: held.length, at: now })
      else if (now - mark.at < 2 * reserveMs) this.#marks.set(peer, mark)
      else stalled.push(peer)
    }
    return stalled
  }
}
