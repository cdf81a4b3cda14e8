import assert from 'node:assert/strict'
import type { Libp2p } from '@libp2p/interface'
import { SEARCH_PROTOCOL } from '../../src/adapters/libp2p/search/search-links.ts'
import { FrameStream } from '../../src/adapters/libp2p/streams.ts'
import type { SearchEvent } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/eventually.ts'
import {
  decodeSearchMessage,
  encodeSearchMessage,
  type SearchMessage
} from '../../src/wire/search-message.ts'
import { type Edge, line, ring } from '../unit/search/flood/virtual-network.ts'
import { connect, link, SearchNet, startBareHost, startSearchNode } from './search-hosts.ts'

const timeoutSignal = () => AbortSignal.timeout(30_000)
const hits = (events: SearchEvent[]) => events.flatMap(event => (event.type === 'hit' ? [event] : []))
const done = (events: SearchEvent[]) => events.flatMap(event => (event.type === 'done' ? [event] : []))[0]

describe('searching over real connections', () => {
  const floods: Array<{
    name: string
    nodes: number
    edges: Edge[]
    ttl: number
    copies: number
    reached: number
  }> = [
    { name: 'a line of 5', nodes: 5, edges: line(5), ttl: 7, copies: 4, reached: 4 },
    { name: 'a line of 5 with ttl 2', nodes: 5, edges: line(5), ttl: 2, copies: 2, reached: 2 },
    { name: 'a ring of 6', nodes: 6, edges: ring(6), ttl: 7, copies: 7, reached: 5 }
  ]
  for (const { name, nodes, edges, ttl, copies, reached } of floods) {
    it(`counts the messages of a flooded query exactly on ${name}, in repeated searches`, async () => {
      await using net = await SearchNet.start(nodes, edges)
      net.nodes.forEach((node, i) => {
        if (i > 0) node.share(i)
      })
      for (let round = 0; round < 10; round++) {
        const events = await net.node(0).search({ text: 'file', strategy: 'flood', ttl })
        assert.equal(hits(events).length, reached)
        const flood = done(events)?.stages.at(-1)
        const sent = net.takeSent()
        const queries = sent.filter(({ type }) => type === 'query').length
        assert.equal(queries, copies)
        assert.equal(flood?.messages, sent.length)
        assert.deepEqual([flood?.nodes, flood?.duplicates], [reached, copies - reached])
        assert.equal(done(events)?.truncated, false)
      }
    })
  }

  it('finds a file of a neighbour whose catalog summary has not arrived, and lists that neighbour by nickname as a confirmed provider', async () => {
    await using net = await SearchNet.start(2, line(2))
    net.node(1).share(3)
    const events = await net.node(0).search({ text: 'file 3' })
    const [hit] = hits(events)
    assert.deepEqual(hit?.providers, [
      { peerId: net.node(1).id, nickname: 'n1', how: 'known', confirmed: true, path: hit?.path }
    ])
    assert.equal(hit?.stage, 'flood')
    const done = events.find(event => event.type === 'done')
    assert.deepEqual(
      done?.coverage,
      { providers: 1, covered: 1, files: 1, filesCovered: 1 },
      'by its signed receipt'
    )
  })

  it('routes around a stopped node', async () => {
    await using net = await SearchNet.start(6, ring(6))
    net.node(3).share(3)
    await net.node(2).host.stop()
    await eventually(() => net.node(1).links.neighbours().length === 1)
    const events = await net.node(0).search({ text: 'file 3', strategy: 'flood' })
    assert.equal(hits(events).length, 1)
  })
})

describe('search links (long-lived query streams between neighbours)', () => {
  it('measure their round-trip time immediately, and exchange nicknames', async () => {
    await using net = await SearchNet.start(2, line(2))
    const [ana, bob] = [net.node(0), net.node(1)]
    await eventually(() => ana.links.neighbours()[0]?.rttMs !== null)
    await eventually(() => bob.links.neighbours()[0]?.rttMs !== null)
    assert.equal(ana.links.nickname(bob.id), 'n1')
    assert.equal(bob.links.nickname(ana.id), 'n0')
  })

  it('merge into one link when both peers open one concurrently', async () => {
    for (let round = 0; round < 10; round++) {
      await using ana = await startSearchNode('ana')
      await using bob = await startSearchNode('bob')
      const joins = { ana: 0, bob: 0 }
      ana.links.onJoin(() => joins.ana++)
      bob.links.onJoin(() => joins.bob++)
      await connect(ana, bob)
      await eventually(() => bob.host.getPeers().length === 1)
      const results = await Promise.all([
        ana.links.open(bob.id, timeoutSignal()),
        bob.links.open(ana.id, timeoutSignal())
      ])
      assert.deepEqual(results, ['neighbour', 'neighbour'])
      assert.deepEqual(joins, { ana: 1, bob: 1 })
      ana.share(1)
      assert.equal(hits(await bob.search({ text: 'file', strategy: 'flood' })).length, 1)
    }
  })

  it('report the ID and nickname of a neighbour that leaves', async () => {
    await using ana = await startSearchNode('ana')
    await using bob = await startSearchNode('bob')
    await link(ana, bob)
    const name = ana.links.nickname(bob.id)
    const left: unknown[] = []
    ana.links.onLeave((...args) => left.push(args))
    await bob.host.stop()
    await eventually(() => left.length > 0)
    assert.deepEqual(left, [[bob.id, name]])
  })

  it('are rebalanced when peers of one network occupy every slot: one link closes to admit a peer from another network', async () => {
    let homePeer = ''
    await using hub = await startSearchNode('hub', {
      maxNeighbours: 2,
      networkOf: peer => (peer === homePeer ? 'home' : 'school')
    })
    await using ana = await startSearchNode('ana')
    await using bob = await startSearchNode('bob')
    await using eve = await startSearchNode('eve')
    homePeer = eve.id
    for (const node of [ana, bob, eve]) await link(node, hub)
    assert.deepEqual(
      hub.links.neighbours().map(({ peer }) => peer),
      [ana.id, eve.id]
    )
  })

  it('are refused with referrals to other peers when all neighbour slots are taken', async () => {
    const other = '/ip4/192.0.2.1/tcp/4801/p2p/12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5'
    await using full = await startSearchNode('full', {
      maxNeighbours: 1,
      referrals: () => [other, other, other, other]
    })
    await using ana = await startSearchNode('ana')
    await using bob = await startSearchNode('bob')
    await link(ana, full)
    await connect(bob, full)
    const result = await bob.links.open(full.id, timeoutSignal())
    assert.deepEqual(result, { refused: 'full', addresses: [other, other, other], retryAfterS: 30 })
    assert.deepEqual(
      full.links.neighbours().map(({ peer }) => peer),
      [ana.id]
    )
  })

  it('close on both sides when one peer closes, and can be reopened', async () => {
    await using net = await SearchNet.start(2, line(2))
    const [ana, bob] = [net.node(0), net.node(1)]
    ana.links.close(bob.id)
    await eventually(() => bob.links.neighbours().length === 0)
    await link(bob, ana)
    assert.equal(ana.links.neighbours().length, 1)
  })

  it('close when the peer is silent', async () => {
    await using ana = await startSearchNode('ana', { pingMs: 50, silenceMs: 200, tickMs: 20 })
    await using mute = await startHostilePeer()
    const frames = await mute.greet(ana.host)
    await eventually(() => ana.links.drops.get('link-silent') === 1)
    assert.deepEqual(ana.links.neighbours(), [])
    frames.abort('done')
  })

  it('close on a malformed frame, and block the peer for a while after three such violations', async () => {
    let now = 0
    await using ana = await startSearchNode('ana', { now: () => now })
    await using attacker = await startHostilePeer()
    for (let strike = 0; strike < 3; strike++) {
      const frames = await attacker.greet(ana.host)
      assert.equal((await attacker.next(frames)).type, 'welcome')
      await frames.write(Uint8Array.of(0xff, 0xff, 0xff))
      await eventually(() => ana.links.neighbours().length === 0)
    }
    assert.deepEqual(await attacker.next(await attacker.greet(ana.host)), {
      type: 'refused',
      reason: 'blocked',
      addresses: []
    })
    now = 10 * 60_000
    assert.equal((await attacker.next(await attacker.greet(ana.host))).type, 'welcome')
  })

  it('close when a frame exceeds the size limit', async () => {
    await using ana = await startSearchNode('ana')
    await using attacker = await startHostilePeer()
    const frames = await attacker.greet(ana.host)
    await attacker.next(frames)
    // Sends only the length prefix of a 1 MiB frame: it must be rejected before any payload is read.
    await frames.writeRaw([Uint8Array.of(0x80, 0x80, 0x40)])
    await eventually(() => ana.links.drops.get('strike-malformed') === 1)
  })

  it('limit the send queue for a neighbour that does not read', async () => {
    await using ana = await startSearchNode('ana')
    await using stuck = await startHostilePeer()
    const frames = await stuck.greet(ana.host)
    await stuck.next(frames)
    frames.stream.pause()
    const query: SearchMessage = {
      type: 'query',
      id: '',
      nonce: new Uint8Array(16),
      text: 'file',
      ttl: 1,
      hops: 1,
      budget: 0,
      ownOnly: false,
      report: false
    }
    const [{ peer } = { peer: '' }] = ana.links.neighbours()
    let sent = 0
    while (ana.links.send(peer, query)) sent++
    assert.ok(sent >= 256 && sent < 300, `${sent} queued at once`)
    assert.equal(ana.links.drops.get('queue-full'), 1)
    assert.equal(ana.links.send(peer, { ...query, hops: 0 }), true, 'own queries still have room')
  })
})

/** Starts a bare host that can send arbitrary frames. */
async function startHostilePeer() {
  const host = await startBareHost()
  return {
    async greet(victim: Libp2p): Promise<FrameStream> {
      const stream = await host.dialProtocol(victim.getMultiaddrs(), SEARCH_PROTOCOL, {
        signal: timeoutSignal()
      })
      const frames = new FrameStream(stream, { maxFrameBytes: 65_536 })
      await frames.write(encodeSearchMessage({ type: 'hello', nickname: 'eve' }))
      return frames
    },
    async next(frames: FrameStream): Promise<SearchMessage> {
      return decodeSearchMessage((await frames.read({ timeoutMs: 30_000 })) as Uint8Array)
    },
    async [Symbol.asyncDispose]() {
      await host.stop()
    }
  }
}
