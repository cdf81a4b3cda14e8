/**
 * Catalog propagation among many nodes in one process: the time to converge, and the traffic that it costs.
 */
import assert from 'node:assert/strict'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { cidText, sha256 } from '../../src/content/index.ts'
import { HEAD_TTL_S } from '../../src/node/network/announce/catalog-sync.ts'
import { eventually, random, type TestNode, Testnet, type Topology } from '../../src/testnet/index.ts'
import { IS_SOAK } from './soak.ts'

/** The forwarding budget: 1 KiB/s after a burst of 256 KiB, to each of up to 12 mesh neighbours. */
const BUDGET = { perSecond: 1_024, burst: 262_144 }
/** The timeout for convergence. Storing a million catalog rows in one process takes two minutes. */
const TIMEOUT_MS = 300_000
const PARTITION_MS = 30_000
const FILES_EACH = IS_SOAK ? 400 : 100
const NODES = IS_SOAK ? 50 : 20
const ENTRIES = NODES * (FILES_EACH + 1)
const FORWARDERS = IS_SOAK ? 200 : 20

async function folderOf(node: TestNode, files: number, name: string): Promise<string> {
  const folder = join(node.folder, name)
  await mkdir(folder, { recursive: true })
  for (let i = 0; i < files; i++)
    await writeFile(join(folder, `${name} ${node.index} ${i}.txt`), `${node.index} ${i}`)
  await node.share(folder)
  return folder
}

/** Waits until `check` holds at every node, and returns the elapsed time in ms. */
async function everywhere(nodes: TestNode[], check: (node: TestNode) => Promise<boolean>): Promise<number> {
  const start = performance.now()
  for (const node of nodes)
    await eventually(() => check(node), { within: TIMEOUT_MS, what: `it at node ${node.index}` })
  return performance.now() - start
}

/** Returns the number of entries in a node's catalog, counting files and shared folders. */
async function entriesOf(node: TestNode): Promise<number> {
  return (await node.status()).catalogue.entries
}

describe(`${NODES} nodes`, () => {
  it('all remove a file from their catalogs and search results after its provider deletes it', async () => {
    await using net = await Testnet.start({ nodes: NODES, topology: random(3), seed: 11 })
    const folder = await folderOf(net.node(17), 3, 'orchid')
    await everywhere(net.nodes, async node => (await entriesOf(node)) === 4)
    await rm(join(folder, 'orchid 17 1.txt'))
    const tookMs = await everywhere(net.nodes, async node => (await entriesOf(node)) === 3)
    console.log(`      gone everywhere after ${Math.round(tookMs)} ms`)
    for (const node of net.nodes) {
      const { hits } = await node.search({ text: 'orchid ext:txt', timeoutMs: 2_000 })
      assert.deepEqual(hits.map(({ name }) => name).sort(), ['orchid 17 0.txt', 'orchid 17 2.txt'])
    }
  })

  it('drop the entries of a killed node when its signed catalog summary expires, and keep all other entries', async () => {
    await using net = await Testnet.start({ nodes: NODES, topology: random(3), seed: 15, time: 'virtual' })
    for (const node of net.nodes) await folderOf(node, 1, 'poppy')
    await everywhere(net.nodes, async node => (await entriesOf(node)) === 2 * NODES)
    await net.node(12).kill()
    const live = net.nodes.filter(({ index }) => index !== 12)
    const found = async (node: TestNode): Promise<number> =>
      (await node.search({ text: 'poppy ext:txt', timeoutMs: 2_000, limit: 100 })).hits.length
    assert.equal(await found(net.node(0)), NODES)

    // After most of a head's TTL, the surviving nodes have renewed their heads.
    await net.sleep((HEAD_TTL_S - 600) * 1_000)
    for (const node of live)
      await writeFile(join(node.folder, 'poppy', `poppy ${node.index} more.txt`), `more ${node.index}`)
    await everywhere(live, async node => (await entriesOf(node)) === 3 * live.length + 2)
    await net.sleep(700_000)
    const tookMs = await everywhere(live, async node => (await entriesOf(node)) === 3 * live.length)
    console.log(`      gone everywhere ${Math.round(tookMs)} ms after the expiry`)
    for (const node of [net.node(0), net.node(NODES - 1)]) assert.equal(await found(node), 2 * live.length)
  })

  it(`send ${ENTRIES} entries to a node that joins late`, async () => {
    await using net = await Testnet.start({ nodes: NODES, topology: random(3), seed: 12 })
    for (const node of net.nodes) {
      const folder = await folderOf(node, FILES_EACH - 3, 'grain')
      // These changes are announced on the topic while neighbours are still pulling the initial entries.
      for (let i = 0; i < 3; i++) {
        await sleep(150)
        await writeFile(join(folder, `more grain ${node.index} ${i}.txt`), `${node.index} more ${i}`)
      }
    }
    await everywhere(net.nodes, async node => (await entriesOf(node)) === ENTRIES)
    const late = await net.add([3, 10, 17])
    const tookMs = await everywhere([late], async node => (await entriesOf(node)) === ENTRIES)
    console.log(`      ${ENTRIES} entries after ${Math.round(tookMs)} ms`)
  })

  it('converge after a partition heals', async () => {
    await using net = await Testnet.start({ nodes: NODES, topology: random(3), seed: 13 })
    const crossing = net.edges.filter(([a, b]) => a < NODES / 2 !== b < NODES / 2)
    for (const [a, b] of crossing) await net.node(b).disconnect(net.node(a).peerId)
    await folderOf(net.node(0), 5, 'west')
    await folderOf(net.node(NODES - 1), 5, 'east')
    for (const node of [net.node(0), net.node(NODES - 1)])
      await eventually(async () => (await entriesOf(node)) === 6)
    // The partition lasts until both announcements have left the gossip cache, so that only a pull can
    // deliver them.
    await sleep(PARTITION_MS)
    assert.equal((await net.node(0).search({ text: 'east', timeoutMs: 2_000 })).hits.length, 0)
    for (const [a, b] of crossing) await net.node(b).connect(net.node(a).address)
    const tookMs = await everywhere(net.nodes, async node => (await entriesOf(node)) === 12)
    console.log(`      both halves complete after ${Math.round(tookMs)} ms`)
  })
})

describe('60 nodes', () => {
  it('find a file six hops away with ttl 6, but not with ttl 5', async () => {
    // Rings around the searching node. Each node is linked to two nodes of the previous ring.
    const rings = [1, 3, 10, 12, 12, 12, 10]
    const starts = rings.map((_, ring) => rings.slice(0, ring).reduce((sum, size) => sum + size, 0))
    const sixHops: Topology = () =>
      rings.flatMap((size, ring) => {
        const before = rings[ring - 1]
        const [start = 0, startBefore = 0] = [starts[ring], starts[ring - 1]]
        if (before === undefined) return []
        return Array.from({ length: size }, (_, i) =>
          [...new Set([i % before, (i + 1) % before])].map(j => [startBefore + j, start + i] as const)
        ).flat()
      })
    await using net = await Testnet.start({ nodes: 60, topology: sixHops })
    const path = join(net.node(57).folder, 'narwhal.txt')
    await writeFile(path, 'far away')
    await net.node(57).share(path)
    const found = async (request: object, at = 0): Promise<string[]> =>
      (await net.node(at).search({ text: 'narwhal', ...request })).hits.map(({ name }) => name)
    await eventually(async () => assert.equal((await found({ strategy: 'flood', ttl: 1 }, 57)).length, 1))
    assert.deepEqual(await found({ strategy: 'flood', ttl: 5 }), [])
    assert.deepEqual(await found({ strategy: 'flood', ttl: 6 }), ['narwhal.txt'])
    // The default budget does not reach all 60 nodes, but it soon reaches a node that has received the file's
    // announcement.
    await eventually(async () => assert.deepEqual(await found({}), ['narwhal.txt']))
  })
})

describe(`${FORWARDERS} nodes${IS_SOAK ? ' @alone' : ''}`, () => {
  it('stay within the forwarding budget while 5 files change every second, and converge afterwards', async () => {
    await using net = await Testnet.start({ nodes: FORWARDERS, topology: random(3), seed: 14 })
    const start = performance.now()
    const folders: Array<[TestNode, string]> = []
    for (let index = 3; index < FORWARDERS; index += FORWARDERS / 5)
      folders.push([net.node(index), await folderOf(net.node(index), 5, 'moving')])
    await everywhere(net.nodes, async node => (await entriesOf(node)) === 30)
    for (let second = 0; second < 60; second++) {
      const [node, folder] = folders[second % folders.length] as [TestNode, string]
      for (let i = 0; i < 5; i++)
        await writeFile(join(folder, `moving ${node.index} ${i}.txt`), `${node.index} ${i} at ${second}`)
      await sleep(1_000)
    }

    // The limit equals the number of files, so a node with all entries sends no query. A stale entry shows as
    // a wrong cid.
    const find = async (node: TestNode): Promise<string> => {
      const { hits } = await node.search({ text: 'moving ext:txt', limit: 25, timeoutMs: 500 })
      return hits
        .map(({ cid }) => cid)
        .sort()
        .join()
    }
    const finalCids = Array.from({ length: 25 }, (_, i) => {
      const node = folders[Math.floor(i / 5)]?.[0].index
      return cidText('raw', sha256(Buffer.from(`${node} ${i % 5} at ${55 + Math.floor(i / 5)}`)))
    })
    const expected = finalCids.sort().join()
    const tookMs = await everywhere(net.nodes, async node => (await find(node)) === expected)
    const elapsedS = (performance.now() - start) / 1_000
    const forwarded: number[] = []
    for (const node of net.nodes) forwarded.push((await node.stats()).catalogue?.['forwarded-bytes'] ?? 0)
    const most = Math.max(...forwarded)
    console.log(
      `      complete after ${Math.round(tookMs)} ms; at most ${Math.round(most / elapsedS)} bytes/s forwarded by a node`
    )
    assert.ok(most <= BUDGET.burst + BUDGET.perSecond * elapsedS)
    assert.ok(Math.min(...forwarded) > 0, 'a node forwarded nothing')
  })
})
