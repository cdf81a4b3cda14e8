import assert from 'node:assert/strict'
import { markAsUntransferable } from 'node:worker_threads'
import { chunkAppender, trackTlsRecord } from '../../../src/base/read-buffers.ts'

function move(...chunks: Uint8Array[]): number[] {
  const target = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  chunks.forEach(chunkAppender(target))
  return [...target]
}

/** Returns a tracked read buffer that Node has filled and then replaced with a new one. */
function filled(): Uint8Array<ArrayBuffer> {
  const bytes = Uint8Array.of(1, 2, 3, 4)
  trackTlsRecord(bytes)
  trackTlsRecord(new Uint8Array(1))
  return bytes
}

describe('read buffers of TLS sockets', () => {
  it('are freed when one reader has copied all of their bytes', () => {
    const [first, second] = [filled(), filled()]
    assert.deepEqual(move(first.subarray(0, 1), first.subarray(1), second), [1, 2, 3, 4, 1, 2, 3, 4])
    assert.ok(first.buffer.detached && second.buffer.detached)
  })

  it('are not freed while any of their bytes has not been copied', () => {
    const bytes = filled()
    assert.deepEqual(move(bytes.subarray(0, 1), bytes.subarray(2)), [1, 3, 4])
    assert.equal(bytes[1], 2)
  })

  it('are not freed while Node may still use them', () => {
    const [pooled, current] = [filled(), Uint8Array.of(5)]
    markAsUntransferable(pooled.buffer)
    trackTlsRecord(current)
    move(pooled, current)
    assert.deepEqual([...pooled, ...current], [1, 2, 3, 4, 5])
  })

  it('are not confused with buffers from other sources, which stay intact after being copied', () => {
    const bytes = Uint8Array.of(1, 2)
    move(bytes)
    assert.deepEqual([...bytes], [1, 2])
  })
})
