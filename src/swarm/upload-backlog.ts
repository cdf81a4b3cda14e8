/**
 * Makes a slow uplink send the blocks of a file one at a time when it has many concurrent downloaders. A
 * downloader can forward a block only once it is complete, so eight blocks sharing the uplink would leave
 * their receivers' uplinks idle eight times as long.
 */
import type { PeerKey } from '../base/ports.ts'
import { BLOCK_BYTES } from '../wire/limits.ts'
import { SLOW_RECEIVER_MS, UPLINK_CONTENTION_TTL_MS, UPLOAD_BACKLOG_MS } from './constants.ts'
import { RateMeter } from './rate-meter.ts'

interface PendingBlock {
  peer: PeerKey
  root: string
  admittedAt: number
  bytesLeft: number
}

export class UploadBacklog {
  /** The blocks being sent, oldest first. */
  readonly #sending = new Set<PendingBlock>()
  readonly #uplink: RateMeter
  #refusedAt = Number.NEGATIVE_INFINITY

  constructor(now: number) {
    this.#uplink = new RateMeter(now)
  }

  /**
   * Whether `peer` may be sent a block of the file `root` now. Blocks already being sent to `peer` count
   * against the limit only while other peers' requests are being refused.
   */
  admits(peer: PeerKey, root: string, now: number): boolean {
    const isContended = now - this.#refusedAt < UPLINK_CONTENTION_TTL_MS
    const ahead = [...this.#sending].filter(
      each => each.root === root && now - each.admittedAt < SLOW_RECEIVER_MS
    )
    const bytesOf = (blocks: PendingBlock[]): number =>
      blocks.reduce((sum, { bytesLeft }) => sum + bytesLeft, 0)
    const limit = Math.max(BLOCK_BYTES / 2, (this.#uplink.rate(now) * UPLOAD_BACKLOG_MS) / 1_000)
    const isFilledByOthers = bytesOf(ahead.filter(each => each.peer !== peer)) >= limit
    if (isFilledByOthers) this.#refusedAt = now
    return !isFilledByOthers && !(isContended && bytesOf(ahead) >= limit)
  }

  /**
   * Records that a block of the file `root` is being sent to `peer`.
   * @returns a function to call when the block has been sent or abandoned
   */
  add(peer: PeerKey, root: string, now: number): () => void {
    const sending = { peer, root, admittedAt: now, bytesLeft: BLOCK_BYTES }
    this.#sending.add(sending)
    return () => void this.#sending.delete(sending)
  }

  /** Records sent bytes. Must be called for every upload, because all uploads share the uplink. */
  onSent(peer: PeerKey, root: string, bytes: number, now: number): void {
    this.#uplink.add(bytes, now)
    const sending = this.#sending.values().find(each => each.peer === peer && each.root === root)
    if (sending !== undefined) sending.bytesLeft = Math.max(0, sending.bytesLeft - bytes)
  }
}
