import assert from 'node:assert/strict'
import { parseQuery } from '../../../../../src/catalog/index.ts'
import type { WordIndex } from '../../../../../src/node/network/word-index/word-index.ts'
import { wordKey } from '../../../../../src/search/word-index/index.ts'
import { cidOf } from '../../../catalog/fixtures.ts'
import { peerId } from '../../../search/flood/virtual-network.ts'
import { type ClusterLinks, entry, IndexCluster } from './index-cluster.ts'

describe('WordIndex', () => {
  it('publishes the words of its files to five index servers, and looks them up @slow', async () => {
    const cluster = await IndexCluster.of(12)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    // Two words of the name and one of the share, at five holders each.
    assert.equal(cluster.totalRecords(), 15)
    const { names, holders, sent } = await cluster.lookUp(7, 'whale')
    assert.deepEqual(names, ['blue whale.txt'])
    assert.ok(holders >= 3 && sent <= 6, `${holders} holders, ${sent} requests`)
  })

  it('by default neither publishes nor looks up words while the network is small enough to cache every catalog', async () => {
    const cluster = await IndexCluster.of(4)
    cluster.catalogState.providers = 3
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    assert.equal(cluster.totalRecords(), 0)
    const [node] = cluster.nodes as [WordIndex]
    const query = parseQuery('whale', 0)
    assert.equal(node.search.canLookUp(query, false), false)
    assert.equal(node.search.canLookUp(query, true), true)
    cluster.catalogState.providers = 512
    await cluster.advance(5_000)
    assert.ok(cluster.totalRecords() > 0)
    assert.equal(node.search.canLookUp(query, false), true)
  })

  it('polls for more index servers only once the network needs the index', async () => {
    const cluster = await IndexCluster.of(3)
    cluster.catalogState.providers = 3
    await cluster.advance(5_000)
    const afterJoining = cluster.requests.length

    await cluster.advance(5 * 60_000)
    assert.equal(cluster.requests.length, afterJoining)

    cluster.catalogState.providers = 512
    await cluster.advance(15_000)
    assert.equal(cluster.requests.length, 3 * afterJoining)
    assert.ok(afterJoining > 0)
  })

  it('sets needsProviderRecords, yet publishes no words, when the network has 200 providers or the catalog cache stays incomplete', async () => {
    const cluster = await IndexCluster.of(4)
    const [node] = cluster.nodes as [WordIndex]
    const needs = async (facts: IndexCluster['catalogState'], afterMs: number): Promise<boolean> => {
      Object.assign(cluster.catalogState, facts)
      void node.needsProviderRecords
      await cluster.advance(afterMs)
      return node.needsProviderRecords
    }
    cluster.share(0, entry('blue whale.txt'))
    assert.equal(await needs({ providers: 3, complete: false }, 20_000), false, 'pages are on their way')
    assert.equal(await needs({ providers: 199, complete: true }, 5_000), false)
    assert.equal(await needs({ providers: 3, complete: false }, 20_000), false)
    assert.equal(await needs({ providers: 3, complete: false }, 20_000), true)
    assert.equal(await needs({ providers: 200, complete: true }, 5_000), true)
    assert.equal(cluster.totalRecords(), 0)
  })

  it('flags its lookup responses as `full` below 512 providers, so that a requester falls back to flooding', async () => {
    const cluster = await IndexCluster.of(2)
    const isFull = (providers: number): boolean => {
      cluster.catalogState.providers = providers
      const request = { type: 'find' as const, key: wordKey(['whale']), text: 'whale' }
      const response = cluster.links[1]?.server?.respond(peerId(0), request)
      return response?.type === 'found' && response.full
    }
    assert.deepEqual([isFull(511), isFull(512)], [true, false])
  })

  it('publishes the newest 2,000 files if the node shares 30,000, and publishes nothing if it shares more @slow', async () => {
    const published: boolean[] = []
    for (const count of [30_000, 30_001]) {
      const cluster = await IndexCluster.of(2)
      const old = entry('the.txt')
      const newest = Array.from({ length: 2_000 }, (_, i) => ({
        ...entry(i === 0 ? 'whale.txt' : 'the.txt'),
        cid: cidOf(`${i}`)
      }))
      cluster.stores[0]?.putPage(peerId(0), 'page', [
        ...Array.from({ length: count - 2_000 }, () => ({ ...old })),
        ...newest
      ])
      await cluster.advance(60_000)
      const whale = wordKey(['whale'])
      const response = cluster.links[1]?.server?.respond(peerId(5), {
        type: 'find',
        key: whale,
        text: 'whale'
      })
      published.push(response?.type === 'found' && response.hits.length > 0)
    }
    assert.deepEqual(published, [true, false])
  })

  it('reports that no lookup is possible if the query has only stop words or the node knows no other index server', async () => {
    const cluster = await IndexCluster.of(2)
    assert.equal(cluster.nodes[0]?.search.canLookUp(parseQuery('the of mp3', 0), true), false)
    const alone = await IndexCluster.of(1)
    assert.equal(alone.nodes[0]?.search.canLookUp(parseQuery('whale', 0), true), false)
  })

  it('stores records at no more than sixteen index servers concurrently, because each may need a dial @slow', async () => {
    const cluster = await IndexCluster.of(12)
    cluster.share(0, ...Array.from({ length: 40 }, (_, i) => entry(`word${i}.txt`, i)))
    await cluster.advance(20_000)
    assert.equal(cluster.storing.most, 16)
    // One word from each of the 40 names, plus the word of the share.
    assert.equal(cluster.nodes[0]?.stats()['stored-words'], 41 * 5)
  })

  it("paces its store requests to an index server's rate limit @slow", async () => {
    const cluster = await IndexCluster.of(2)
    // 1,000 records for the only other node, which accepts a burst of 500 and then 20 per second.
    const words = 'red green blue black white brown pink grey violet'
    cluster.share(0, ...Array.from({ length: 100 }, (_, i) => entry(`w${i} ${words}.txt`, i)))
    await cluster.advance(25_000)
    const early = cluster.records(1)
    assert.ok(early >= 400 && early < 850, `${early} records`)
    await cluster.advance(60_000)
    assert.ok(cluster.records(1) > 1_000, `${cluster.records(1)} records`)
    assert.equal(cluster.nodes[0]?.stats()['store-declined'] ?? 0, 0)
    assert.equal(cluster.nodes[1]?.stats()['store-over-rate'] ?? 0, 0)
  })

  it("returns the hits of a lookup even if saving their providers' addresses fails", async () => {
    const cluster = await IndexCluster.of(7)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    const links = cluster.links[5] as ClusterLinks
    links.storeProviderAddresses = async () => await Promise.reject(new Error('no such address'))
    assert.deepEqual((await cluster.lookUp(5, 'whale')).names, ['blue whale.txt'])
  })

  it('includes its own files in responses, even before publishing them', async () => {
    const cluster = await IndexCluster.of(3)
    cluster.share(1, entry('blue whale.txt'))
    assert.deepEqual((await cluster.lookUp(0, 'whale')).names, ['blue whale.txt'])
    assert.equal(cluster.totalRecords(), 0)
  })

  it('republishes its words before the records expire @slow', async () => {
    const cluster = await IndexCluster.of(7)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(3 * 60 * 60_000)
    assert.equal(cluster.totalRecords(), 15)
    assert.deepEqual((await cluster.lookUp(6, 'whale')).names, ['blue whale.txt'])
  })

  it('expires the records of a provider that stops republishing @slow', async () => {
    const cluster = await IndexCluster.of(7)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    await cluster.nodes[0]?.stop()
    await cluster.advance(2 * 60 * 60_000 + 120_000)
    assert.equal(cluster.totalRecords(), 0)
  })

  it('still finds a file when two index servers are offline @slow', async () => {
    const cluster = await IndexCluster.of(12)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    const holders = cluster.nodes.flatMap((_, i) => (cluster.records(i) > 0 ? [i] : []))
    for (const i of holders.slice(0, 2)) (cluster.links[i] as ClusterLinks).isDead = true
    const requester = cluster.nodes.findIndex((_, i) => i > 0 && !holders.slice(0, 2).includes(i))
    assert.deepEqual((await cluster.lookUp(requester, 'whale')).names, ['blue whale.txt'])
  })

  it('withdraws the records of files that are no longer shared', async () => {
    const cluster = await IndexCluster.of(7)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    cluster.stores[0]?.dropProvider(peerId(0))
    cluster.nodes[0]?.onEntriesChanged()
    await cluster.advance(5_000)
    assert.equal(cluster.totalRecords(), 0)
  })

  it('withdraws all its records when it leaves the network', async () => {
    const cluster = await IndexCluster.of(7)
    cluster.share(0, entry('blue whale.txt'))
    cluster.share(1, entry('blue sky.txt', 1))
    await cluster.advance(5_000)
    await cluster.nodes[0]?.leave()
    cluster.stores[0]?.dropProvider(peerId(0))
    assert.equal(cluster.totalRecords(), 15)
    assert.deepEqual((await cluster.lookUp(5, 'blue')).names, ['blue sky.txt'])
  })

  it('drops all stored records when it becomes a DHT client', async () => {
    const cluster = await IndexCluster.of(9)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    const holder = cluster.nodes.findIndex((_, i) => i > 0 && cluster.records(i) > 0)
    await cluster.nodes[holder]?.setRole('client')
    await cluster.advance(1_000)
    assert.equal(cluster.records(holder), 0)
    assert.equal(cluster.links[holder]?.server, undefined)
    assert.deepEqual((await cluster.lookUp(holder, 'whale')).names, ['blue whale.txt'])
  })

  it('does not query a server that is marked as a liar, even if other servers refer to it', async () => {
    const cluster = await IndexCluster.of(9)
    cluster.share(0, entry('blue whale.txt'))
    await cluster.advance(5_000)
    const queriedWithout = async (liars: readonly string[]): Promise<string[]> => {
      const before = cluster.recipients.length
      assert.deepEqual((await cluster.lookUp(1, 'whale', liars)).names, ['blue whale.txt'])
      return cluster.recipients.slice(before)
    }
    const liars = (await queriedWithout([])).slice(0, 2)
    assert.equal(liars.length, 2)
    for (const peer of await queriedWithout(liars)) assert.ok(!liars.includes(peer))
  })

  it('stops querying servers that have become DHT clients', async () => {
    const cluster = await IndexCluster.of(3)
    await cluster.nodes[1]?.setRole('client')
    await cluster.nodes[2]?.setRole('client')
    const { holders } = await cluster.lookUp(0, 'whale')
    assert.equal(holders, 0)
    const requestsBefore = cluster.requests.length
    await cluster.lookUp(0, 'whale')
    await cluster.lookUp(0, 'whale')
    assert.ok(cluster.requests.length - requestsBefore <= 2)
    assert.equal(cluster.nodes[0]?.search.canLookUp(parseQuery('whale', 0), true), false)
  })
})
