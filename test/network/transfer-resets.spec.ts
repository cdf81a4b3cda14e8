/**
 * A source that resets each file stream before the client has sent a request.
 */

import assert from 'node:assert/strict'
import type { Libp2p } from '@libp2p/interface'
import { FileClient } from '../../src/adapters/libp2p/transfer/file-client.ts'
import { eventually } from '../../src/testnet/index.ts'
import { IDLE_FILE_CLIENT_PORTS } from '../support/idle-ports.ts'
import { content, startGetter, startHostile } from './transfer-hosts.ts'

describe('a source that resets every stream', () => {
  it("makes the downloader's request fail after at most two streams", async () => {
    await using source = await startHostile(async frames => frames.abort('refused'))
    await using getter = await startGetter([])
    await getter.host.dial(source.host.getMultiaddrs())
    const stop = new AbortController()
    let streams = 0
    // The reset must arrive before the client takes over the stream.
    const dialProtocol: Libp2p['dialProtocol'] = async (...request) => {
      if (++streams > 10) stop.abort(new Error('too many streams'))
      const stream = await getter.host.dialProtocol(...request)
      await eventually(() => stream.status === 'reset')
      return stream
    }
    const client = new FileClient({ ...IDLE_FILE_CLIENT_PORTS, host: { dialProtocol } })
    const session = await client.open(source.peer, stop)
    await assert.rejects(session.have(content(1).manifest.root, 0, stop), { message: /closed|reset/ })
    assert.ok(streams <= 2, `${streams} streams`)
    client.stop()
  })
})
