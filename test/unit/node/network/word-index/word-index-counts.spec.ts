import assert from 'node:assert/strict'
import { NEIGHBOUR_RESPONSE_CPU_RATE } from '../../../../../src/node/network/peers/response-cpu-budget.ts'
import { wordKey } from '../../../../../src/search/word-index/index.ts'
import type { IndexMessage } from '../../../../../src/wire/index-message.ts'
import { peerId } from '../../../search/flood/virtual-network.ts'
import { type ClusterLinks, entry, IndexCluster } from './index-cluster.ts'

const REFRESH_MS = 30 * 60_000

const count = (cluster: IndexCluster, node: number, name: string): number =>
  cluster.nodes[node]?.stats()[name] ?? 0
const sum = (cluster: IndexCluster, name: string): number =>
  cluster.nodes.reduce((total, _, node) => total + count(cluster, node, name), 0)
const linksOf = (cluster: IndexCluster, node: number): ClusterLinks => cluster.links[node] as ClusterLinks

async function request(
  cluster: IndexCluster,
  from: number,
  to: number,
  message: IndexMessage
): Promise<IndexMessage> {
  const reply = await linksOf(cluster, from).request(peerId(to), message, {
    signal: AbortSignal.timeout(30_000)
  })
  return reply.message
}

/** Returns a cluster in which node 0 shares one file with three words, each stored at five holders. */
async function clusterWithOneFile(): Promise<IndexCluster> {
  const cluster = await IndexCluster.of(9)
  cluster.share(0, entry('blue whale.txt'))
  await cluster.advance(5_000)
  assert.equal(cluster.totalRecords(), 15)
  return cluster
}

const holdersIn = (cluster: IndexCluster): number[] =>
  cluster.nodes.flatMap((_, node) => (cluster.records(node) > 0 ? [node] : []))

describe('WordIndex statistics', () => {
  it("count a provider's server lookups, and count its store and withdraw requests on both the sending and the receiving side @slow", async () => {
    const cluster = await clusterWithOneFile()
    const provider = (name: string): number => count(cluster, 0, name)
    assert.deepEqual(
      ['locates', 'stored-words', 'stored-records', 'sent-withdraws'].map(provider),
      [3, 15, 15, 0]
    )
    assert.deepEqual([sum(cluster, 'stores'), sum(cluster, 'withdraws')], [15, 0])
    cluster.stores[0]?.dropProvider(peerId(0))
    cluster.nodes[0]?.onEntriesChanged()
    await cluster.advance(5_000)
    assert.deepEqual(['stored-words', 'sent-withdraws'].map(provider), [15, 15])
    assert.equal(sum(cluster, 'withdraws'), 15)
    assert.equal(cluster.totalRecords(), 0)
  })

  it('count each find request that was served @slow', async () => {
    const cluster = await clusterWithOneFile()
    const before = sum(cluster, 'finds')
    const { sent } = await cluster.lookUp(7, 'whale')
    assert.ok(sent > 0)
    assert.equal(sum(cluster, 'finds') - before, sent)
  })

  it('count each failed store request, after which another index server stores the word @slow', async () => {
    const cluster = await clusterWithOneFile()
    const [dead] = holdersIn(cluster) as [number]
    linksOf(cluster, dead).isDead = true
    const lost = cluster.records(dead)
    await cluster.advance(REFRESH_MS + 60_000)
    assert.equal(count(cluster, 0, 'store-failed'), lost)
    assert.equal(cluster.totalRecords() - cluster.records(dead), 15)
  })

  it('count an unparsable query as `unreadable`, while the server still responds with closer servers and no hits', async () => {
    const cluster = await clusterWithOneFile()
    const [holder] = holdersIn(cluster).filter(node => node > 1) as [number]
    const text = 'whale size:>huge'
    const response = await request(cluster, 1, holder, { type: 'find', key: wordKey(['whale']), text })
    assert.ok(response.type === 'found')
    assert.deepEqual(response.hits, [])
    assert.ok(response.closer.length > 0)
    assert.equal(count(cluster, holder, 'unreadable'), 1)
  })

  it('count each find request that is declined because the peer has exhausted its CPU budget', async () => {
    const cluster = await clusterWithOneFile()
    const find = (text: string): IndexMessage => ({ type: 'find', key: wordKey(['whale']), text })
    const budget = cluster.responseBudgets[2]
    budget?.recordUsage(peerId(1), NEIGHBOUR_RESPONSE_CPU_RATE.burst + 10, cluster.now)
    assert.deepEqual(await request(cluster, 1, 2, find('whale')), { type: 'declined', reason: 'over-rate' })
    assert.equal(count(cluster, 2, 'no-time'), 1)
    // A find without text only lists servers, which costs no CPU budget. Each peer has its own budget.
    assert.equal((await request(cluster, 1, 2, find(''))).type, 'found')
    assert.equal((await request(cluster, 3, 2, find('whale'))).type, 'found')
    cluster.now += 1_000
    assert.equal((await request(cluster, 1, 2, find('whale'))).type, 'found')
    assert.equal(count(cluster, 2, 'no-time'), 1)
  })
})
