/**
 * Detects replica holders that never finish downloading. Their replicas would otherwise be counted, but never
 * audited.
 */
import type { PeerKey } from '../base/ports.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import type { ReplicaOptions } from './options.ts'
import type { ReplicatedFile } from './replicated-file.ts'

export class HolderStallDetector {
  /** The highest progress reported by each holder with incomplete replicas, and when it was reported. */
  #progress = new Map<PeerKey, { progress: number; files: number; at: number }>()

  /**
   * Returns the holders that have received neither a block nor a complete file for twice the timeout after
   * which an honest holder gives up. Progress is summed over all files, because a holder fetches only a few
   * at a time.
   */
  stalledHolders(
    files: readonly ReplicatedFile[],
    now: number,
    { reserveMs }: Pick<ReplicaOptions, 'reserveMs'>
  ): PeerKey[] {
    const replicas = files.flatMap(({ order, holders }) =>
      holders.flatMap(({ peer, hasAll, bytes, verdict }) =>
        verdict === 'failed' ? [] : { peer, hasAll, bytes, size: order.size }
      )
    )
    const before = this.#progress
    this.#progress = new Map()
    const stalled: PeerKey[] = []
    for (const [peer, held] of Map.groupBy(replicas, ({ peer }) => peer)) {
      if (held.every(({ hasAll }) => hasAll)) continue
      const progress = held.reduce(
        (sum, { hasAll, bytes, size }) =>
          sum + Number(hasAll) + Math.floor(Math.min(bytes, size) / BLOCK_BYTES),
        0
      )
      const previous = before.get(peer)
      if (previous === undefined || progress > previous.progress || held.length < previous.files)
        this.#progress.set(peer, { progress, files: held.length, at: now })
      else if (now - previous.at < 2 * reserveMs) this.#progress.set(peer, previous)
      else stalled.push(peer)
    }
    return stalled
  }
}
