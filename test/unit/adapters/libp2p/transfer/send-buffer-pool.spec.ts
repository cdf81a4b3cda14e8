import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import {
  type RequestedBlock,
  SendBufferPool
} from '../../../../../src/adapters/libp2p/transfer/send-buffer-pool.ts'
import { BLOCK_BYTES, MAX_STREAM_IN_FLIGHT_BYTES } from '../../../../../src/wire/limits.ts'

const HEADROOM = 64

/**
 * Models one stream between a well-behaved client and a server, with the data in flight in both directions.
 */
class Stream {
  readonly memory = new SendBufferPool(HEADROOM)
  /** The buffers that the pool has allocated. */
  readonly allocated = new Set<ArrayBufferLike>()
  /** Client messages that the server has not read yet. */
  readonly #clientMessages: Array<{ id: number; bytes: number } | { cancel: number }> = []
  /** Blocks that the server has yet to send, in order. */
  #due: RequestedBlock[] = []
  /** Buffers that were sent but not yet received, and must not be overwritten. */
  readonly #inFlight: Array<{ id: number; buffer: ArrayBufferLike }> = []
  /** The size in bytes of each outstanding request of the client, by id. */
  readonly #open = new Map<number, number>()
  #nextId = 1

  request(bytes: number): void {
    const open = [...this.#open.values()].reduce((sum, each) => sum + each, 0)
    if (open + bytes > MAX_STREAM_IN_FLIGHT_BYTES || this.#open.size >= 16) return
    const id = this.#nextId++
    this.#open.set(id, bytes)
    this.#clientMessages.push({ id, bytes })
  }

  cancel(nth: number): void {
    const id = [...this.#open.keys()][nth % this.#open.size]
    if (id === undefined) return
    this.#open.delete(id)
    this.#clientMessages.push({ cancel: id })
  }

  /** Lets the server read the next client message. */
  read(): void {
    const message = this.#clientMessages.shift()
    if (message === undefined) return
    if ('cancel' in message) {
      this.memory.cancel(message.cancel)
      this.#due = this.#due.filter(({ id }) => id !== message.cancel)
    } else this.#due.push(...this.memory.addRequest(message.id, [message.bytes]))
  }

  send(): void {
    const block = this.#due.shift()
    if (block === undefined) return
    const { buffer, length } = this.memory.bufferFor(block)
    assert.equal(length, HEADROOM + block.bytes)
    assert.ok(!this.#inFlight.some(sent => sent.buffer === buffer), 'memory that is still under way')
    this.allocated.add(buffer)
    this.#inFlight.push({ id: block.id, buffer })
  }

  receive(): void {
    const block = this.#inFlight.shift()
    if (block !== undefined) this.#open.delete(block.id)
  }
}

describe('SendBufferPool', () => {
  it('serves a large file from a few MiB of buffers', () => {
    const stream = new Stream()
    for (let i = 0; i < 1_000; i++) {
      stream.request(BLOCK_BYTES)
      stream.read()
      stream.send()
      if (i > 0) stream.receive()
    }
    assert.ok(stream.allocated.size <= 5, `${stream.allocated.size} blocks of memory`)
  })

  it('never reuses a buffer that may still be in flight to a well-behaved client @slow', async () => {
    const step = fc.oneof(
      {
        weight: 4,
        arbitrary: fc.constantFrom(BLOCK_BYTES, BLOCK_BYTES - 1, BLOCK_BYTES / 2, 700_000, 10, 0)
      },
      { weight: 1, arbitrary: fc.record({ cancel: fc.nat(20) }) },
      { weight: 12, arbitrary: fc.constantFrom('read' as const, 'send' as const, 'receive' as const) }
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 400, size: 'max' }), steps => {
        const stream = new Stream()
        for (const each of steps) {
          if (typeof each === 'number') stream.request(each)
          else if (typeof each === 'string') stream[each]()
          else stream.cancel(each.cancel)
        }
      }),
      { numRuns: 500 }
    )
  })

  it('does not pool the buffers of tiny blocks', () => {
    const stream = new Stream()
    stream.request(BLOCK_BYTES)
    stream.read()
    stream.send()
    stream.receive()
    for (let i = 0; i < 5_000; i++) {
      stream.request(0)
      stream.read()
      stream.send()
      stream.receive()
    }
    for (let i = 0; i < 3; i++) {
      stream.request(BLOCK_BYTES)
      stream.read()
      stream.send()
      stream.receive()
    }
    assert.ok(stream.allocated.size > 5_000, 'small ones are made anew')
  })
})
