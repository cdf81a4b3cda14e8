import assert from 'node:assert/strict'
import { Writable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { coalesceWrites } from '../../../../src/adapters/tls/coalesce-writes.ts'

/** Returns the chunk lengths of each write that reaches the underlying socket. */
async function writesOf(...lengths: number[]): Promise<number[][]> {
  const writes: number[][] = []
  const socket = new Writable({
    writev(chunks, done) {
      writes.push(chunks.map(({ chunk }) => chunk.length))
      done()
    }
  })
  coalesceWrites(socket, { close: async () => {}, abort: () => {} })
  for (const length of lengths) socket.write(new Uint8Array(length))
  await finished(socket.end())
  return writes
}

describe('coalesceWrites', () => {
  it('combines consecutive small writes into one batch', async () => {
    assert.deepEqual(await writesOf(12, 5_000, 12), [[12, 5_000, 12]])
  })

  it('writes a 1 MiB block separately from the small writes around it, and preserves their order', async () => {
    assert.deepEqual(await writesOf(12, 12, 2 ** 20, 12), [[12, 12], [2 ** 20], [12]])
  })
})
