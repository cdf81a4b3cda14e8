import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { MultiaddrConnection, Stream } from '@libp2p/interface'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { pacedConnectionOf, withPacing } from '../../../../src/adapters/libp2p/pacing/paced-connection.ts'
import { FrameStream } from '../../../../src/adapters/libp2p/streams.ts'
import { eventually } from '../../../../src/testnet/index.ts'

const YAMUX_HEADER_BYTES = 12

function connected() {
  const [here, there] = multiaddrConnectionPair({ delay: 0 }) as [MultiaddrConnection, MultiaddrConnection]
  const muxers = withPacing(yamux({ enableKeepAlive: false }))()
  return {
    here,
    there,
    client: muxers.createStreamMuxer(here),
    server: muxers.createStreamMuxer(there),
    [Symbol.dispose]() {
      for (const end of [here, there]) end.abort(new Error('the test is over'))
    }
  }
}

describe('a paced connection', () => {
  it('acknowledges small frames with few window updates, and never exhausts the window', async () => {
    using ends = connected()
    const { client, server } = ends
    const accepted = once(server as unknown as EventTarget, 'stream') as Promise<[CustomEvent<Stream>]>
    const sender = new FrameStream((await client.createStream()) as Stream, { maxFrameBytes: 1_000 })
    const receiver = new FrameStream((await accepted)[0].detail, { maxFrameBytes: 1_000 })
    // More than the initial window of 256 KiB.
    const frames = 300
    for (let i = 0; i < frames; i++) {
      await sender.write(new Uint8Array(1_000))
      assert.equal((await receiver.read())?.length, 1_000)
    }
    const windowUpdates = pacedConnectionOf(sender.stream)!.bytesRead / YAMUX_HEADER_BYTES
    assert.ok(windowUpdates < frames / 2, `${windowUpdates} answers`)
  })

  it('refuses writes to a new stream if the connection closed while the stream was opening', async () => {
    using ends = connected()
    const opening = ends.client.createStream()
    await ends.here.close()
    const stream = await opening
    assert.throws(() => stream.send(Uint8Array.of(1)), { name: 'StreamStateError' })
  })

  it('delivers the buffered data of a paused stream while the connection closes', async () => {
    using ends = connected()
    const accepted = once(ends.server as unknown as EventTarget, 'stream') as Promise<[CustomEvent<Stream>]>
    const sender = await ends.client.createStream()
    const receiver = (await accepted)[0].detail
    let received = 0
    receiver.addEventListener('message', ({ data }) => {
      received += data.byteLength
    })
    receiver.pause()
    sender.send(new Uint8Array(8_000))
    await eventually(() => assert.equal(receiver.readBufferLength, 8_000))
    const closing = ends.there.close()
    receiver.resume()
    await closing
    assert.equal(received, 8_000)
  })
})
