import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { encodeFrame, isMalformed, StreamError } from '../../../../src/adapters/libp2p/streams.ts'
import { eventually } from '../../../../src/testnet/index.ts'
import { closePairs, MAX_FRAME_BYTES, pair } from './stream-pair.ts'

function bytes(length: number): Uint8Array {
  return Uint8Array.from({ length }, (_, i) => i % 251)
}

async function fault(promise: Promise<unknown>): Promise<StreamError['fault']> {
  try {
    await promise
  } catch (error) {
    assert.ok(error instanceof StreamError, String(error))
    return error.fault
  }
  throw new Error('it did not fail')
}

describe('FrameStream', () => {
  afterEach(closePairs)

  const sizes = [0, 1, 127, 128, 16_383, 16_384, MAX_FRAME_BYTES]
  for (const piece of [1, 2, 7, 100_000]) {
    it(`reassembles frames that arrive in chunks of ${piece} bytes, with raw bytes between the frames`, async () => {
      const [far, near] = await pair()
      const raw = bytes(300)
      const all = Buffer.concat(sizes.flatMap(size => [encodeFrame(bytes(size)), raw]))
      // Only the first 2,000 bytes are sent in small chunks.
      const count = piece < 100_000 ? 2_000 : all.length
      for (let at = 0; at < count; at += piece) far.send(all.subarray(at, Math.min(count, at + piece)))
      far.send(all.subarray(count))
      for (const size of sizes) {
        assert.deepEqual(Buffer.from((await near.read()) as Uint8Array), Buffer.from(bytes(size)))
        assert.deepEqual(Buffer.concat(await near.readRaw(300)), Buffer.from(raw))
      }
      await far.close()
      assert.equal(await near.read(), undefined)
    })
  }

  it('reads several frames from one chunk in order', async () => {
    const [far, near] = await pair()
    far.send(Buffer.concat([1, 0, 3].map(size => encodeFrame(bytes(size)))))
    assert.deepEqual([(await near.read())?.length, (await near.read())?.length], [1, 0])
    assert.equal((await near.read())?.length, 3)
  })

  const lengths: Array<{ name: string; sent: number[] }> = [
    { name: 'never ends', sent: [0x80, 0x80, 0x80, 0x80, 0x80, 0x80] },
    { name: 'ends one byte too late', sent: [0x81, 0x80, 0x80, 0x80, 0x00] },
    { name: 'is one more than the limit', sent: [0x81, 0x80, 0x04] },
    { name: 'is the largest four-byte varint', sent: [0xff, 0xff, 0xff, 0x7f] }
  ]
  for (const { name, sent } of lengths) {
    it(`refuses a frame whose length prefix ${name}, before any payload arrives`, async () => {
      const [far, near] = await pair()
      for (const byte of sent) far.send(Uint8Array.of(byte))
      const error = await near.read().catch(error => error)
      assert.equal(error.fault?.code, 'frame-too-long')
      assert.ok(isMalformed(error))
    })
  }

  it('reports a stream that ends within a frame or raw read as truncated', async () => {
    for (const partial of [[0x80], [5], [5, 1, 2]]) {
      const [far, near] = await pair()
      far.send(encodeFrame(bytes(2)))
      far.send(Uint8Array.from(partial))
      await far.close()
      assert.equal((await near.read())?.length, 2)
      assert.equal((await fault(near.read())).code, 'truncated')
    }
    const [far, near] = await pair()
    far.send(bytes(9))
    await far.close()
    assert.equal((await fault(near.readRaw(10))).code, 'truncated')
  })

  it('times out on an incomplete length prefix', async () => {
    const [far, near] = await pair()
    far.send(Uint8Array.of(0x80))
    assert.equal((await fault(near.read({ timeoutMs: 30 }))).code, 'timeout')
  })

  it('fails a write blocked by backpressure on a local abort, an abort signal or a remote reset', async () => {
    // A blocked write also polls every few seconds. With that timer disabled, only the event can end the
    // write.
    const { setTimeout } = globalThis
    using _ = { [Symbol.dispose]: () => mock.restoreAll() }
    mock.method(globalThis, 'setTimeout', (task: () => void, ms: number) =>
      setTimeout(ms < 1_000 ? task : () => {}, ms)
    )
    for (const how of ['abort', 'signal', 'reset'] as const) {
      const [far, near] = await pair()
      far.pause()
      const reason = new Error('enough')
      const ended = new AbortController()
      const writing = near.writeRaw([bytes(1 << 20)], { signal: ended.signal })
      writing.catch(() => undefined)
      await eventually(() => near.stream.writeBufferLength > 0)
      if (how === 'abort') near.abort('enough')
      if (how === 'signal') ended.abort(reason)
      if (how === 'reset') far.abort(reason)
      if (how === 'signal') await assert.rejects(writing, reason)
      else assert.equal((await fault(writing)).code, 'reset')
      if (how !== 'signal') assert.equal(near.isOpen, false)
    }
  })

  it('times out a write if the peer stops reading', async () => {
    const [far, near] = await pair()
    far.pause()
    assert.equal((await fault(near.writeRaw([bytes(1 << 20)], { timeoutMs: 30 }))).code, 'timeout')
  })

  it('rejects a write after close', async () => {
    const [, near] = await pair()
    await near.close()
    assert.equal((await fault(near.write(bytes(1)))).code, 'closed')
    near.abort('again')
  })

  it('fails a pending read when the peer resets the stream', async () => {
    const [far, near] = await pair()
    const reading = near.read()
    reading.catch(() => undefined)
    far.abort(new Error('gone'))
    assert.equal((await fault(reading)).code, 'reset')
  })
})
