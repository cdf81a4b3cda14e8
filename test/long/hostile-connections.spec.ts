/**
 * Attacks by untrusted peers on the connection layer and on libp2p's built-in protocols.
 */
import assert from 'node:assert/strict'
import { connect, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Libp2p } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import {
  CONNECTION_EVICTION_THRESHOLD,
  ConnectionGuard
} from '../../src/adapters/libp2p/host/connection-guard.ts'
import { eventually } from '../../src/testnet/index.ts'
import { encodeFileMessage } from '../../src/wire/file-message.ts'
import { CATALOG, FILE, SEARCH, Siege } from '../network/siege.ts'
import { HostileProvider, pageOf, rawEntry, TOPIC } from '../support/hostile-catalogue.ts'
import { frameOf, garbage, HostileHost } from '../support/hostile-host.ts'

const IDENTIFY = '/ipfs/id/1.0.0'
const IDENTIFY_PUSH = '/ipfs/id/push/1.0.0'
const PING = '/ipfs/ping/1.0.0'
/** The node's limits on inbound connections: per second from one IP address, and pending a handshake. */
const PER_SECOND = 50
const PENDING = 100

/** Hostile identify responses. Each attack is set up before the peer connects. */
const IDENTITIES: Array<{ name: string; agent?: string; attack: (host: HostileHost) => Promise<unknown> }> = [
  {
    name: 'an agent of 6,000 control characters',
    agent: '\u001b[2J\u0007\u202e'.repeat(1_000),
    attack: async () => {}
  },
  {
    name: '200 protocols with strange names',
    async attack({ host }) {
      for (let i = 0; i < 200; i++) await host.handle(`/${'../'.repeat(i % 7)}\u0000\u202e/${i}`, () => {})
    }
  },
  { name: 'garbage', attack: host => respondWith(host, IDENTIFY, frameOf(garbage(2_000))) },
  {
    name: 'a frame of 4 GiB',
    attack: host => respondWith(host, IDENTIFY, frameOf(garbage(10), 2 ** 32 - 1))
  },
  {
    name: 'a length that never ends',
    attack: host => respondWith(host, IDENTIFY, new Uint8Array(2_000).fill(0xff))
  },
  { name: 'nothing', attack: host => respondWith(host, IDENTIFY, new Uint8Array()) }
]

describe('a node under connection attacks', () => {
  let siege: Siege
  before(async () => {
    siege = await Siege.start()
  })
  after(async () => await siege[Symbol.asyncDispose]())
  afterEach(async () => await siege.endAttack())

  for (const { name, agent, attack } of IDENTITIES) {
    it(`survives a peer whose identify response contains ${name}`, async () => {
      const host = await siege.unconnectedAttacker(agent === undefined ? {} : { agent })
      await attack(host)
      await host.connect(siege.node.address)
      await siege.assertUnharmed()
      const seen = (await siege.node.peers()).filter(({ peerId }) => peerId === host.peerId)
      assert.ok(seen.length <= 1)
      assert.ok(JSON.parse(JSON.stringify(seen)))
    })
  }

  it('survives floods of pings, identify pushes and topic subscriptions', async () => {
    const host = await siege.attacker()
    const streams = []
    for (const protocol of [PING, IDENTIFY_PUSH]) {
      for (let i = 0; i < 100; i++) {
        const stream = await host.open(protocol).catch(() => undefined)
        if (stream === undefined) break
        stream.send(garbage(3_200))
        streams.push(stream)
      }
    }
    for (let i = 0; i < 500; i++) host.host.services.pubsub.subscribe(`/topic/${i}/${'x'.repeat(200)}`)
    for (let i = 0; i < 200; i++) await host.host.services.pubsub.publish(`/topic/${i}`, garbage(1_000 + i))
    await siege.assertUnharmed()
    for (const stream of streams) stream.reset()
  })

  it('survives an oversized message on the announcement topic', async () => {
    const host = await siege.attacker()
    await host.publish(TOPIC, new Uint8Array(2 * 1024 * 1024))
    await siege.assertUnharmed()
    // The sender is now ignored on the topic, but other peers are not.
    const honest = await HostileProvider.on(await siege.attacker())
    await honest.announce(await honest.signStatement([pageOf([rawEntry('fine/one.txt')])]))
    await eventually(async () => (await siege.node.status()).catalogue.entries === 3)
    await honest.withdraw()
  })

  it('keeps at most four connections per peer', async () => {
    const host = await siege.attacker()
    await siege.expectCounts('connections', { 'too-many-of-peer': 16 }, async () => {
      for (let i = 0; i < 19; i++) await host.connectAgain().catch(() => undefined)
    })
    await eventually(() => host.host.getConnections().length === 4)
  })

  it('accepts a new peer, and keeps its neighbours, when 80 hosts open 320 connections', async () => {
    const crowd: Libp2p[] = []
    try {
      for (let i = 0; i < 80; i++) {
        const host = await createBareHost()
        crowd.push(host)
        // The node accepts 50 connections per second from one IP address, so some dials need a retry.
        const dial = () => host.dial(multiaddr(siege.node.address), { force: true })
        for (let j = 0; j < 4; j++) await eventually(dial)
      }
      const newcomer = await siege.unconnectedAttacker()
      await eventually(() => newcomer.connect(siege.node.address))
      await siege.link(newcomer)
      await siege.assertUnharmed()
      assert.ok(((await siege.counts('connections')).idle ?? 0) >= 320 - CONNECTION_EVICTION_THRESHOLD)
    } finally {
      await Promise.all(crowd.map(host => host.stop()))
    }
  })

  it('survives a peer that connects, sends a hello and disconnects fifty times', async () => {
    const host = await siege.unconnectedAttacker()
    for (let i = 0; i < 50; i++) {
      await eventually(() => host.connect(siege.node.address))
      await siege.link(host)
      for (const connection of host.host.getConnections()) connection.abort(new Error('gone'))
    }
    await eventually(async () => !(await siege.isNeighbour(host)))
  })

  it('accepts a new peer while over a hundred sockets stay silent or send garbage', async () => {
    const sockets: Socket[] = []
    try {
      // The delays keep the rate below libp2p's per-second limit, which uses the real clock. Longer delays
      // are harmless.
      while (sockets.length < PENDING + PER_SECOND / 2) {
        for (let i = 0; i < PER_SECOND / 2; i++) sockets.push(await silentSocket(siege.node.address))
        for (const socket of sockets.slice(-5)) socket.write(garbage(500))
        await sleep(600)
      }
      await sleep(1_000)
      const newcomer = await siege.unconnectedAttacker()
      await newcomer.connect(siege.node.address)
      await siege.link(newcomer)
    } finally {
      for (const socket of sockets) socket.destroy()
    }
  })

  it('shuts down even if a peer holds streams open and stalls requests', async () => {
    await using other = await Siege.start()
    const root = (await other.node.shares())[0]?.cid as string
    const { host, link } = await other.neighbour()
    link.stopReading()
    for (let i = 0; i < 4; i++) {
      const stream = await host.open(FILE)
      stream.stopReading()
      stream.sendFrame(encodeFileMessage({ type: 'get-blocks', id: 1, root, blocks: [0, 1] }))
      await host.open(CATALOG)
      await host.open(SEARCH).catch(() => undefined)
    }
    const stalling = await HostileProvider.on(host)
    stalling.onList = () => new Promise(() => {})
    await host.serve(FILE, () => new Promise(() => {}))
    const { envelope } = await stalling.signStatement([pageOf([rawEntry('never/comes.txt')])])
    await stalling.push([envelope])
    await eventually(() => stalling.requestCount > 0)
    const cid = 'bafkreidgvpkjawlxz6sffxzwgooowe5yt7i6wsyg236mfoks77nywkptdq'
    const got = other.node.get({
      target: `p2p:${cid}?p=${host.address}`,
      output: join(other.node.folder, 'never')
    })
    const failed = assert.rejects(got)
    await eventually(async () => (await other.node.downloads()).some(({ sources }) => sources.length > 0))
    await other.node.stop()
    await failed
  })
})

describe('the connection guard', () => {
  it('closes idle connections at its limit, oldest first, and never a connection in use', async () => {
    await using owner = await HostileHost.start()
    const crowd = await Promise.all(Array.from({ length: 8 }, () => HostileHost.start()))
    const [neighbour, busy] = crowd as [HostileHost, HostileHost]
    await owner.host.handle(FILE, () => {})
    const guard = new ConnectionGuard({
      host: owner.host,
      isNeighbour: peer => peer === neighbour.peerId,
      protocols: [FILE],
      maxConnections: 4
    })
    guard.start()
    try {
      for (const host of crowd) {
        await host.host.dial(multiaddr(owner.address))
        if (host === busy) await host.host.dialProtocol(multiaddr(owner.address), FILE)
      }
      await eventually(() => guard.drops.get('idle') === 4)
      await eventually(() => owner.host.getConnections().length === 4)
      const left = new Set(owner.host.getConnections().map(({ remotePeer }) => remotePeer.toString()))
      assert.deepEqual(
        crowd.filter(({ peerId }) => left.has(peerId)).map(host => crowd.indexOf(host)),
        [0, 1, 6, 7]
      )
    } finally {
      await guard.stop()
      await Promise.all(crowd.map(host => host[Symbol.asyncDispose]()))
    }
  })
})

/** Creates a libp2p host that can dial but runs no protocols. */
async function createBareHost(): Promise<Libp2p> {
  return await createLibp2p({
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    connectionMonitor: { enabled: false }
  })
}

/** Makes `host` respond to a built-in libp2p protocol with `bytes` and then stay silent. */
async function respondWith(host: HostileHost, protocol: string, bytes: Uint8Array): Promise<void> {
  await host.host.unhandle(protocol)
  await host.serve(protocol, async stream => {
    if (bytes.length > 0) stream.send(bytes)
    await stream.ended
  })
}

async function silentSocket(address: string): Promise<Socket> {
  const port = Number(/\/tcp\/(\d+)/.exec(address)?.[1])
  const { promise, resolve } = Promise.withResolvers<void>()
  const socket = connect({ host: '127.0.0.1', port }, resolve)
  socket.on('error', () => resolve())
  await promise
  return socket
}
