/**
 * In-memory stream pairs for tests.
 */
import { once } from 'node:events'
import type { MultiaddrConnection, Stream } from '@libp2p/interface'
import { multiaddrConnectionPair } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { FrameStream } from '../../../../src/adapters/libp2p/streams.ts'

export const MAX_FRAME_BYTES = 64 * 1024

const open: MultiaddrConnection[] = []

/**
 * Returns both ends of a yamux stream: the remote end as a raw stream, and the local end as a `FrameStream`.
 */
export async function pair(): Promise<[Stream, FrameStream]> {
  const [here, there] = multiaddrConnectionPair() as [MultiaddrConnection, MultiaddrConnection]
  const muxer = yamux({ streamOptions: { maxStreamWindowSize: 256 * 1024 } })()
  open.push(here, there)
  const [client, server] = [muxer.createStreamMuxer(here), muxer.createStreamMuxer(there)]
  const accepted = once(server as unknown as EventTarget, 'stream') as Promise<[CustomEvent<Stream>]>
  const remote = (await client.createStream()) as Stream
  return [remote, new FrameStream((await accepted)[0].detail, { maxFrameBytes: MAX_FRAME_BYTES })]
}

/** Aborts all connections that `pair` created. */
export function closePairs(): void {
  for (const connection of open.splice(0)) connection.abort(new Error('the test is over'))
}
