/**
 * Blocks that peers claim to have received with wrong content. Each is verified locally at a bounded rate,
 * round-robin by peer, so that false claims cost little and cannot displace true ones.
 */

import type { PeerKey } from '../../../base/ports.ts'
import { systemClock } from '../../../node/timing/system-clock.ts'
import { sleep } from '../../../node/timing/timers.ts'
import type { RejectedBlock } from '../../../wire/file-message.ts'
import { MAX_BLOCKS_PER_REQUEST } from '../../../wire/limits.ts'

/** Interval between verifications of blocks that peers reported as corrupt. Each reads at most 1 MiB. */
const CHECK_INTERVAL_MS = 250
const MAX_PEERS = 64

export interface RejectedBlockVerifierPorts {
  verify(block: RejectedBlock, peer: PeerKey): Promise<void>
  onReportDropped(): void
  onError(error: unknown, peer: PeerKey): void
}

export class RejectedBlockVerifier {
  readonly #ports: RejectedBlockVerifierPorts
  /** The blocks to verify by peer, in round-robin order. */
  readonly #waiting = new Map<PeerKey, RejectedBlock[]>()
  #isRunning = false

  constructor(ports: RejectedBlockVerifierPorts) {
    this.#ports = ports
  }

  /** @param stopped - aborting this signal discards all waiting blocks */
  add(peer: PeerKey, rejected: RejectedBlock, stopped: AbortSignal): void {
    const blocks = this.#waiting.get(peer) ?? []
    if (blocks.some(({ root, block }) => root === rejected.root && block === rejected.block)) return
    const isFull =
      blocks.length === 0 ? this.#waiting.size >= MAX_PEERS : blocks.length >= MAX_BLOCKS_PER_REQUEST
    if (isFull) return void this.#ports.onReportDropped()
    this.#waiting.set(peer, [...blocks, rejected])
    if (!this.#isRunning) void this.#run(stopped)
  }

  /** Verifies the waiting blocks until none are left. Never rejects. */
  async #run(stopped: AbortSignal): Promise<void> {
    this.#isRunning = true
    for (const [peer, [first, ...rest]] of this.#waiting) {
      this.#waiting.delete(peer)
      if (stopped.aborted) continue
      if (rest.length > 0) this.#waiting.set(peer, rest)
      // Not awaited, so that a hung disk does not hold up checks on other disks.
      this.#ports.verify(first as RejectedBlock, peer).catch(error => this.#ports.onError(error, peer))
      await sleep(systemClock, CHECK_INTERVAL_MS, { keepAlive: false })
    }
    this.#isRunning = false
  }
}
