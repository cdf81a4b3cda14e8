/**
 * Buffers for the blocks of one stream. A buffer is reused once the client must have received its content.
 *
 * libp2p does not report when it has released a buffer, and allocating 1 MiB per block is more than half of
 * the cost of serving, mostly in garbage collection. But the protocol (../../../wire/SPEC.md, 5) guarantees
 * that a client that requests more has received all its earlier blocks except the last
 * MAX_STREAM_IN_FLIGHT_BYTES. The client may skip a block that was in flight when it was cancelled, so that
 * buffer is not reused. A client that violates the rule receives only bytes of other blocks sent to itself,
 * because the pool never holds another peer's data.
 *
 * The cost is memory: each stream that serves large blocks keeps 3 to 5 MiB of buffers.
 */
import {
  BLOCK_BYTES,
  MAX_BLOCKS_PER_REQUEST,
  MAX_REQUESTS_PER_STREAM,
  MAX_STREAM_IN_FLIGHT_BYTES
} from '../../../wire/limits.ts'

/**
 * Smaller blocks are not pooled: they are cheap to allocate, and many of them would be in flight at the same
 * time.
 */
const MIN_POOLED_BYTES = BLOCK_BYTES / 2
/** The maximum number of blocks that the client may not have received yet, whatever their length. */
const MAX_OPEN_BLOCKS = MAX_REQUESTS_PER_STREAM * MAX_BLOCKS_PER_REQUEST

/** A block that the client has requested. */
export interface RequestedBlock {
  /** The id of the request. */
  readonly id: number
  readonly bytes: number
  memory: Buffer | undefined
  isCancelled: boolean
}

export class SendBufferPool {
  readonly #headroomBytes: number
  #requested: RequestedBlock[] = []
  #free: Buffer[] = []
  /** The number of requested blocks that hold a pooled buffer. */
  #lent = 0

  /** @param headroomBytes - space to reserve in front of each block */
  constructor(headroomBytes: number) {
    this.#headroomBytes = headroomBytes
  }

  /** Records that request `id` is for blocks of these lengths, which are sent in this order. */
  addRequest(id: number, lengths: readonly number[]): RequestedBlock[] {
    const blocks = lengths.map(
      (bytes): RequestedBlock => ({ id, bytes, memory: undefined, isCancelled: false })
    )
    this.#requested.push(...blocks)
    this.#reclaim()
    return blocks
  }

  /** Returns a buffer with space for the headroom, followed by the block. */
  bufferFor(block: RequestedBlock): Buffer {
    const length = this.#headroomBytes + block.bytes
    if (block.bytes < MIN_POOLED_BYTES || block.isCancelled) return Buffer.allocUnsafeSlow(length)
    block.memory = this.#free.pop() ?? Buffer.allocUnsafeSlow(this.#headroomBytes + BLOCK_BYTES)
    this.#lent++
    return block.memory.subarray(0, length)
  }

  /**
   * Excludes a request's buffers from reuse. This also applies to a completed request, whose last block may
   * still be in flight.
   */
  cancel(id: number): void {
    for (const block of this.#requested) {
      if (block.id !== id) continue
      block.isCancelled = true
      if (block.memory !== undefined) this.#lent--
      block.memory = undefined
    }
  }

  /** Releases the unused buffers. */
  clear(): void {
    this.#free = []
  }

  /**
   * Reclaims the buffers of the blocks that the client must have received. Only the last
   * MAX_STREAM_IN_FLIGHT_BYTES of uncancelled blocks can still be on their way to it.
   */
  #reclaim(): void {
    let at = this.#requested.length
    for (let bytes = 0; this.#lent > 0 && at > 0 && bytes <= MAX_STREAM_IN_FLIGHT_BYTES;) {
      const block = this.#requested[--at] as RequestedBlock
      if (!block.isCancelled) bytes += block.bytes
      // This block and the later ones cannot all be in flight, so the client has received this block and all
      // earlier ones.
      if (bytes > MAX_STREAM_IN_FLIGHT_BYTES) this.#markReceived(at + 1)
    }
    if (this.#requested.length > MAX_OPEN_BLOCKS) this.#markReceived(this.#requested.length - MAX_OPEN_BLOCKS)
  }

  #markReceived(count: number): void {
    for (const { memory } of this.#requested.splice(0, count)) {
      if (memory === undefined) continue
      this.#lent--
      this.#free.push(memory)
    }
  }
}
