import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type MemoryNode, Testnet } from '../../src/testnet/index.ts'
import { survivesChurn } from '../network/replica-churn.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'
import { perTest } from '../support/per-test.ts'

const TIMES = { pollMs: 200, repairAfterMs: 1_500, checkMs: 500, reserveMs: 10_000 }
const PLEDGE = { size: 100_000_000, forAll: false, peers: [] }

describe('file replication', () => {
  const test = perTest()

  it('lets peers find and download a file after the node that published it is killed', async () => {
    const node = { pledge: PLEDGE, replicaTimes: TIMES }
    const net = test.use(await Testnet.start({ nodes: 4, node }))
    const author = net.node(0)
    const path = join(author.folder, 'lighthouse notes.txt')
    const hash = await writeNoise(path, 3_500_000)
    const put = await author.put({ path, replicas: 2 })
    assert.deepEqual([put.type, put.state, put.copies], ['done', 'safe', 2])
    await author.kill()
    const holders = put.holders.map(({ peerId }) => peerId)
    const other = net.nodes.find(({ peerId }) => peerId !== author.peerId && !holders.includes(peerId))
    assert.ok(other)
    const { hits } = await other.search('lighthouse')
    assert.equal(hits[0]?.name, 'lighthouse notes.txt')
    assert.equal(await sha256Of((await other.get({ target: put.cid })).path), hash)
  })

  it('makes an encrypted file readable only with its share link', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, node: { pledge: PLEDGE, replicaTimes: TIMES } }))
    const path = join(net.node(0).folder, 'diary.txt')
    await writeFile(path, 'dear diary, '.repeat(200_000))
    const put = await net.node(0).put({ path, replicas: 2, encrypt: true })
    assert.ok(put.type === 'done' && put.state === 'safe')
    await net.node(0).kill()
    const files = await readdir(join(net.node(1).folder, 'data'), { recursive: true, withFileTypes: true })
    const copies = files.filter(file => file.isFile() && file.parentPath.includes(put.cid))
    assert.equal(copies.length, 1)
    for (const file of files.filter(each => each.isFile() && each.name !== 'LOCK')) {
      const bytes = await readFile(join(file.parentPath, file.name))
      assert.ok(!bytes.includes('dear diary') && !bytes.includes('diary.txt'), file.name)
    }
    const got = await net.node(2).get({ target: put.link })
    assert.equal(await readFile(got.path, 'utf8'), 'dear diary, '.repeat(200_000))
    assert.match(got.path, /diary\.txt$/)
  })

  it('does not send a file again after the peer that stores its replica is killed and restarted', async () => {
    const net = test.use(await Testnet.start({ nodes: 2, node: { pledge: PLEDGE, replicaTimes: TIMES } }))
    const [author, holder] = net.nodes as [MemoryNode, MemoryNode]
    const folder = join(author.folder, 'tapes')
    await mkdir(join(folder, 'b'), { recursive: true })
    const hash = await writeNoise(join(folder, 'b', 'side.flac'), 2_000_000)
    await writeNoise(join(folder, 'cover.jpg'), 30_000)
    const { cid, state } = await author.put({ path: folder, replicas: 1 })
    assert.equal(state, 'safe')
    await holder.kill()
    await net.restart(1, { bootstrap: [author.address] })
    const isBack = async (): Promise<boolean> => {
      const [replica] = (await author.replicas()).replicas
      return replica?.state === 'safe' && replica.holders.length === 1 && replica.holders[0]?.state === 'here'
    }
    await eventually(isBack, { within: 30_000, what: 'the holder has it again' })
    const sent = (await author.uploads()).reduce((sum, { bytes }) => sum + bytes, 0)
    // The total is the folder itself plus some blocks requested as proofs.
    assert.ok(sent < 2 * 2_030_000, `${sent} bytes`)
    await author.kill()
    const { path } = await net.node(1).get({ target: cid })
    assert.equal(await sha256Of(join(path, 'b', 'side.flac')), hash)
  })

  it('fails if the file changes while `put` is running, and succeeds when `put` is run again', async () => {
    const rates = { upload: 400_000 }
    const net = test.use(
      await Testnet.start({ nodes: 2, node: { pledge: PLEDGE, replicaTimes: TIMES, rates } })
    )
    const path = join(net.node(0).folder, 'draft.bin')
    await writeNoise(path, 6_000_000)
    let isChanged = false
    const put = net.node(0).put({ path, replicas: 1 }, () => {
      if (!isChanged) writeFileSync(path, 'another text')
      isChanged = true
    })
    await assert.rejects(put, /draft\.bin was changed or deleted/)
    assert.deepEqual((await net.node(0).replicas()).replicas, [])
    const again = await net.node(0).put({ path, replicas: 1 })
    assert.equal(again.state, 'safe')
    writeFileSync(path, 'a third')
    assert.equal((await net.node(0).put({ path, replicas: 1 })).size, 'a third'.length)
  })

  it('leaves at least as many files on peers as a departing node reported handed over, even if that node is killed midway', async () => {
    const net = test.use(await Testnet.start({ nodes: 3, node: { replicaTimes: TIMES, pledge: PLEDGE } }))
    const [leaving, ...others] = net.nodes as [MemoryNode, ...MemoryNode[]]
    const folder = join(leaving.folder, 'album')
    await mkdir(folder)
    for (let i = 0; i < 30; i++) {
      await writeNoise(join(folder, `${i}.jpg`), 200_000 + i, i)
      await leaving.share(join(folder, `${i}.jpg`))
    }
    const enough = Promise.withResolvers<number>()
    const handover = leaving.handOver({ allShares: true }, ({ filesDone }) => {
      if (filesDone >= 5) enough.resolve(filesDone)
    })
    const ended = Promise.allSettled([handover])
    const acknowledged = await enough.promise
    await leaving.kill()
    await ended
    const copies = (await Promise.all(others.map(node => node.replicas()))).flatMap(
      ({ replicas }) => replicas
    )
    const replicatedCids = new Set(copies.filter(each => each.copies > 0).map(({ cid }) => cid))
    assert.ok(replicatedCids.size >= acknowledged, `${replicatedCids.size} of ${acknowledged}`)
    for (const cid of [...replicatedCids].slice(0, 5)) await others[0]?.get({ target: cid })
  })

  it('delivers a file to a new replica host on the first attempt, even if the existing replica host has just been killed', async () => {
    // With the default polling interval, the author has not yet noticed that the holder is dead.
    const node = { pledge: PLEDGE, replicaTimes: { reserveMs: 20_000 } }
    const net = test.use(await Testnet.start({ nodes: 2, node }))
    const author = net.node(0)
    const path = join(author.folder, 'tide tables.pdf')
    await writeNoise(path, 100_000)
    await author.put({ path, replicas: 1 })
    const { peerId } = await net.add([0])
    const isLinked = async (): Promise<boolean> =>
      (await author.peers()).some(peer => peer.peerId === peerId && peer.neighbour)
    await eventually(isLinked, { what: 'the new holder is a neighbour' })
    await net.node(1).kill()
    const acceptedAt = new Set<number>()
    const { holders } = await author.put({ path, replicas: 2 }, event => {
      for (const holder of event.holders) if (holder.peerId === peerId) acceptedAt.add(holder.since)
    })
    assert.equal(holders.find(holder => holder.peerId === peerId)?.state, 'here')
    assert.equal(acceptedAt.size, 1)
  }).timeout(60_000)

  it('loses no file when half of the nodes are killed one by one', async () => {
    const churn = { nodes: 6, files: 6, copies: 2, size: 1_500_000, left: 3, seed: 4 }
    await survivesChurn({ ...churn, isolation: 'memory' })
  }).timeout(180_000)

  it('lists a file as missing when a departing node cannot hand it over to a peer within the time limit', async () => {
    const net = test.use(
      await Testnet.start({ nodes: 2, node: { pledge: PLEDGE, rates: { upload: 10_000 } } })
    )
    const path = join(net.node(0).folder, 'film.mov')
    await writeNoise(path, 3_000_000)
    await net.node(0).share(path)
    await net.caughtUp(1)
    const { type, missing } = await net.node(0).handOver({ allShares: true, withinMs: 300 })
    assert.deepEqual([type, missing], ['done', ['film.mov']])
  })
})
