import assert from 'node:assert/strict'
import { wordKey } from '../../../../../src/search/word-index/index.ts'
import type { Entry } from '../../../../../src/wire/entry.ts'
import { peerId } from '../../../search/flood/virtual-network.ts'
import { cidOf } from '../../../wire/samples.ts'
import { IndexCluster } from './index-cluster.ts'

/** Returns `count` entries with the same name and different cids. */
function files(name: string, count: number, from = 0): Entry[] {
  return Array.from({ length: count }, (_, i) => {
    const digest = new Uint8Array(32)
    new DataView(digest.buffer).setUint32(0, from + i)
    return { cid: cidOf(digest), name, path: name, size: 10, mime: 'text/plain', modified: 0 }
  })
}

/**
 * Returns eight servers that are at their record limit for `words`: 25 providers have each stored 200 files
 * on every server.
 */
async function fullCluster(...words: string[]): Promise<IndexCluster> {
  const cluster = await IndexCluster.of(8)
  // Lets the nodes discover each other while they have no records to hand over.
  await cluster.advance(2_000)
  for (const word of words) fill(cluster, word)
  return cluster
}

function fill(cluster: IndexCluster, word: string): void {
  for (let i = 0; i < 25; i++) {
    const entries = files(`${word}.txt`, 200, 200 * i)
    const store = {
      type: 'store' as const,
      words: [word],
      entries,
      lifeS: 3_600,
      nickname: '',
      addresses: []
    }
    for (const { server } of cluster.links) {
      const response = server?.respond(peerId(100 + i), store)
      assert.ok(response?.type === 'stored' && response.verdicts.every(verdict => verdict === 'stored'))
    }
  }
}

describe('WordIndex with a limit on records per word', () => {
  const TEXT = 'live concert size:>1kB'
  const rare: Entry = { ...(files('live concert.txt', 1, 9_999)[0] as Entry), size: 5_000 }
  const queriedKeys = (cluster: IndexCluster): string[] =>
    cluster.requests.flatMap(message => (message.type === 'find' && message.text !== '' ? [message.key] : []))

  it('publishes and finds a file under a two-word key if both words of its name have reached the limit @slow', async () => {
    const cluster = await fullCluster('live', 'concert')
    cluster.share(0, rare)
    await cluster.advance(20_000)
    const { 'full-words': full, 'published-pairs': pairs } = cluster.nodes[0]?.stats() ?? {}
    assert.deepEqual([full, pairs], [2, 1])
    // No holder of a single word has the file, and the provider is not queried.
    assert.equal(cluster.totalRecords(), 8 * 10_000 + 5)
    const before = queriedKeys(cluster).length
    const { names, holders } = await cluster.lookUp(5, TEXT, [peerId(0)])
    assert.deepEqual(names, ['live concert.txt'])
    assert.ok(holders >= 3)
    const keys = new Set(queriedKeys(cluster).slice(before))
    assert.deepEqual(keys, new Set([['concert'], ['live'], ['live', 'concert']].map(wordKey)))
  })

  const oneFull = [
    { full: 'live', keys: [['concert']] },
    { full: 'concert', keys: [['concert'], ['live', 'concert'], ['live']] }
  ]
  for (const { full, keys } of oneFull) {
    it(`publishes no two-word key if only '${full}' has reached the limit, because a lookup of the name's other word finds the file @slow`, async () => {
      const cluster = await fullCluster(full)
      cluster.share(0, rare)
      await cluster.advance(20_000)
      const { 'full-words': words, 'published-pairs': pairs } = cluster.nodes[0]?.stats() ?? {}
      assert.deepEqual([words, pairs], [1, 0])
      const before = queriedKeys(cluster).length
      const { names, holders } = await cluster.lookUp(5, TEXT, [peerId(0)])
      assert.deepEqual(names, ['live concert.txt'])
      assert.ok(holders >= 3)
      assert.deepEqual(new Set(queriedKeys(cluster).slice(before)), new Set(keys.map(wordKey)))
    })
  }

  it("withdraws a file's records under two-word keys when the file is no longer shared @slow", async () => {
    const cluster = await fullCluster('live', 'concert')
    cluster.share(0, rare)
    await cluster.advance(20_000)
    cluster.stores[0]?.dropProvider(peerId(0))
    cluster.nodes[0]?.onEntriesChanged()
    await cluster.advance(20_000)
    assert.equal(cluster.totalRecords(), 8 * 10_000)
    assert.deepEqual((await cluster.lookUp(5, TEXT, [peerId(0)])).names, [])
  })
})
