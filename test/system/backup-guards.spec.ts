/**
 * Tests real nodes against dishonest and untrusted peers.
 */

import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import { tcp } from '@libp2p/tcp'
import { tls } from '@libp2p/tls'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import {
  EnvelopeSigner,
  REPLICA_ORDER_ENVELOPE,
  REPLICA_REVOCATION_ENVELOPE
} from '../../src/adapters/libp2p/announce/envelope.ts'
import { ReplicaStreams } from '../../src/adapters/libp2p/replicas/replica-streams.ts'
import { FileServer } from '../../src/adapters/libp2p/transfer/file-server.ts'
import { Uploads } from '../../src/node/network/upload/uploads.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import type { ServedFile } from '../../src/swarm/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import type { ReplicaMessage } from '../../src/wire/replica-message.ts'
import { encodeOrder, encodeRevocation } from '../../src/wire/replica-order.ts'
import { HomeNodes, ifRouters, skipWithoutRouters } from '../network/home-nodes.ts'
import { HOLDER, type LocalNode, LocalNodes, WITHIN } from '../network/local-nodes.ts'
import { content, served } from '../network/transfer-hosts.ts'
import { IDLE_FILE_SERVER_PORTS, IDLE_UPLOAD_PORTS } from '../support/idle-ports.ts'
import { openProtocols } from '../support/open-protocols.ts'
import { perTest } from '../support/per-test.ts'

const { signal } = new AbortController()

interface ScriptedPeer extends AsyncDisposable {
  peerId: string
  signers: Record<'order' | 'revocation', EnvelopeSigner>
  request(message: ReplicaMessage): Promise<ReplicaMessage>
}

/**
 * Starts a peer of `node` that serves `file`. With `onRequest`, it also claims to hold every replica it is
 * offered, and never rehashes.
 */
async function scriptedPeer(
  node: LocalNode,
  file?: ServedFile,
  onRequest?: (request: ReplicaMessage) => void
): Promise<ScriptedPeer> {
  const privateKey = await generateKeyPair('Ed25519')
  const host = await createLibp2p({
    privateKey,
    transports: [tcp()],
    connectionEncrypters: [tls()],
    streamMuxers: [yamux()],
    services: { identify: identify() }
  })
  await new FileServer({
    ...IDLE_FILE_SERVER_PORTS,
    protocols: openProtocols(host),
    sources: [{ find: async () => file }],
    uploads: new Uploads({ ...IDLE_UPLOAD_PORTS, clock: systemClock })
  }).start(signal)
  const links = new ReplicaStreams({
    host,
    dialer: host,
    contacts: undefined as never,
    access: undefined as never,
    protocols: openProtocols(host)
  })
  const noticed = Promise.withResolvers<void>()
  const respond = async (_: string, request: ReplicaMessage): Promise<ReplicaMessage> => {
    noticed.resolve()
    onRequest?.(request)
    if (!('items' in request)) return { type: 'accepted', leaseS: 60 }
    return { type: 'kept', items: request.items.map(() => ({ state: 'here', bytes: file?.size ?? 0 })) }
  }
  if (onRequest !== undefined) await links.serve({ respond })
  await host.dial(multiaddr(node.address))
  if (onRequest !== undefined) await noticed.promise
  return {
    peerId: host.peerId.toString(),
    signers: {
      order: new EnvelopeSigner(privateKey, REPLICA_ORDER_ENVELOPE),
      revocation: new EnvelopeSigner(privateKey, REPLICA_REVOCATION_ENVELOPE)
    },
    request: message => links.request(node.peerId, message, signal),
    [Symbol.asyncDispose]: async () => await host.stop()
  }
}

describe('replication', () => {
  const test = perTest()
  let net: LocalNodes

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
  })

  afterEach(async () => await net[Symbol.asyncDispose]())

  it('does not count the replica of a peer that serves wrong bytes, and replaces that peer', async () => {
    const ana = await net.join('ana')
    const file = content(1_000)
    test.use(
      await scriptedPeer(ana, served(file, { read: async () => new Uint8Array(1_000) }), () => undefined)
    )
    const { cid, state, holders } = await ana.put({ path: await net.write('a.bin', file.bytes), replicas: 1 })
    assert.deepEqual([state, holders[0]?.isDamaged, holders[0]?.checkedAt], ['short', true, null])
    const ben = await net.join('ben', HOLDER)
    await eventually(async () => (await ana.replica(cid))?.state === 'safe', WITHIN)
    assert.equal(ben.held().length, 1)
  })

  it('discards a replica that is larger than its signed storage request states', async () => {
    const ben = await net.join('ben', HOLDER)
    for (const file of [content(5_000), content(1_100_000)]) {
      const author = test.use(await scriptedPeer(ben, served(file)))
      const order = {
        author: author.peerId,
        cid: file.manifest.root,
        name: 'a.bin',
        size: 10,
        copies: 1,
        salt: new Uint8Array(16)
      }
      const answer = await author.request({
        type: 'offer',
        order: await author.signers.order.sign(encodeOrder(order)),
        holders: []
      })
      assert.equal(answer.type, 'accepted')
      await eventually(async () => (await ben.replica(order.cid))?.state !== 'copying', WITHIN)
      assert.deepEqual(ben.held(), [])
    }
  })

  it('allows only the author to drop or list a replica', async () => {
    const ben = await net.join('ben', HOLDER)
    const ana = await net.join('ana')
    const { cid, author } = await ana.backUp(await net.write('a.txt'))
    const other = test.use(await scriptedPeer(ben))
    const revocation = await other.signers.revocation.sign(
      encodeRevocation({ cid, author, issuedAt: Date.now() })
    )
    await other.request({
      type: 'drop',
      items: [
        { cid, author },
        { cid, author, revocation }
      ]
    })
    assert.equal(ben.held().length, 1)
    assert.deepEqual(await other.request({ type: 'list' }), { type: 'listed', items: [] })
  })
})

describe(`replica storage offered to the LAN${ifRouters}`, () => {
  const test = perTest()
  skipWithoutRouters()

  it('does not accept replicas from a directly connected peer on another network @long', async () => {
    const homes = test.use(await HomeNodes.create({ homes: ['plain'], servers: 1 }))
    const holder = await homes.start({ server: 0 }, 'holder', undefined, HOLDER)
    const outsider = await homes.start({ home: 0 }, 'stranger', holder)
    await eventually(async () => (await outsider.peers()).some(({ neighbour }) => neighbour), WITHIN)
    const path = join(outsider.folder, 'a.txt')
    await writeFile(path, 'a')
    assert.equal((await outsider.put({ path, replicas: 1 })).state, 'short')
    assert.deepEqual((await holder.replicas()).replicas, [])
  })
})
