/**
 * Decides which peers are served blocks and which wait: a fixed number of slots and one fair queue.
 *
 * A peer without a slot receives its queue position and retries later; the first peer in the queue gets the
 * next free slot. While peers are waiting, a slot is released when its time slice ends or when its peer has
 * no outstanding requests, so neither a long download nor a finished one delays a short one.
 */
import { adjustCount } from '../base/adjust-count.ts'
import type { PeerKey } from '../base/ports.ts'
import {
  MAX_UPLOAD_QUEUE,
  QUEUE_IDLE_MS,
  SLOT_GRACE_MS,
  SLOT_IDLE_MS,
  SLOT_TIME_SLICE_MS,
  UPLOAD_SLOTS
} from './constants.ts'

export type SlotDecision =
  | { kind: 'go' }
  /**
   * No upload slot is free. `position` is the peer's 1-based position in the queue, or undefined if the queue
   * is also full.
   */
  | { kind: 'busy'; position: number | undefined }

export class UploadSlots {
  readonly #slots: number
  readonly #active = new Map<PeerKey, { since: number; askedAt: number }>()
  /** The waiting peers in order of arrival, each with the time of its last request. */
  readonly #queue = new Map<PeerKey, number>()
  /** The number of streams per peer that still have blocks to send. */
  readonly #sendingStreams = new Map<PeerKey, number>()

  constructor(slots = UPLOAD_SLOTS) {
    this.#slots = slots
  }

  /** Returns the waiting peers in queue order. */
  queue(now: number): PeerKey[] {
    this.#expire(now)
    return [...this.#queue.keys()]
  }

  /** Decides whether `peer` may be sent blocks. Each call keeps its slot or queue position from expiring. */
  request(peer: PeerKey, now: number): SlotDecision {
    this.#expire(now)
    const slot = this.#active.get(peer)
    if (slot !== undefined) {
      const isTimeSliceOver = this.#queue.size > 0 && now - slot.since > SLOT_TIME_SLICE_MS
      if (!isTimeSliceOver) {
        slot.askedAt = now
        return { kind: 'go' }
      }
      this.#active.delete(peer)
    } else if (this.#tryFreeSlot(this.#queuePositionOf(peer), now)) {
      this.#queue.delete(peer)
      this.#active.set(peer, { since: now, askedAt: now })
      return { kind: 'go' }
    }
    if (!this.#queue.has(peer) && this.#queue.size >= MAX_UPLOAD_QUEUE)
      return { kind: 'busy', position: undefined }
    this.#queue.set(peer, now)
    return { kind: 'busy', position: this.#queuePositionOf(peer) }
  }

  /** Marks the peer's slot as active while a block is being sent, however slow the connection is. */
  touch(peer: PeerKey, now: number): void {
    const slot = this.#active.get(peer)
    if (slot !== undefined) slot.askedAt = now
  }

  /** Records that one of the peer's streams has started or finished sending blocks. */
  onStreamActivity(peer: PeerKey, change: 'begins' | 'ends', now: number): void {
    adjustCount(this.#sendingStreams, peer, change === 'begins' ? 1 : -1)
    this.touch(peer, now)
  }

  /** Releases the peer's slot and queue position after its last stream has ended. */
  release(peer: PeerKey): void {
    this.#active.delete(peer)
    this.#queue.delete(peer)
  }

  /**
   * Whether a slot is available for the peer at this queue position. If none is free, reclaims the slot that
   * has been idle longest.
   */
  #tryFreeSlot(position: number, now: number): boolean {
    const idle = [...this.#active]
      .filter(([peer, { askedAt }]) => !this.#sendingStreams.has(peer) && now - askedAt > SLOT_GRACE_MS)
      .sort(([, a], [, b]) => a.askedAt - b.askedAt)
    const free = this.#slots - this.#active.size
    if (position > free + idle.length) return false
    if (free <= 0) for (const [peer] of idle.slice(0, 1)) this.#active.delete(peer)
    return true
  }

  /**
   * Returns the peer's 1-based position in the queue, or the position that it would get if it is not queued.
   */
  #queuePositionOf(peer: PeerKey): number {
    let position = 1
    for (const waiting of this.#queue.keys()) {
      if (waiting === peer) return position
      position++
    }
    return position
  }

  #expire(now: number): void {
    for (const [peer, { askedAt }] of this.#active)
      if (now - askedAt > SLOT_IDLE_MS) this.#active.delete(peer)
    for (const [peer, askedAt] of this.#queue) if (now - askedAt > QUEUE_IDLE_MS) this.#queue.delete(peer)
  }
}
