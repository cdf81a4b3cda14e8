import assert from 'node:assert/strict'
import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { survivesChurn } from '../network/replica-churn.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'

describe('30 files replicated among 12 processes', () => {
  it('all survive when six processes are killed one by one', async () => {
    const sent = await survivesChurn({
      nodes: 12,
      files: 30,
      copies: 3,
      size: 1_000_000,
      left: 6,
      isolation: 'process',
      killEveryMs: 20_000,
      seed: 1
    })
    console.log(`sent for repairs and their proofs: ${(sent / 1e6).toFixed(1)} MB, for 90 MB of copies`)
  })
})

describe('four processes that hold replicas for each other', () => {
  const start = (size = 2e9): Promise<Testnet> =>
    Testnet.start({
      nodes: 4,
      isolation: 'process',
      node: { pledge: { size, forAll: false, peers: [] }, replicaTimes: { pollMs: 1_000 } }
    })

  it('make three replicas of a 1 GB file while its owner uploads at most 1.3 GB, and warn the owner when every copy is lost', async () => {
    await using net = await start()
    const [author, ...holders] = net.nodes as [ProcessNode, ...ProcessNode[]]
    const path = join(author.folder, 'film.mov')
    await writeNoise(path, 1e9)
    assert.equal((await author.put({ path, replicas: 3 })).copies, 3)
    const times = ((await author.stats()).traffic?.['sent wire'] as number) / 1e9
    console.log(`the author sent ${times.toFixed(2)} times the file`)
    assert.ok(times >= 1 && times <= 1.3)
    await rm(path)
    await Promise.all(holders.map(holder => holder.kill()))
    await eventually(async () => assert.match((await author.status()).warnings.join(), /film\.mov is lost/), {
      within: 60_000
    })
  })

  it('can still download all 50 files of a node that has left', async () => {
    await using net = await start()
    const leaving = net.node(0) as ProcessNode
    const folder = join(leaving.folder, 'album')
    await mkdir(folder)
    const sums = new Map<string, string>()
    for (let i = 0; i < 50; i++)
      sums.set(`${i}.jpg`, await writeNoise(join(folder, `${i}.jpg`), i * 50_000, i))
    await leaving.share(folder)
    await net.caughtUp(51)
    const files = (await net.node(1).browse(leaving.peerId)).filter(({ name }) => sums.has(name))
    assert.equal(files.length, 50)
    assert.equal((await leaving.cli('leave', '--all-shares')).code, 0)
    await leaving.run.ended
    for (const { cid, name } of files)
      assert.equal(await sha256Of((await net.node(1).get({ target: cid })).path), sums.get(name))
  })

  it('stay within their pledged disk space when 20 files are replicated concurrently', async () => {
    await using net = await start(1e7)
    const paths = Array.from({ length: 20 }, (_, i) => join(net.node(0).folder, `${i}.bin`))
    await Promise.all(paths.map((path, i) => writeNoise(path, 9e5, i)))
    await Promise.all(paths.map(path => net.node(0).put({ path, replicas: 3 })))
    for (const holder of net.nodes.slice(1)) assert.equal((await holder.replicas()).pledge?.used, 11 * 9e5)
  })
})
