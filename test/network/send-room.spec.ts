import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { multiaddr } from '@multiformats/multiaddr'
import { FrameStream, setInterceptor } from '../../src/adapters/libp2p/streams.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { decodeFileMessage, encodeFileMessage, type FileMessage, PROTOCOL_IDS } from '../../src/wire/index.ts'
import { LocalNodes } from './local-nodes.ts'
import { startRoom } from './send-room.ts'

/** Returns the first response to a request. */
async function ask(from: RunningNode, to: RunningNode, request: FileMessage) {
  const protocol = request.type === 'watch' ? PROTOCOL_IDS.have : PROTOCOL_IDS.file
  const stream = await from.libp2p.dialProtocol(multiaddr(to.node.status().addresses[0]), protocol)
  const frames = new FrameStream(stream, { maxFrameBytes: 65_536 })
  await frames.write(encodeFileMessage(request))
  const response = decodeFileMessage((await frames.read())!)
  frames.abort('answered')
  return response
}

describe('The receivers of one code', () => {
  it('serve only each other, until the sender blocks one or stops', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const { sender, receivers, sent, receive } = await startRoom(
      nodes,
      [30e6],
      [{}, {}, {}, { reshare: false }, {}]
    )
    const [ana, ben, blocked, optedOut, stranger] = receivers as [
      RunningNode,
      RunningNode,
      RunningNode,
      RunningNode,
      RunningNode
    ]
    const ended = Promise.allSettled([ana, ben, blocked, optedOut].map(receive))
    await sleep(5_000)

    const root = ana.node.downloads()[0]!.cid
    const isServed = async (from: RunningNode, to = ana) => {
      const manifest = await ask(from, to, { type: 'get-manifest', id: 1, root })
      const pieces = await ask(from, to, { type: 'watch', id: 1, root })
      assert.deepEqual(await ask(from, to, { type: 'get-sources', id: 1, root }), {
        type: 'sources',
        id: 1,
        sources: []
      })
      assert.equal(pieces.type === 'refused', manifest.type === 'refused')
      return manifest.type === 'node' && manifest.restricted
    }
    assert.deepEqual(await Promise.all([ben, blocked, optedOut, stranger].map(from => isServed(from))), [
      true,
      true,
      false,
      false
    ])
    assert.equal(await isServed(ana, optedOut), false)

    await sender.node.access.block(blocked.peerId)
    await sleep(100)
    assert.deepEqual([await isServed(ben), await isServed(blocked)], [true, false])

    sent.stop()
    await sleep(100)
    assert.equal(await isServed(ben), false)
    await ended
  })

  it('finish although others lie, stall or leave @long', async () => {
    await using nodes = await LocalNodes.inVirtualTime()
    const { receivers, receive } = await startRoom(nodes, [12e6], Array(5).fill({}))
    const [liar, staller, leaver, ...honest] = receivers
    const misbehaved = new Set<RunningNode>()
    for (const node of [liar!, staller!])
      node.libp2p.use((stream, connection, next) => {
        setInterceptor(stream, parts => {
          const bytes = Buffer.concat(parts)
          if (bytes.length < 100_000) return parts
          misbehaved.add(node)
          return node === liar ? [bytes.fill(1, 1_000, 2_000)] : []
        })
        next(stream, connection)
      })

    const others = Promise.allSettled([liar!, staller!, leaver!].map(receive))
    await Promise.all([...honest.map(receive), sleep(4_000).then(leaver!.stop)])
    assert.equal(misbehaved.size, 2)
    await others
  })
})
