/**
 * Tests the range and cost of the classic flood on fixed topologies.
 */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { complete, line, ring, star, Testnet, type Topology } from '../../src/testnet/index.ts'

/** Starts a network in which every node shares one file, `flooded N.txt`, where N is the node's index. */
async function flooded(nodes: number, topology: Topology): Promise<Testnet> {
  return await Testnet.start({ nodes, topology }, async net => {
    for (const node of net.nodes) {
      const path = join(node.folder, `flooded ${node.index}.txt`)
      await writeFile(path, `file of node ${node.index}`)
      await node.share(path)
    }
    await net.caughtUp(nodes)
  })
}

async function flood(net: Testnet, from: number, ttl: number, trace = false) {
  const { hits, done } = await net.node(from).search({ text: 'flooded', strategy: 'flood', ttl, trace })
  const stage = done.stages.find(({ stage }) => stage === 'flood')
  return {
    found: hits.map(({ name }) => Number(/\d+/.exec(name)?.[0])).sort((a, b) => a - b),
    nodes: stage?.nodes,
    duplicates: stage?.duplicates,
    peersByHop: stage?.peersByHop,
    peersUntold: stage?.peersUntold,
    droppedHits: stage?.droppedHits,
    messages: stage?.messages,
    truncated: done.truncated
  }
}

/** Starts one network for all tests of a `describe`. */
function shared(nodes: number, topology: Topology): () => Testnet {
  let net: Testnet
  before(async () => {
    net = await flooded(nodes, topology)
  })
  after(() => net?.[Symbol.asyncDispose]())
  return () => net
}

describe('a query flood limited by hop count', () => {
  describe('in a line topology', () => {
    const net = shared(7, line)

    it('travels exactly as many hops as its ttl', async () => {
      assert.deepEqual((await flood(net(), 0, 1)).found, [0, 1])
      const three = await flood(net(), 0, 3)
      assert.deepEqual(three.found, [0, 1, 2, 3])
      const four = await flood(net(), 0, 4)
      assert.deepEqual(four.found, [0, 1, 2, 3, 4])
      assert.deepEqual((await flood(net(), 0, 6)).found, [0, 1, 2, 3, 4, 5, 6])
      assert.deepEqual((await flood(net(), 2, 2)).found, [0, 1, 2, 3, 4])
      // Outbound: one query per link. Inbound: one report per link, plus hits, which each forwarding node may
      // batch.
      assert.equal(three.nodes, 3)
      assert.equal(four.nodes, 4)
      assert.equal(four.duplicates, 0)
      assert.equal(four.truncated, false)
      assert.equal(four.messages, 4 + 4 + (4 + 3 + 2 + 1))
    })

    it('reports a peer count for every hop if tracing is on, and only for the first hop if tracing is off', async () => {
      const plain = await flood(net(), 1, 3)
      assert.deepEqual([plain.peersByHop, plain.peersUntold], [[2], 2])
      const traced = await flood(net(), 1, 3, true)
      assert.deepEqual([traced.peersByHop, traced.peersUntold], [[2, 1, 1], undefined])
      assert.equal(traced.droppedHits, undefined)
      const { done } = await net().node(0).search({ text: 'flooded', wide: true, ttl: 3, trace: true })
      const wide = done.stages.at(-1)
      assert.deepEqual([wide?.stage, wide?.peersByHop, wide?.peersUntold], ['flood', [1, 1, 1], undefined])
    })

    it('lets an ordinary search find a file that only a distant node shares', async () => {
      const { hits } = await net().node(0).search('"flooded 6"')
      assert.deepEqual(
        hits.map(({ name }) => name),
        ['flooded 6.txt']
      )
    })

    it('ends the search with zero results when no node has a matching file', async () => {
      const { hits, done } = await net().node(0).search('nowhere')
      assert.deepEqual(hits, [])
      assert.equal(done.hits, 0)
      assert.ok(done.stages.some(({ stage }) => stage === 'flood'))
    })
  })

  it('collects one result from every node of a ring, and counts the duplicate queries that arise where both directions meet', async () => {
    await using net = await flooded(6, ring)
    const { found, nodes, duplicates, truncated } = await flood(net, 0, 7)
    assert.deepEqual(found, [0, 1, 2, 3, 4, 5])
    assert.equal(nodes, 5)
    // The two branches of the flood meet. The number of duplicates depends on which branch was faster,
    // because a late duplicate with more hops left is forwarded.
    assert.ok(duplicates !== undefined && duplicates >= 1 && duplicates <= 3, `${duplicates} duplicates`)
    assert.equal(truncated, false)
  })

  it('reaches the other leaves of a star through its hub', async () => {
    await using net = await flooded(6, star)
    assert.deepEqual((await flood(net, 3, 1)).found, [0, 3])
    const { found, nodes, duplicates } = await flood(net, 3, 2)
    assert.deepEqual(found, [0, 1, 2, 3, 4, 5])
    assert.equal(nodes, 5)
    assert.equal(duplicates, 0)
  })

  describe('in a fully connected network', () => {
    const net = shared(5, complete)

    it('reaches every node, and counts the duplicate queries that the recipients forward to each other', async () => {
      const { found, nodes, duplicates = 0 } = await flood(net(), 0, 7)
      assert.deepEqual(found, [0, 1, 2, 3, 4])
      assert.equal(nodes, 4)
      // There are more duplicates if an indirect route was faster than the direct link, because the direct
      // query, with more hops left, is then forwarded too.
      assert.ok(duplicates >= 4 * 3 && duplicates <= 2 * 4 * 3, `${duplicates} duplicates`)
    })

    it('lists every visited node when the requester enables tracing', async () => {
      const request = { text: 'flooded', strategy: 'flood', ttl: 7, trace: true } as const
      const { done } = await net().node(0).search(request)
      const flood = done.stages.find(({ stage }) => stage === 'flood')
      const visits = flood?.visits ?? []
      const others = net()
        .nodes.slice(1)
        .map(({ peerId }) => peerId)
      const first = visits.filter(({ again }) => !again)
      assert.deepEqual(first.map(({ peer }) => peer).sort(), others.sort())
      assert.equal(visits.length - first.length, flood?.duplicates)
      for (const { peer, from, hits } of first) {
        assert.ok(peer !== from && net().nodes.some(({ peerId }) => peerId === from))
        assert.equal(hits, 1)
      }
      const untraced = await net().node(0).search({ text: 'flooded', strategy: 'flood' })
      assert.ok(untraced.done.stages.every(({ visits }) => visits === undefined))
    })

    it('does not add results beyond the limit that the search requested', async () => {
      const { hits, done } = await net().node(0).search({ text: 'flooded', limit: 2 })
      assert.equal(hits.length, 2)
      assert.equal(done.hits, 2)
      assert.ok(done.stages.length > 0)
    })
  })
})
