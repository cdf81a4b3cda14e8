import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { MultiaddrConnection, Stream } from '@libp2p/interface'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { lineOf, withLines } from '../../../../src/adapters/libp2p/line/line.ts'
import { FrameStream } from '../../../../src/adapters/libp2p/streams.ts'

const YAMUX_HEADER_BYTES = 12

describe('a line', () => {
  it('answers small frames with few window updates, and never runs out of window', async () => {
    const [here, there] = multiaddrConnectionPair({ delay: 0 }) as [MultiaddrConnection, MultiaddrConnection]
    using stack = new DisposableStack()
    for (const end of [here, there]) stack.defer(() => end.abort(new Error('the test is over')))
    const muxers = withLines(yamux({ enableKeepAlive: false }))()
    const [client, server] = [muxers.createStreamMuxer(here), muxers.createStreamMuxer(there)]
    const accepted = once(server as unknown as EventTarget, 'stream') as Promise<[CustomEvent<Stream>]>
    const sender = new FrameStream((await client.createStream()) as Stream, { maxFrameBytes: 1_000 })
    const receiver = new FrameStream((await accepted)[0].detail, { maxFrameBytes: 1_000 })
    // More than the initial window of 256 KiB.
    const frames = 300
    for (let i = 0; i < frames; i++) {
      await sender.write(new Uint8Array(1_000))
      assert.equal((await receiver.read())?.length, 1_000)
    }
    const answers = lineOf(sender.stream)!.bytesRead / YAMUX_HEADER_BYTES
    assert.ok(answers < frames / 2, `${answers} answers`)
  })
})
