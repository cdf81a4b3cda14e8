/**
 * Tracks the blocks of one download: which are done, which are requested from which peers, and which to
 * request next.
 *
 *   missing ──request──▶ requested ──receive──▶ held ──finish──▶ done
 *      ▲                     │                    │
 *      └───────release───────┴────────────────────┘
 */
import type { Bitset } from '../base/bitset.ts'
import type { PeerKey } from '../base/ports.ts'
import { MAX_BLOCK_PICK_CANDIDATES, MAX_BLOCK_PICK_STEPS } from './constants.ts'

const MISSING = 0
const IN_FLIGHT = 1
const DONE = 2

export interface InFlightBlock {
  /** The peers with an outstanding request for the block, and the time of each request. */
  requestedFrom: Map<PeerKey, number>
  /** Whether the block has been received and is being verified. */
  held: boolean
}

/** Which blocks a source has. */
export type BlockAvailability = 'all' | Bitset

export class BlockTable {
  readonly size: number
  readonly #status: Uint8Array
  readonly #inFlight = new Map<number, InFlightBlock>()
  /**
   * The number of partial sources that have each block, capped at 255. Complete sources would add the same to
   * every block.
   */
  #availability: Uint8Array | undefined
  /** Missing blocks that a source is sending to another downloader. */
  readonly #taken = new Set<number>()
  #missing: number
  #done = 0
  /** No block before this one is missing. */
  #firstMissing = 0

  constructor(size: number, done?: Bitset) {
    this.size = size
    this.#status = new Uint8Array(size)
    this.#missing = size
    if (done === undefined) return
    for (let i = 0; i < size; i++) {
      if (!done.has(i)) continue
      this.#status[i] = DONE
      this.#done++
      this.#missing--
    }
  }

  get doneCount(): number {
    return this.#done
  }

  get missingCount(): number {
    return this.#missing
  }

  get inFlight(): ReadonlyMap<number, InFlightBlock> {
    return this.#inFlight
  }

  /** Whether the sources that have only part of the file together have every missing block. */
  get areAllMissingBlocksAvailable(): boolean {
    for (let at = this.#status.indexOf(MISSING); at >= 0; at = this.#status.indexOf(MISSING, at + 1))
      if (!this.#availability?.[at]) return false
    return true
  }

  /** Whether any source with only part of the file has a block that this node lacks and has not requested. */
  get isAnyMissingBlockAvailable(): boolean {
    return (
      this.#availability?.some(
        (availability, block) => availability > 0 && this.#status[block] === MISSING
      ) === true
    )
  }

  hasMissingBlockIn(have: BlockAvailability): boolean {
    for (let at = this.#status.indexOf(MISSING); at >= 0; at = this.#status.indexOf(MISSING, at + 1))
      if (have === 'all' || have.has(at)) return true
    return false
  }

  /**
   * Returns the number of partial sources that have a block. A block in flight to another downloader counts
   * as at least 1.
   */
  availabilityOf(block: number): number {
    return this.#availability?.[block] || Number(this.#taken.has(block))
  }

  markInFlightElsewhere(block: number): void {
    if (!this.isDone(block)) this.#taken.add(block)
  }

  /**
   * Updates the availability count of a block that a partial source has obtained (`by` 1), or turns out not
   * to have (-1).
   */
  adjustAvailability(block: number, by: 1 | -1): void {
    this.#availability ??= new Uint8Array(this.size)
    this.#availability[block] = Math.min(255, Math.max(0, (this.#availability[block] as number) + by))
  }

  isDone(block: number): boolean {
    return this.#status[block] === DONE
  }

  isMissing(block: number): boolean {
    return this.#status[block] === MISSING
  }

  request(block: number, peer: PeerKey, now: number): void {
    const entry = this.#inFlight.get(block)
    if (entry !== undefined) {
      entry.requestedFrom.set(peer, now)
      return
    }
    this.#inFlight.set(block, { requestedFrom: new Map([[peer, now]]), held: false })
    this.#status[block] = IN_FLIGHT
    this.#missing--
  }

  /** Records that the block has arrived from `peer`. Requests to other peers remain open. */
  receive(block: number, peer: PeerKey): void {
    const entry = this.#inFlight.get(block)
    if (entry === undefined) return
    entry.requestedFrom.delete(peer)
    entry.held = true
  }

  /**
   * Removes the request to `peer`. The block becomes missing again if it is neither being verified nor
   * requested from another peer.
   */
  release(block: number, peer: PeerKey): void {
    const entry = this.#inFlight.get(block)
    if (entry === undefined) return
    entry.requestedFrom.delete(peer)
    if (!entry.held) this.#requeueIfUnrequested(block, entry)
  }

  /** Discards a received block, because it was corrupt or could not be stored. */
  reject(block: number): void {
    const entry = this.#inFlight.get(block)
    if (entry === undefined) return
    entry.held = false
    this.#requeueIfUnrequested(block, entry)
  }

  /** Marks a block as done, and returns the peers that still have an outstanding request for it. */
  finish(block: number): PeerKey[] {
    if (this.#status[block] === DONE) return []
    const entry = this.#inFlight.get(block)
    this.#inFlight.delete(block)
    if (this.#status[block] === MISSING) this.#missing--
    this.#status[block] = DONE
    this.#taken.delete(block)
    this.#done++
    return entry === undefined ? [] : [...entry.requestedFrom.keys()]
  }

  /**
   * Adds (`by` 1) or removes (-1) a partial source's blocks in the availability counts. Complete sources need
   * not be counted.
   */
  adjustSourceAvailability(have: BlockAvailability, by: 1 | -1): void {
    if (have === 'all') return
    for (let i = 0; i < this.size; i++) if (have.has(i)) this.adjustAvailability(i, by)
  }

  /**
   * Returns the rarest missing block that a source has, searching from `start` and wrapping around at the
   * end.
   *
   * Ties go to the first block found, so sources that start at random positions stay apart and each reads its
   * disk in order. Examines at most MAX_BLOCK_PICK_STEPS blocks; `next` is where the following search should
   * start. Rarest first: Cohen, "Incentives Build Robustness in BitTorrent" (2003), on piece selection.
   */
  pickRarest(have: BlockAvailability, start: number): { block: number | undefined; next: number } {
    const least = have === 'all' ? 0 : 1
    let best: number | undefined
    let bestAvailability = Number.POSITIVE_INFINITY
    let candidates = 0
    let at = start
    let wrapped = false
    for (let steps = 0; steps < MAX_BLOCK_PICK_STEPS; steps++) {
      const found = this.#status.indexOf(MISSING, at)
      if (found < 0 || (wrapped && found >= start)) {
        if (wrapped || found >= 0) break
        wrapped = true
        at = 0
        continue
      }
      at = found + 1
      if (have !== 'all' && !have.has(found)) continue
      const availability = this.availabilityOf(found)
      if (availability < bestAvailability) {
        best = found
        bestAvailability = availability
      }
      if (bestAvailability <= least || ++candidates >= MAX_BLOCK_PICK_CANDIDATES) break
    }
    return { block: best, next: best === undefined ? at : best + 1 }
  }

  /**
   * Returns the first missing block at or after `from` that a source has.
   *
   * Examines at most MAX_BLOCK_PICK_STEPS blocks for a partial source; `next` is where the following search
   * should start.
   */
  pickFirst(have: BlockAvailability, from: number): { block: number | undefined; next: number } {
    const start = Math.max(from, this.#firstMissing)
    const found = this.#status.indexOf(MISSING, start)
    const first = found < 0 ? this.size : found
    if (start === this.#firstMissing) this.#firstMissing = first
    if (have === 'all') return { block: found < 0 ? undefined : found, next: from }
    const end = Math.min(this.size, first + MAX_BLOCK_PICK_STEPS)
    for (let block = first; block < end; block++)
      if (this.#status[block] === MISSING && have.has(block)) return { block, next: from }
    return { block: undefined, next: end }
  }

  #requeueIfUnrequested(block: number, entry: InFlightBlock): void {
    if (entry.requestedFrom.size > 0) return
    this.#inFlight.delete(block)
    this.#status[block] = MISSING
    this.#missing++
    this.#firstMissing = Math.min(this.#firstMissing, block)
  }
}
