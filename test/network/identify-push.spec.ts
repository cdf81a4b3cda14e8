import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { identify, identifyPush } from '@libp2p/identify'
import { memory } from '@libp2p/memory'
import { plaintext } from '@libp2p/plaintext'
import { yamux } from '@libp2p/yamux'
import { createLibp2p, type Libp2p, type Libp2pOptions } from 'libp2p'
import { IDENTIFY_PROTOCOL, identifyServices } from '../../src/adapters/libp2p/host/identify.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'

const ADDED = '/added/1.0.0'

describe('A protocol that a node adds', () => {
  const test = perTest()

  async function start(services: NonNullable<Libp2pOptions['services']>) {
    const host = await createLibp2p({
      addresses: { listen: [`/memory/${randomUUID()}`] },
      transports: [memory()],
      connectionEncrypters: [plaintext()],
      streamMuxers: [yamux()],
      services
    })
    test.use({ [Symbol.asyncDispose]: async () => host.stop() })
    return host
  }

  const startPeer = () => start({ identify: identify(), push: identifyPush({ runOnSelfUpdate: false }) })
  const protocolsOf = async (node: Libp2p, seenBy: Libp2p) =>
    (await seenBy.peerStore.get(node.peerId)).protocols
  const untilListed = (protocol: string, node: Libp2p, seenBy: Libp2p) =>
    eventually(async () => (await protocolsOf(node, seenBy)).includes(protocol), { within: 10_000 })

  it('reaches its peers although an earlier one never identifies itself', async () => {
    const [node, silent, peer] = await Promise.all([start(identifyServices()), start({}), startPeer()])
    await silent.dial(node.getMultiaddrs())
    await peer.dial(node.getMultiaddrs())
    await untilListed(IDENTIFY_PROTOCOL, node, peer)

    await node.handle(ADDED, () => {})

    await untilListed(ADDED, node, peer)
  })

  it('reaches a peer that identifies itself only after the others have been told', async () => {
    const [node, quick, slow] = await Promise.all([start(identifyServices()), startPeer(), startPeer()])
    const answer = Promise.withResolvers<void>()
    slow.use(IDENTIFY_PROTOCOL, async (stream, connection, next) => {
      if (stream.direction === 'inbound') await answer.promise
      next(stream, connection)
    })
    for (const peer of [quick, slow]) {
      await peer.dial(node.getMultiaddrs())
      await untilListed(IDENTIFY_PROTOCOL, node, peer)
    }

    await node.handle(ADDED, () => {})
    await untilListed(ADDED, node, quick)
    assert.ok(!(await protocolsOf(node, slow)).includes(ADDED))
    answer.resolve()

    await untilListed(ADDED, node, slow)
  })
})
